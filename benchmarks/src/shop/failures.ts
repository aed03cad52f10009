/** The failures that are played on the shop, and what a message must say of each. */
import { until } from '@muster/test-cluster';
import { processTree } from '../processes.js';
import type { Customers } from './customers.js';
import type { Instance, Shop } from './shop.js';

export interface Failure {
  readonly name: string;
  /** Resolves when the failure has begun, with its repair. */
  readonly begin: (shop: Shop, customers: Customers) => Promise<() => unknown>;
  /** Title and reason of a notified problem. */
  readonly message: RegExp;
}

const WAIT_MS = 120_000;
const LOCK = 'BEGIN; LOCK shop.orders; SELECT pg_sleep(600)';

function firstOf(shop: Shop, service: string): Instance {
  const [first] = shop.of(service);
  if (first === undefined) throw new Error(`the shop has no ${service}`);
  return first;
}

const untilWhy = (shop: Shop, { nodeId }: Instance, text: RegExp): Promise<unknown> =>
  until(
    `${nodeId}: ${text}`,
    WAIT_MS,
    async () => {
      const answer = await fetch(`${shop.cluster.group.urls[0]}/cluster/members/${nodeId}/why`);
      return text.test(await answer.text()) || undefined;
    },
    200,
  );

const buggyOrders =
  (bug: string): Failure['begin'] =>
  async (shop) => {
    await shop.deploy(firstOf(shop, 'orders'), { BUG: bug });
    return () => shop.deploy(firstOf(shop, 'orders'));
  };

export const FAILURES: readonly Failure[] = [
  {
    name: 'PostgreSQL is frozen',
    message: /^PostgreSQL at localhost:\d+ does not answer/,
    async begin({ postgres }) {
      process.kill(postgres.pid, 'SIGSTOP');
      const pids = processTree(postgres.pid);
      for (const pid of pids) process.kill(pid, 'SIGSTOP');
      return () => pids.toReversed().forEach((pid) => process.kill(pid, 'SIGCONT'));
    },
  },
  {
    name: 'Kafka stops',
    message: /^Kafka at localhost:\d+ .* \d+ sends? to the topic purchases .*, in orders/,
    async begin({ kafka }) {
      await Promise.all(kafka.brokers.map((broker) => broker.end('SIGKILL')));
      return () => Promise.all(kafka.brokers.map((broker) => broker.start()));
    },
  },
  {
    name: 'a table is locked',
    message: /^The queries of orders to PostgreSQL at localhost:\d+ hang/,
    async begin({ postgres }) {
      void postgres.ask(LOCK).catch(() => undefined);
      return () => postgres.ask(`SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE query = '${LOCK}'`);
    },
  },
  {
    name: 'a new version crashes at start',
    message: /crashes at start.*PAYMENT_URL is not set/,
    begin: buggyOrders('start'),
  },
  {
    name: 'a new version fails one route',
    message:
      /POST \/orders failed .*version 1\.1\.0.*TypeError: Cannot read properties of undefined \(reading 'rate'\)/,
    begin: buggyOrders('route'),
  },
  {
    name: 'a leak nears the heap limit',
    message: /is running out of heap/,
    async begin(shop) {
      const catalog = firstOf(shop, 'catalog');
      await shop.deploy(catalog, { BUG: 'leak', NODE_OPTIONS: '--max-old-space-size=80' });
      await untilWhy(shop, catalog, /of its heap limit/);
      const isTold = async (): Promise<unknown> =>
        shop.cluster.messages.flat().find(({ reason }) => reason.includes('ran out of heap'));
      return () => until('a message about its crash', WAIT_MS, isTold, 200).then(() => shop.deploy(catalog));
    },
  },
  {
    name: 'both instances of a service are killed',
    message: /^orders is down.*reason is not known/,
    async begin(shop) {
      await Promise.all(shop.of('orders').map((one) => one.stop('SIGKILL')));
      return () => shop.of('orders').forEach((one) => one.start());
    },
  },
  {
    name: 'PostgreSQL stops',
    message: /^PostgreSQL at localhost:\d+ refuses connections/,
    async begin({ postgres }) {
      process.kill(postgres.pid, 'SIGINT');
      return () => postgres.restart();
    },
  },
  // Comes last, because the record stays.
  {
    name: 'a record makes a handler throw',
    message: /offset \d+ has failed.*toLowerCase/,
    async begin(_, customers) {
      await customers.ask('/orders', { productId: 1 });
      return () => undefined;
    },
  },
];
