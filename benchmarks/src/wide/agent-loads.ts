/** The programs in `applications/observed`, and the work that each gets while its CPU time is measured. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Producer } from 'kafkajs';
import { request } from 'undici';
import type { LoadName } from './agent-figures.js';

export interface Load {
  readonly name: LoadName;
  /** The route or handler under which the agent must count the work. */
  readonly route: string;
  /** So many requests or records go to one process before the next has its turn. */
  readonly perTurn: number;
  /** The number of turns that warm a process up. */
  readonly warmUpTurns: number;
  readonly queries?: number;
  readonly fails?: boolean;
  /** True if the work comes at a low rate. The variants then get it at the same time, and their waiting counts too. */
  readonly isPaced?: boolean;
  readonly play: (port: number, count: number) => Promise<void>;
}

export interface Program {
  readonly file: string;
  readonly isTracedBySentry?: boolean;
  /** Runs before the program starts on that port. */
  readonly prepare?: (port: number) => Promise<unknown>;
  /** One process gets these loads in turn. */
  readonly loads: readonly Load[];
}

export const ORDERS_TABLE = `CREATE TABLE orders (id int PRIMARY KEY, item text, cents int);
  INSERT INTO orders SELECT id, 'Tea ' || id, 100 + id FROM generate_series(1, 100) id;
  CREATE TABLE purchases (id serial PRIMARY KEY, "productId" int, email text, cents int);
  CREATE INDEX ON purchases (email, id)`;

/** There are fewer callers than connections in the pool of `pg`, so no query waits for one. */
const CALLERS = 8;
const CUSTOMERS = 1000;
const PACE_MS = 20;
const PURCHASE = {
  method: 'POST',
  headers: { 'content-type': 'application/json', authorization: 'Bearer only-for-tests' },
  body: JSON.stringify({ productId: 7, quantity: 2, email: 'customer@example.com' }),
} as const;
const PRODUCTS = {
  method: 'POST',
  headers: { 'content-type': 'application/json' },
  body: JSON.stringify({ query: '{ products { id name cents stock price } }' }),
} as const;

type Posted = Parameters<typeof request>[1];

async function expectAnswer(port: number, path: string, start: string, options?: Posted): Promise<void> {
  const text = await (await request(`http://127.0.0.1:${port}${path}`, options)).body.text();
  if (!text.startsWith(start)) throw new Error(`The answer to ${path} was ${text.slice(0, 100)}`);
}

const asking =
  (path: string, start: string, options?: Posted): Load['play'] =>
  async (port, count) => {
    let left = count;
    const call = async (): Promise<void> => {
      while (left-- > 0) await expectAnswer(port, path, start, options);
    };
    await Promise.all(Array.from({ length: CALLERS }, call));
  };

const querying = (name: LoadName, queries: number, perTurn: number, warmUpTurns: number): Load => ({
  name,
  route: 'GET /orders/:count',
  perTurn,
  warmUpTurns,
  queries,
  play: asking(`/orders/${queries}`, '{"orders":[{'),
});

export const ORDERS: Program = {
  file: 'orders.cjs',
  loads: [
    querying('one query', 1, 200, 125),
    querying('ten queries', 10, 40, 40),
    querying('a hundred queries', 100, 8, 15),
    {
      name: 'an error storm',
      route: 'GET /invoices/:id',
      perTurn: 100,
      warmUpTurns: 60,
      queries: 1,
      fails: true,
      play: asking('/invoices/1', '{"error":'),
    },
  ],
};

const PURCHASES = { route: 'POST /purchases', queries: 3 };

export const NEST: Program = {
  file: 'nest.cjs',
  loads: [
    {
      ...PURCHASES,
      name: 'a NestJS request',
      perTurn: 24,
      warmUpTurns: 200,
      play: asking('/purchases', '{"id":', PURCHASE),
    },
    {
      ...PURCHASES,
      name: 'the same at 50 a second',
      perTurn: 15,
      warmUpTurns: 5,
      isPaced: true,
      async play(port, count) {
        for (let sent = 0; sent < count; sent++)
          await Promise.all([sleep(PACE_MS), expectAnswer(port, '/purchases', '{"id":', PURCHASE)]);
      },
    },
  ],
};

export const GRAPHQL: Program = {
  file: 'graphql.cjs',
  isTracedBySentry: true,
  loads: [
    {
      name: '500 GraphQL fields',
      route: 'Query.products',
      perTurn: 24,
      warmUpTurns: 125,
      play: asking('/graphql', '{"data":{"products":[', PRODUCTS),
    },
  ],
};

/** Each process reads a topic of its own, which is named after its port. */
export function consumerFedBy(producer: Producer, createTopic: (topic: string) => Promise<unknown>): Program {
  const sentByPort = new Map<number, number>();
  async function play(port: number, count: number): Promise<void> {
    const first = sentByPort.get(port) ?? 0;
    const messages = Array.from({ length: count }, (_, at) => ({
      partition: 0,
      key: `customer-${(first + at) % CUSTOMERS}`,
      value: JSON.stringify({ id: first + at, item: 'Tea', cents: 100 }),
    }));
    sentByPort.set(port, first + count);
    await producer.send({ topic: `orders-${port}`, messages });
    await expectAnswer(port, `/${first + count}`, `{"handled":${first + count},`);
  }
  return {
    file: 'consumer.cjs',
    prepare: (port) => createTopic(`orders-${port}`),
    loads: [{ name: 'a Kafka record', route: 'handler of topic orders-', perTurn: 2000, warmUpTurns: 50, play }],
  };
}
