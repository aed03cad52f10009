/** Holds the examples in which the calls between services fail, or a caller is at fault. */
import { CallingWorld, type Outcome } from '../calling-world.js';
import type { World } from '../world.js';
import { DB, type Example, fails, failures, inShop, ORDERS, REFUSED, type Shop, TIMEOUT, works } from './example.js';

const PRICES = 'http://prices:80';
const PATTERN = 'msg-dest://abc123';
const destination = { name: 'orders.create.v2', isTopic: true };
const NOT_LISTENING = { ...REFUSED, error: 'Error: connect ECONNREFUSED 10.0.0.7:80' };

/** Plays a service that calls `prices` well for a while, and then as `breakIt` says. */
const inCaller = (breakIt: (world: CallingWorld) => void) => (): World => {
  const world = new CallingWorld();
  world.deploy('shop', '1.0.0');
  world.change('shop', { calls: () => [{ to: PRICES, ms: 20 + 20 * world.random() }] });
  world.run(100);
  breakIt(world);
  world.run(40);
  return world;
};

const timeOut = (ms: number, more: Partial<Outcome> = {}): Outcome => ({ to: PRICES, ms, failure: TIMEOUT, ...more });

function sendWithoutReply(shop: Shop, waiting: { route: string; via: string }[]): void {
  shop.failOn('web', 'POST /checkout', fails(PATTERN, TIMEOUT));
  shop.show('orders', { subscriptions: 'abc123', calls: [works(DB)], waiting });
}

export const OF_CALLS: readonly Example[] = [
  inShop('unanswered', 'A service was scaled to zero, and is still called.', (shop) => {
    shop.set(shop.of('orders'), 'LEFT');
    shop.failCheckout(NOT_LISTENING);
  }),
  inShop(
    'restart',
    'A member was called while it restarted.',
    (shop) => {
      shop.set(shop.of('orders'), 'HEALTHY', undefined, { incarnation: 9 });
      shop.report(shop.of('orders'), { seq: 1 });
      shop.failCheckout(NOT_LISTENING);
    },
    8,
  ),
  inShop('messages', 'Messages get no reply, although no handler fails.', (shop) => sendWithoutReply(shop, [])),
  inShop('unread', 'Requests go to a new topic, which their receiver does not read yet.', (shop) =>
    shop.failOn('web', 'POST /checkout', fails(PATTERN, TIMEOUT, { destination })),
  ),
  inShop('client', 'There are more NestJS clients than partitions for their replies.', (shop) => {
    const local = { failures: failures({ class: 'local', code: 'no-reply-partition' }) };
    shop.show('orders', { subscriptions: 'abc123', calls: [works(DB)] });
    shop.failRoute('web-2', 'POST /checkout', { class: 'local', via: PATTERN }, [
      { to: PATTERN, destination, n: 0, ms: 0, local },
    ]);
  }),
  inShop('handler', 'A message handler waits for a promise that never settles.', (shop) =>
    sendWithoutReply(shop, [{ route: 'handler OrdersController.create', via: '' }]),
  ),
  inShop(
    'callers',
    'A service has stopped listening on its port, while its process runs.',
    (shop) => {
      const refused = { code: 'ECONNREFUSED' };
      shop.failCheckout(refused);
      shop.failOn('billing', 'GET /invoices', fails(ORDERS, refused));
    },
    30,
  ),
  inShop(
    'unreached',
    'A network policy blocks all calls to a healthy service.',
    (shop) => {
      shop.failCheckout(TIMEOUT);
      shop.failOn('billing', 'GET /invoices', fails(ORDERS, TIMEOUT));
    },
    30,
  ),
  inShop(
    'connection',
    'A network policy blocks one caller of a healthy service.',
    (shop) => shop.failCheckout(TIMEOUT),
    30,
  ),
  inShop('error-answers', 'A Python service without an agent returns 500.', (shop) => {
    shop.add('reviews', 1, { httpUrl: 'http://reviews:80' });
    shop.failOn('web', 'GET /reviews', fails('http://reviews:80'));
  }),
  inShop(
    'cycle',
    'Two services fail on their calls to each other.',
    (shop) => {
      shop.failCheckout();
      shop.failOn('orders', 'POST /orders', fails('http://web:80'));
    },
    30,
  ),
  inShop('client', 'A route never releases its database connections.', (shop) => {
    const error = 'Error: timeout exceeded when trying to connect';
    const local = {
      failures: { failed: 20, streak: 20, streakMs: 5000, lastMs: 0, class: 'pool', code: 'pool', error },
    };
    shop.failRoute('orders', 'POST /orders', { class: 'pool', via: DB, error }, [{ ...works(DB), local }]);
  }),
  {
    kind: 'thread-pool',
    situation: "Reads from a hung NFS mount fill Node's thread pool.",
    play: inCaller((world) =>
      world.change('shop', {
        calls: () => [timeOut(5000, { step: 'lookup' })],
        beat: () => ({ threadPool: { size: 4, waitMs: 8000, filledBy: 'files', operation: 'open' } }),
      }),
    ),
  },
  {
    kind: 'caller',
    situation: 'A new release has a timeout of 10 ms.',
    play: inCaller((world) => {
      world.deploy('shop', '1.1.0');
      world.change('shop', { calls: () => [timeOut(10)] });
    }),
  },
];
