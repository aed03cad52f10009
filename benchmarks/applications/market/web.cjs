// The front. Three of its routes call a service each.
const { Router } = require('express');
const Redis = require('ioredis');
const { hasBug, ping, serve } = require('./common.cjs');

const { env } = process;
const ANSWER_MS_MAX = 5000;
const redis = new Redis(env.BROKER_URL, { enableOfflineQueue: false }).on('error', String);
let lock = Promise.resolve();

/** Tries the next instance if one cannot be reached. */
const passTo = (service) => async (request, response) => {
  const urls = env[`${service.toUpperCase()}_URLS`].split(',');
  const [first, second] = Math.random() < 0.5 ? urls : urls.toReversed();
  const options = {
    method: request.method,
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(request.body),
    signal: AbortSignal.timeout(ANSWER_MS_MAX),
  };
  const ask = (url) => fetch(url + request.url, options);
  const answer = await (second ? ask(first).catch(() => ask(second)) : ask(first));
  response.status(answer.ok ? 200 : 502).send(await answer.text());
};

async function openSession(request, _, next) {
  if (hasBug('shutdown-hangs')) lock = new Promise(() => {});
  await lock;
  const session = hasBug('pinned-member-fails') ? undefined : { language: 'en' };
  request.language = session.language;
  redis.incr('visits').catch(String);
  if (env.STATISTICS_URL) ping(env.STATISTICS_URL);
  next();
}

function checkVoucher(request, _, next) {
  if (request.body.voucher && hasBug('bug-beside-old-bug')) request.body.cents -= request.voucher.cents;
  next();
}

function exportOrders(request, response) {
  response.json(request.query.format || hasBug('none-left') ? [] : request.account.format);
}

serve(
  Router()
    .get('/', (_, response) => response.send('Welcome'))
    .get('/export', exportOrders)
    .get('/products/:id', openSession, passTo('catalog'))
    .get('/reviews/:id', openSession, passTo('reviews'))
    .post('/checkout', openSession, checkVoucher, passTo('checkout')),
  () => lock,
);
