// `catalog`, `reviews` or `checkout`, by the first argument. All three use one database.
const { Router } = require('express');
const Redis = require('ioredis');
const { Pool } = require('pg');
const { hasBug, ping, serve } = require('./common.cjs');

const { env } = process;
const QUERY_MS_MAX = 2000;
const RANKING_MS = 700;
const BATCH_CLIENTS = 60;
const limits = { connectionTimeoutMillis: QUERY_MS_MAX, query_timeout: QUERY_MS_MAX };
const pool = new Pool({ connectionString: env.DATABASE_URL, ...limits }).on('error', String);
const query = async (id) => (await pool.query('SELECT $1::int AS id', [id])).rows;

/** The process leaves it to its supervisor to try again. */
const connectOrExit = () =>
  new Redis(env.BROKER_URL).on('error', (error) => {
    console.error('Redis is required:', error);
    process.exit(1);
  });

function rank() {
  for (const endMs = performance.now() + RANKING_MS; performance.now() < endMs;) Math.hypot(Math.random(), 1);
}

/** A batch with a large pool of its own. */
function recount() {
  const own = new Pool({ connectionString: env.DATABASE_URL, max: BATCH_CLIENTS }).on('error', String);
  return Array.from({ length: BATCH_CLIENTS }, async () => {
    while (hasBug('batch-fills-pooler')) await own.query('SELECT pg_sleep(0.07)').catch(String);
  });
}

let batch;
if (process.argv[2] === 'reviews') setInterval(() => hasBug('batch-fills-pooler') && (batch ??= recount()), 1000);

const reader = (redis) => async (request, response) => {
  await redis.get(request.path);
  if (process.argv[2] === 'catalog' && hasBug('cpu-overload')) rank();
  if (!hasBug('analytics-uncalled')) ping(env.API_URL);
  response.json(await query(request.params.id));
};

async function checkOut({ body }, response) {
  const vouchers = hasBug('checkouts-fail') ? {} : { spring: { cents: 100 } };
  response.json(await query(body.cents - (body.voucher ? vouchers[body.voucher].cents : 0)));
}

const routes = {
  catalog: () => Router().get('/products/:id', reader(connectOrExit())),
  reviews: () => Router().get('/reviews/:id', reader(connectOrExit())),
  checkout: () => Router().post('/checkout', checkOut),
};
serve(routes[process.argv[2]](), () => pool.end());
