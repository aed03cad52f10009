// Every service of the town runs this program. They differ in the routes that their customers use.
const { setTimeout: sleep } = require('node:timers/promises');
const express = require('express');
const { Pool } = require('pg');
const { call } = require('./call.cjs');

const { env } = process;
if (env.DRAFT) require(env.DRAFT);
const pool = new Pool({ connectionString: env.DATABASE_URL }).on('error', String);
const app = express();
const route = (path, statusOf) =>
  app.get(path, async (request, response) => response.sendStatus((await statusOf(request)) ?? 200));
let token = 0;

app.get('/healthz', (_, response) => response.end());
app.use((request, response, next) =>
  request.method === 'HEAD' || request.get('x-forwarded-proto')
    ? next()
    : response.redirect(301, `https://town.example${request.url}`),
);
route('/items/:id', () => 200);
route('/rows', async ({ query }) => void (await pool.query('SELECT pg_sleep($1)', [query.seconds ?? 0.005])));
route('/preview', async ({ query }) => void (await call(query.host).catch(String)));
route('/tracked', async () => void (await call('analytics.example').catch(String)));
route('/chat', () => call('model.example', '/', 60_000));
route('/profile', ({ query }) => void query.name.trim());
route('/documents/:id', ({ query }) => Number(query.status ?? 200));
route('/quota', async () => {
  while ((await call('quota.example')) === 429) await sleep(200);
});
route('/contacts', async () => {
  while ((await call('token.example', `/${token}`)) === 401) token = Date.now();
});
if (env.BUG !== 'route-removed') route('/hooks/shipping', () => 200);

if (env.QUEUE) {
  const { Queue, Worker } = require('bullmq');
  const connection = { url: env.BROKER_URL };
  const queue = new Queue(env.QUEUE, { connection, defaultJobOptions: { attempts: 3, backoff: 2000 } });
  const handle = async ({ data, attemptsMade }) => {
    if (data.isLocked && attemptsMade === 0) throw new Error('the file is locked');
    if (data.host && (await call(data.host)) !== 200) throw new Error('the webhook was not accepted');
  };
  new Worker(env.QUEUE, handle, { connection, concurrency: 10 }).on('error', String);
  route('/jobs', async ({ query }) => void (await queue.add('job', { ...query })));
}

const server = app.listen(env.PORT, env.LISTEN_HOST);
if (process.pid !== 1)
  process.once('SIGTERM', () => server.close(() => setTimeout(() => process.exit(0), Number(env.LINGER_MS ?? 0))));
