/** The failures that are played on the shop, and what a message must say of each. */
import type { Deployment } from '../corpus/deploy/deployment.js';
import type { Testbed } from '../corpus/play/fault.js';

export interface Failure {
  /** Its name on the command line. */
  readonly id: string;
  readonly name: string;
  /** Its name in the corpus, if that differs. */
  readonly fault?: string;
  /** For one that builds up: resolves when a message is due. */
  readonly begins?: (testbed: Testbed<Deployment>) => Promise<void>;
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

export const FAILURES: readonly Failure[] = [
  {
    name: 'PostgreSQL is frozen',
    id: 'postgres-frozen',
    title: /^PostgreSQL at (localhost|db):\d+ is not responding/,
    details: [],
    alert: /^PostgresqlDown|^InstanceDown postgres/,
    fault: 'database-frozen',
  },
  {
    name: 'Kafka stops',
    id: 'kafka-stops',
    title: /^Kafka at (localhost|kafka):\d+ /,
    details: [/\d+ sends? to the topic purchases .*in orders/],
    alert: /^ProbeFailed kafka/,
    fault: 'broker-stopped',
  },
  {
    name: 'a table is locked',
    id: 'table-locked',
    title: /^Queries from orders to PostgreSQL at (localhost|db):\d+ are blocked/,
    details: [/pool/, /(GET|POST) \/orders/],
    alert: /^PostgresqlLongTransaction/,
  },
  {
    name: 'a new version crashes at start',
    id: 'crash-at-start',
    title: /^orders-\S+ crashes on startup/,
    details: [/version 1\.1\.0/, /PAYMENT_URL is not set/],
    alert: /^InstanceDown orders/,
  },
  {
    name: 'a new version fails one route',
    id: 'route-fails',
    title: /orders.*: POST \/orders (returns 500|is failing)/,
    details: [/[Vv]ersion 1\.1\.0/, /TypeError: Cannot read properties of undefined \(reading 'rate'\)/],
    alert: /^HighErrorRate orders POST \/orders 1\.1\.0/,
  },
  {
    name: 'a leak nears the heap limit',
    id: 'heap-leak',
    title: /^(catalog-\S+ is|2 members of catalog are) running out of heap/,
    details: [/heap limit/],
    alert: /^HeapNearLimit catalog/,
    later: /ran out of heap/,
    async begins({ deployment: shop, watch }) {
      await watch.within(LEAK_MS_MAX, async () => {
        const catalogs = (await shop.nodeIds()).filter((nodeId) => nodeId.startsWith('catalog-'));
        const whys = await Promise.all(catalogs.map((nodeId) => watch.read(`members/${nodeId}/why`)));
        return whys.some((why) => why.includes('of its heap limit'));
      });
    },
  },
  {
    name: 'both instances of a service are killed',
    id: 'service-killed',
    title: /^orders is down/,
    details: [/Affected[^]*\bweb\b/],
    alert: /^InstanceDown orders/,
  },
  {
    name: 'PostgreSQL stops',
    id: 'postgres-stops',
    title: /^PostgreSQL at (localhost|db):\d+ (refuses connections|dropped its connections)/,
    details: [/(orders|catalog|mailer).*crashed/],
    alert: /^PostgresqlDown/,
    fault: 'database-stopped',
  },
  // Comes last, because its repair stays.
  {
    name: 'a record makes a handler throw',
    id: 'poison-record',
    title: /mailer/,
    details: [/partition \d+/, /offset \d+ has failed.*toLowerCase/],
  },
];

/** In the order of the list. Throws if one does not exist. */
export function failuresNamed(ids: readonly string[]): Failure[] {
  const known = FAILURES.map(({ id }) => id);
  const unknown = ids.find((id) => !known.includes(id));
  if (unknown !== undefined) throw new Error(`There is no failure ${unknown}; choose from ${known.join(', ')}.`);
  return FAILURES.filter(({ id }) => ids.includes(id));
}
