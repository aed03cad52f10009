/** Servers of HTTP, each behind its usual compression. */
import { FAILED, REFUSED, type Subject, SUCCEEDED } from './subject.js';

export const ENCODINGS = "{ 'accept-encoding': 'gzip, deflate, br, zstd' }";

const caller = `async function ask(ending) {
    const signal = AbortSignal.timeout(ending === 'abandoned' ? 4000 : 60_000);
    const answer = await fetch(URL_OF_SERVER + '/' + ending, { headers: ${ENCODINGS}, signal });
    await answer.text();
    return answer.ok ? 'succeeded' : answer.status < 500 ? 'refused' : 'failed';
  }`;
const endings = {
  result: SUCCEEDED,
  refusal: REFUSED,
  thrown: FAILED,
  late: FAILED,
  unencodable: FAILED,
  limit: FAILED,
  abandoned: FAILED,
};
const BREAKING = `import { Readable } from 'node:stream';
  const breaking = () => Readable.from((async function* () { yield BIG; await pause(100); bug(); })());`;

export const HTTP: Subject[] = [
  {
    title: 'Express',
    hooks: ['express'],
    server: `import express from 'express'; import compression from 'compression';
      const app = express().set('env', 'test').use(compression());
      app.get('/result', (_, to) => to.json(BIG));
      app.get('/refusal', (_, to) => to.status(403).json(BIG));
      app.get('/thrown', async () => bug());
      app.get('/late', async (_, to) => { to.type('text').write(BIG); to.flush(); await pause(100); bug(); });
      app.get('/late-stream/sse', async (_, to) => { to.type('text').write(BIG); to.flush(); await pause(100); bug(); });
      app.get('/unencodable', (_, to) => to.json(UNENCODABLE));
      app.get('/limit', (request) => void request.setTimeout(200));
      app.get('/abandoned', never);
      app.get('/killed', die);
      await once(app.listen(PORT, HOST), 'listening');`,
    caller,
    endings: { ...endings, 'late-stream/sse': FAILED },
    dies: true,
  },
  {
    title: 'Fastify',
    hooks: ['fastify'],
    server: `import Fastify from 'fastify'; import compress from '@fastify/compress'; ${BREAKING}
      const app = await Fastify().register(compress);
      app.get('/result', async () => ({ BIG }));
      app.get('/refusal', async (_, reply) => reply.code(403).send({ BIG }));
      app.get('/thrown', async () => bug());
      app.get('/late', (_, reply) => reply.type('text/plain').send(breaking()));
      app.get('/unencodable', async () => UNENCODABLE);
      app.get('/limit', { handlerTimeout: 200 }, () => pause(600, { BIG }));
      app.get('/abandoned', never);
      app.get('/killed', die);
      await app.listen({ port: PORT, host: HOST });`,
    caller,
    endings,
    dies: true,
  },
  {
    title: 'Koa',
    hooks: ['koa'],
    server: `import Koa from 'koa'; import Router from '@koa/router'; import compress from 'koa-compress'; ${BREAKING}
      const router = new Router()
        .get('/result', (context) => void (context.body = { BIG }))
        .get('/refusal', (context) => context.throw(403))
        .get('/thrown', bug)
        .get('/late', (context) => void Object.assign(context, { type: 'text', body: breaking() }))
        .get('/unencodable', (context) => void (context.body = UNENCODABLE))
        .get('/limit', ({ req }) => (req.setTimeout(200), never()))
        .get('/abandoned', never)
        .get('/killed', die);
      const app = Object.assign(new Koa(), { silent: true }).use(compress()).use(router.routes());
      await once(app.listen(PORT, HOST), 'listening');`,
    caller,
    endings,
    dies: true,
  },
];
