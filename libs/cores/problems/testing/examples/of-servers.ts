/** Holds the examples in which a server, or the way to it, fails. */
import type { CallReport, Environment } from '@muster/contracts';
import { NetworkedWorld } from '../networked-world.js';
import { World } from '../world.js';
import { DB, type Example, fails, failures, inShop, REFUSED, type Shop, TIMEOUT, works } from './example.js';

const KAFKA = 'kafka://kafka-1:9092';
const PAYMENTS = 'https://api.payments.example:443';
const TAXES = 'https://api.taxes.example:443';

export function failDatabase(shop: Shop, call: CallReport): void {
  shop.failOn('orders', 'POST /orders', call);
  shop.failOn('billing', 'GET /invoices', call);
  shop.failCheckout();
}

function lockTable(shop: Shop): void {
  const troubled = [{ of: 'SELECT orders', waiting: 10, overtaken: 9, failed: 0, ms: 9000, route: 'GET /orders' }];
  const calls = [{ to: DB, n: 0, ms: 2, overdue: 10, slow: 10, troubled }];
  shop.show('orders', { calls, waiting: [{ route: 'GET /orders', via: DB }] });
}

const refuseSends = (code: string) => (shop: Shop) =>
  shop.failOn('orders', 'POST /orders', fails(KAFKA, { code, topic: 'order-placed', isRefusal: true }));

function stopEgressProxy(): World {
  const world = new NetworkedWorld();
  world.start('billing');
  const call = { to: PAYMENTS, proxy: 'squid:3128' };
  world.change('billing-1', { calls: [call] });
  world.run(20);
  const refused = failures({ class: 'connect', code: 'ECONNREFUSED' });
  world.change('billing-1', { calls: [{ ...call, step: 'proxy', failures: refused }] });
  world.run(15);
  return world;
}

function restartWithoutSetting(): World {
  const world = new World();
  world.add('billing', 1);
  const start = (incarnation: number, variables: string, call: CallReport, seconds: number): void => {
    const environment: Environment = { node: '24.1.0', libraries: 'ioredis@5.4.0', variables };
    world.set('billing-1', 'HEALTHY', undefined, { incarnation, tags: { version: '2.4.0' } });
    world.report('billing-1', { seq: 1, environment });
    world.run(1);
    const failure = call.failures && { ...call.failures, code: '500', via: call.to };
    const routes = failure ? [{ route: 'GET /invoices', n: 20, failures: failure }] : [];
    world.report('billing-1', { results: { count: 0, failed: 0, calls: [call], routes } });
    world.run(seconds);
  };
  start(101, 'PORT REDIS_URL', works('redis://cache:6379'), 150);
  const error = 'Error: connect ECONNREFUSED 127.0.0.1:6379';
  start(102, 'PORT', fails('redis://127.0.0.1:6379', { ...REFUSED, error }), 15);
  return world;
}

export const OF_SERVERS: readonly Example[] = [
  inShop('dependency', 'PostgreSQL has stopped.', (shop) => failDatabase(shop, fails(DB, REFUSED))),
  inShop('dependency', 'A migration holds a lock on the table orders.', lockTable, 20),
  inShop('dependency', 'After a failover, the address of the database leads to a replica.', (shop) => {
    const error = 'DatabaseError: cannot execute INSERT in a read-only transaction';
    failDatabase(shop, fails(DB, { code: '25006', error }));
  }),
  inShop('dependency', 'The password of the database has been rotated.', (shop) => {
    const error = 'DatabaseError: password authentication failed for user "…"';
    failDatabase(shop, fails(DB, { class: 'auth', code: '28P01', error }));
  }),
  inShop('dependency', "A vendor's certificate has expired.", (shop) => {
    const failure = { class: 'connect', code: 'CERT_HAS_EXPIRED', error: 'Error: certificate has expired' };
    shop.failOn('billing', 'POST /charges', fails(PAYMENTS, failure, { step: 'tls' }));
  }),
  inShop('dropped', 'PostgreSQL has restarted, and its clients do not handle the lost connection.', (shop) => {
    const error = 'DatabaseError: terminating connection due to administrator command';
    for (const nodeId of shop.of('orders', 'billing'))
      shop.crash(nodeId, error, 'parseErrorMessage (pg/parser.js:306)');
  }),
  inShop('brokers', 'A Kafka topic has been deleted.', refuseSends('UNKNOWN_TOPIC_OR_PARTITION')),
  inShop('brokers', 'A producer has lost its right to write to a topic.', refuseSends('TOPIC_AUTHORIZATION_FAILED')),
  inShop('brokers', 'A topic has become compacted, and its producer sends no keys.', refuseSends('INVALID_RECORD')),
  inShop('brokers', 'Kafka gives an answer for which Muster has no advice.', refuseSends('INVALID_REQUIRED_ACKS')),
  inShop('virtual-hosts', 'An object store fails for two buckets.', (shop) => {
    const calls = ['invoices', 'receipts'].map((bucket) => fails(`https://${bucket}.s3.example.com:443`));
    shop.failOn('billing', 'GET /invoices', ...calls);
  }),
  inShop('dns', 'The name servers have stopped answering.', (shop) => {
    shop.failOn('billing', 'POST /charges', fails(PAYMENTS, TIMEOUT, { step: 'lookup' }));
    shop.failOn('orders', 'POST /orders', fails(TAXES, TIMEOUT, { step: 'lookup' }));
  }),
  { kind: 'egress', situation: 'The proxy to the internet has stopped.', play: stopEgressProxy },
  { kind: 'address', situation: 'A service was restarted without its REDIS_URL.', play: restartWithoutSetting },
  inShop(
    'recovery',
    'The database is back, and the members that crashed with it are starting.',
    (shop) => {
      const nodeIds = shop.of('orders', 'billing');
      for (const nodeId of nodeIds) shop.crash(nodeId, REFUSED.error, 'connect (pg/client.js:88)');
      shop.run(6);
      shop.set(
        nodeIds,
        'JOINING',
        { kind: 'returned', after: 'DOWN' },
        { incarnation: 9, failedAtUnixMs: shop.nowUnixMs - 6000 },
      );
    },
    30,
  ),
];
