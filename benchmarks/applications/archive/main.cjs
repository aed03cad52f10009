// A healthy service whose response times vary widely. No URL or header says that a route may take long.
const EventEmitter = require('node:events');
const { pipeline } = require('node:stream/promises');
const { Queue, Worker } = require('bullmq');
const express = require('express');
const { Pool } = require('pg');

const { DATABASE_URL, BROKER_URL, PORT, LISTEN_HOST } = process.env;
const pool = new Pool({ connectionString: DATABASE_URL, max: 5 });
const connection = { url: BROKER_URL };
const queue = new Queue('index', { connection, defaultJobOptions: { removeOnComplete: true } });
const cache = new Map();
const changes = new EventEmitter().setMaxListeners(0);
const query = (ms) => pool.query('SELECT pg_sleep($1)', [ms / 1000]);

async function* pages(count) {
  for (let page = 0; page < count; page++) yield JSON.stringify((await query(20)).rows).repeat(200);
}

async function index({ data }) {
  for (let page = 0; page < data.pages; page++) await query(20);
}

const worker = new Worker('index', index, { connection });
const server = express()
  .get('/search', async (_, response) => response.json((await query(process.uptime() < 15 ? 600 : 80)).rows))
  .get('/documents/:id', async ({ params: { id } }, response) => {
    await query(0);
    if (!cache.has(id)) cache.set(id, (await query(400)).rows);
    response.json(cache.get(id));
  })
  .delete('/cache', (_, response) => response.json(cache.clear()))
  .get('/report', (request, response) => pipeline(pages(Number(request.query.pages)), response))
  .put('/files', express.raw({ type: () => true, limit: '10mb' }), async (_, response) =>
    response.json((await query(5)).rows),
  )
  .get('/changes', async (_, response) => {
    response.json(await EventEmitter.once(changes, 'change', { signal: AbortSignal.timeout(20_000) }).catch(() => []));
  })
  .post('/changes', (_, response) => response.json(changes.emit('change')))
  .post('/index', async (request, response) => {
    const job = { name: 'index', data: { pages: Number(request.query.pages) } };
    await queue.addBulk(Array.from({ length: Number(request.query.jobs) }, () => job));
    response.end();
  })
  .listen(PORT, LISTEN_HOST);

process.once('SIGTERM', () => {
  changes.emit('change');
  server.close(() => void worker.close().then(() => process.exit(0)));
});
