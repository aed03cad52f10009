import { gets, type Row } from './row.js';

export const koa: Row[] = [
  {
    title: 'errors that are redirected, exposed, and logged by default',
    source: `const app = new (require('koa'))();
      app.use((context, next) => context.path === '/redirect' ? next().catch(() => context.redirect('/login')) : next());
      app.use((context) => { context.assert(context.path !== '/map', 409, 'taken'); throw new RangeError('sold out'); });
      serve(app.callback());`,
    steps: gets('/redirect', '/map', '/other'),
    bare: { statuses: [302, 409, 500], stderr: 'RangeError: sold out' },
  },
];
