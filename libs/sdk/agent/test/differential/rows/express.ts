import { gets, type Row } from './row.js';

const APP = `const express = require('express'), app = express().set('env', 'production');
  const fail = () => { throw new RangeError('sold out'); };`;

export const express: Row[] = [
  {
    title: 'error handlers that redirect, fall back, map and pass on',
    source: `${APP}
      app.use('/:shop', express.Router().get('/:how', fail));
      app.use('/a/redirect', (error, request, response, next) => response.redirect('/login'));
      app.use('/a/fallback', (error, request, response, next) => response.json({ cached: true }));
      app.use('/a/map', (error, request, response, next) => response.status(409).json(Reflect.ownKeys(error)));
      serve(app);`,
    steps: gets('/a/redirect', '/a/fallback', '/a/map', '/a/other', '/a/%E0', '/'),
    bare: { statuses: [302, 200, 409, 500, 400, 404], stderr: 'RangeError: sold out' },
  },
  {
    title: 'every argument of `next`, and a malformed body',
    source: `${APP}
      const values = { route: 'route', router: 'router', text: 'text', null: null, frozen: Object.freeze({ status: 418 }) };
      app.use(express.json(), express.Router()
        .get('/:value', (request, response, next) => next(values[request.params.value]), (_, response) => response.sendStatus(201))
        .get('/:value', (_, response) => response.sendStatus(202)));
      serve(app);`,
    steps: [...gets('/route', '/router', '/text', '/null', '/frozen'), { request: 'POST /', body: '{' }],
    bare: { statuses: [202, 404, 500, 201, 418, 400], stderr: 'SyntaxError' },
  },
  {
    title: 'an error whose properties throw when they are read',
    source: `${APP}
      app.get('/', (request, response, next) => next(new Proxy({}, { get: fail, getPrototypeOf: fail })));
      serve(app.use((error, request, response, next) => response.sendStatus(500)));`,
    steps: [...gets('/'), { beat: ({ results }) => results?.failed }, ...gets('/')],
    bare: { statuses: [500, 500] },
  },
];
