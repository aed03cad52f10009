/** Holds the examples in which the requests, messages or jobs of a service fail, go wrong or are slow. */
import { AnsweringWorld, type Rates } from '../answering-world.js';
import { PipelineWorld } from '../pipeline-world.js';
import { type Piece, TimedWorld } from '../timed-world.js';
import type { World } from '../world.js';
import { BUG, DB, type Example, failures, inShop, type Shop } from './example.js';

const HOUR = 3600;
const HANDLER = 'handler of topic order-placed';

function rollOutRareBug(shop: Shop): void {
  const nodeIds = shop.add('billing', 2, { tags: { version: '2.5.0' } });
  for (let seq = 1; seq <= 70; seq++) {
    const routes = [
      { route: 'POST /charges', n: 500, total: seq, failures: failures({ ...BUG, failed: 10, streak: 0 }) },
    ];
    shop.report(nodeIds, { seq, results: { count: 50 * seq, failed: seq, routes } });
    shop.show('billing-1', { count: 50 * seq });
    shop.run(1);
  }
}

/** Plays a service whose routes answer at the usual rates for some time, and then at the changed ones. */
const answer =
  (usual: Record<string, Rates>, changed: Record<string, Rates>, usualSeconds = 200, seconds = 60) =>
  (): World => {
    const world = new AnsweringWorld({ content: usual });
    world.run(usualSeconds, usualSeconds > HOUR ? 100 : 5);
    world.run(20);
    world.change('content', changed);
    world.run(seconds);
    return world;
  };

const listWebhooks = (failingCount: number): Record<string, Rates> =>
  Object.fromEntries(
    Array.from({ length: 20 }, (_, index) => [
      `https://c${index}.example:443`,
      { [index < failingCount ? 500 : 200]: 0.3 },
    ]),
  );

function loseWrites(): World {
  const world = new PipelineWorld({ stock: { [HANDLER]: { rate: 4 }, 'UPDATE products': { rate: 4, to: DB } } });
  world.run(45);
  const message = 'new row for relation "products" violates check constraint "stock_limit"';
  const error = {
    source: 'call',
    name: 'DatabaseError',
    code: '23514',
    message,
    via: DB,
    operation: 'UPDATE products',
  };
  for (const step of [HANDLER, 'UPDATE products'])
    world.change('stock', step, { errors: [{ ...error, isWrite: true, share: 1 }] });
  world.run(30);
  return world;
}

function skipRecords(): World {
  const world = new PipelineWorld({
    payments: { [HANDLER]: { rate: 5, topic: 'order-placed', sends: { 'order-paid': 1 } } },
    shipping: { 'handler of topic order-paid': { rate: 5, topic: 'order-paid' } },
  });
  world.run(110);
  world.change('payments', HANDLER, { sends: { 'order-paid': 0 } });
  world.change('shipping', 'handler of topic order-paid', { rate: 0 });
  world.run(75);
  return world;
}

function passOnRecords(): World {
  const world = new PipelineWorld({
    payments: { [HANDLER]: { rate: 5, topic: 'order-placed', sends: { 'order-paid': 1 } } },
  });
  world.run(110);
  const message = "Cannot read properties of undefined (reading 'cents')";
  const error = { source: 'log', name: 'TypeError', message, at: 'charge (payments.ts:27)' };
  world.change('payments', HANDLER, { passesOn: { topic: 'order-placed.dlq', share: 1 / 3, error } });
  world.run(60);
  return world;
}

const slowDown = (changed: Piece) => (): World => {
  const world = new TimedWorld();
  const usual = { route: 'GET /products', calls: [{ to: DB, n: 2, ms: 5 }] };
  world.start('catalog', 2);
  world.programs['catalog'] = { perSecond: 1.5, piece: () => usual };
  world.run(200);
  world.programs['catalog'] = { perSecond: 1.5, piece: () => ({ ...usual, ...changed }) };
  world.run(70);
  return world;
};

export const OF_WORK: readonly Example[] = [
  inShop('work', 'A route throws.', (shop) => {
    shop.failRoute('orders', 'POST /orders', BUG);
    shop.failCheckout();
  }),
  inShop('work', 'A migration has not been run.', (shop) => {
    const error = 'DatabaseError: column "cents" does not exist (42703)';
    shop.failRoute('billing', 'GET /invoices', { class: 'schema', via: DB, error });
  }),
  inShop('work', 'The disk is full.', (shop) => {
    const error = 'Error: ENOSPC: no space left on device, write';
    shop.failRoute('billing', 'POST /receipts', { class: 'disk', via: '', error, at: 'save (receipts.ts:53)' });
  }),
  inShop('work', 'A route returns 503, and reports no error.', (shop) =>
    shop.failRoute('billing', 'GET /invoices', { class: 'other', code: '503', via: '' }),
  ),
  inShop('version', 'A new release fails 2% of the requests of a route.', rollOutRareBug, 0),
  {
    kind: 'rise',
    situation: 'A database answers one query in twenty with an error.',
    play: answer(
      { 'GET /articles': { 200: 5 }, 'postgres://db:5432': { 200: 5 } },
      {
        'GET /articles': {
          200: 4.75,
          500: 0.25,
          failure: { error: 'error: deadlock detected', via: 'postgres://db:5432' },
        },
        'postgres://db:5432': { 200: 4.75, 500: 0.25, failure: { code: '40P01' } },
      },
      600,
      360,
    ),
  },
  {
    kind: 'work',
    situation: 'A route that hardly ever failed now fails for some inputs.',
    play: answer(
      { 'GET /articles': { 200: 5 } },
      { 'GET /articles': { 200: 4.75, 500: 0.25, failure: BUG } },
      600,
      360,
    ),
  },
  {
    kind: 'rejected',
    situation: 'An API key has been revoked.',
    play: answer({ 'GET /articles': { 200: 5 } }, { 'GET /articles': { 403: 5 } }),
  },
  {
    kind: 'unused',
    situation: 'A changed proxy makes the links to one route lead nowhere.',
    play: answer({ 'GET /articles': { 200: 6 }, 'GET /files/:id': { 200: 3 } }, { 'GET /files/:id': {} }, 200, 100),
  },
  {
    kind: 'absent',
    situation: 'The ingress is broken.',
    play: answer({ 'GET /articles': { 200: 6 } }, { 'GET /articles': { 200: 0.01 } }, 3.5 * HOUR),
  },
  {
    kind: 'external',
    situation: 'A firewall has begun to block the webhooks to customers.',
    play: answer({ 'POST /events': { 200: 6 }, ...listWebhooks(4) }, listWebhooks(20), 200, 150),
  },
  { kind: 'caught', situation: 'A handler catches a failing write, and goes on.', play: loseWrites },
  { kind: 'dry', situation: 'A consumer skips every record, because a field was renamed.', play: skipRecords },
  { kind: 'dead-letters', situation: 'A sender leaves out a field in every third record.', play: passOnRecords },
  { kind: 'slow', situation: 'The database is slow.', play: slowDown({ calls: [{ to: DB, n: 2, ms: 400 }] }) },
  { kind: 'slow', situation: 'A route queries in a loop.', play: slowDown({ calls: [{ to: DB, n: 200, ms: 5 }] }) },
  { kind: 'slow', situation: 'A route computes for much longer than before.', play: slowDown({ cpuMs: 600 }) },
];
