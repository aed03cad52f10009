/** The failures that are played on the shop, and what a message must say of each. */
import { processTree } from '../processes.js';
import type { Customers } from './customers.js';
import type { Watch } from './watch.js';
import type { Instance, Shop } from './shop.js';

export interface Failure {
  /** Its name on the command line. */
  readonly id: string;
  readonly name: string;
  /** Resolves when the failure has begun, with its repair. */
  readonly begin: (shop: Shop, customers: Customers, watch: Watch) => Promise<() => unknown>;
  /** The title of the first problem in the first message. */
  readonly title: RegExp;
  /** What else the text of that message must say. */
  readonly details: readonly RegExp[];
  /** What a later message must say. The failure lasts until then. */
  readonly later?: RegExp;
  /** An alert of Prometheus that points at the cause. Absent: its rules have none. */
  readonly alert?: RegExp;
}

const LEAK_MS_MAX = 120_000;
const LOCK = 'BEGIN; LOCK shop.orders; SELECT pg_sleep(600)';

function firstOf(shop: Shop, service: string): Instance {
  const [first] = shop.of(service);
  if (first === undefined) throw new Error(`the shop has no ${service}`);
  return first;
}

const buggyOrders =
  (bug: string): Failure['begin'] =>
  async (shop) => {
    await shop.deploy(firstOf(shop, 'orders'), { BUG: bug });
    return () => shop.deploy(firstOf(shop, 'orders'));
  };

export const FAILURES: readonly Failure[] = [
  {
    name: 'PostgreSQL is frozen',
    id: 'postgres-frozen',
    title: /^PostgreSQL at localhost:\d+ does not answer/,
    details: [],
    alert: /^PostgresqlDown|^InstanceDown postgres/,
    async begin({ postgres }) {
      process.kill(postgres.pid, 'SIGSTOP');
      const pids = processTree(postgres.pid);
      for (const pid of pids) process.kill(pid, 'SIGSTOP');
      return () => pids.toReversed().forEach((pid) => process.kill(pid, 'SIGCONT'));
    },
  },
  {
    name: 'Kafka stops',
    id: 'kafka-stops',
    title: /^Kafka at localhost:\d+ /,
    details: [/\d+ sends? to the topic purchases .*in orders/],
    alert: /^ProbeFailed kafka/,
    async begin({ kafka }) {
      await Promise.all(kafka.brokers.map((broker) => broker.end('SIGKILL')));
      return () => Promise.all(kafka.brokers.map((broker) => broker.start()));
    },
  },
  {
    name: 'a table is locked',
    id: 'table-locked',
    title: /^The queries of orders to PostgreSQL at localhost:\d+ hang/,
    details: [/pool/, /(GET|POST) \/orders/],
    alert: /^PostgresqlLongTransaction/,
    async begin({ postgres }) {
      void postgres.ask(LOCK).catch(() => undefined);
      return () => postgres.ask(`SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE query = '${LOCK}'`);
    },
  },
  {
    name: 'a new version crashes at start',
    id: 'crash-at-start',
    title: /^orders-\d+ crashes at start/,
    details: [/version 1\.1\.0/, /PAYMENT_URL is not set/],
    alert: /^InstanceDown orders/,
    begin: buggyOrders('start'),
  },
  {
    name: 'a new version fails one route',
    id: 'route-fails',
    title: /orders.* fails POST \/orders/,
    details: [/[Vv]ersion 1\.1\.0/, /TypeError: Cannot read properties of undefined \(reading 'rate'\)/],
    alert: /^HighErrorRate orders POST \/orders 1\.1\.0/,
    begin: buggyOrders('route'),
  },
  {
    name: 'a leak nears the heap limit',
    id: 'heap-leak',
    title: /^catalog-\d+ is running out of heap/,
    details: [/heap limit/],
    alert: /^HeapNearLimit catalog/,
    later: /ran out of heap/,
    async begin(shop, _, watch) {
      const catalog = firstOf(shop, 'catalog');
      await shop.deploy(catalog, { BUG: 'leak', NODE_OPTIONS: '--max-old-space-size=80' });
      const isNear = async (): Promise<boolean> =>
        (await watch.read(`members/${catalog.nodeId}/why`)).includes('of its heap limit');
      await watch.within(LEAK_MS_MAX, isNear);
      return () => shop.deploy(catalog);
    },
  },
  {
    name: 'both instances of a service are killed',
    id: 'service-killed',
    title: /^orders is down/,
    details: [/Affected[^]*\bweb\b/],
    alert: /^InstanceDown orders/,
    async begin(shop) {
      await Promise.all(shop.of('orders').map((one) => one.stop('SIGKILL')));
      return () => shop.of('orders').forEach((one) => one.start());
    },
  },
  {
    name: 'PostgreSQL stops',
    id: 'postgres-stops',
    title: /^PostgreSQL at localhost:\d+ (refuses connections|has dropped its connections)/,
    details: [/(orders|catalog|mailer).*crashed/],
    alert: /^PostgresqlDown/,
    async begin({ postgres }) {
      process.kill(postgres.pid, 'SIGINT');
      return () => postgres.restart();
    },
  },
  // Comes last, because its repair stays.
  {
    name: 'a record makes a handler throw',
    id: 'poison-record',
    title: /mailer/,
    details: [/partition \d+/, /offset \d+ has failed.*toLowerCase/],

    async begin(shop, customers) {
      await customers.ask('/orders', { productId: 1 });
      return () => Promise.all(shop.of('mailer').map((one) => shop.deploy(one, { DEFAULT_EMAIL: 'shop@example.com' })));
    },
  },
];

/** In the order of the list. Throws if one does not exist. */
export function failuresNamed(ids: readonly string[]): Failure[] {
  const known = FAILURES.map(({ id }) => id);
  const unknown = ids.find((id) => !known.includes(id));
  if (unknown !== undefined) throw new Error(`There is no failure ${unknown}; choose from ${known.join(', ')}.`);
  return FAILURES.filter(({ id }) => ids.includes(id));
}
