/** A service of the shop in the manual's pictures, for the preload. SIGUSR2 makes `catalog` ask for a missing column. */
import { setTimeout as sleep } from 'node:timers/promises';
import express from 'express';
import pg from 'pg';

const { PORT, MUSTER_SERVICE, URLS, DATABASE_URL } = process.env;
const urls = JSON.parse(URLS);
const pool = new pg.Pool({ connectionString: DATABASE_URL }).on('error', () => {});
let column = 'datname';
process.on('SIGUSR2', () => (column = 'cents'));

const work = (ms) => sleep(ms * (0.5 + Math.random()));
const query = (seconds) => pool.query('SELECT pg_sleep($1)', [seconds * (0.5 + Math.random())]);
async function call(service, path) {
  const answer = await fetch(urls[service] + path);
  await answer.arrayBuffer();
  if (!answer.ok) throw Object.assign(new Error('a call failed'), { status: 502 });
}

const ROUTES = {
  web: {
    '/': () => work(2),
    '/cart': () => call('orders', '/orders/7'),
    '/find': () => call('search', '/search'),
    '/products/:id': () => call('catalog', '/products/1'),
  },
  orders: {
    '/orders/:id': () => query(0.02).then(() => call('catalog', '/products/2')),
    '/invoices': () => query(0.06),
  },
  catalog: {
    '/products/:id': () => pool.query(`SELECT ${column} FROM pg_database`),
    '/categories': () => query(0.01),
    '/stock/:id': () => query(0.04).then(() => work(10)),
    '/version': () => undefined,
  },
  search: { '/search': () => work(40) },
  billing: { '/charges': () => query(0.1) },
};

const app = express().set('env', 'test');
for (const [path, handle] of Object.entries(ROUTES[MUSTER_SERVICE]))
  app.get(path, async (_, response) => {
    await handle();
    response.end();
  });
app.listen(Number(PORT), '127.0.0.1');
