/** The programs in `applications/observed`, and the work that each gets while its CPU time is measured. */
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
  INSERT INTO orders SELECT id, 'Tea ' || id, 100 + id FROM generate_series(1, 100) id`;

/** There are fewer callers than connections in the pool of `pg`, so no query waits for one. */
const CALLERS = 8;
const CUSTOMERS = 1000;
const PRODUCTS = {
  method: 'POST',
  headers: { 'content-type': 'application/json' },
  body: JSON.stringify({ query: '{ products { id name cents stock price } }' }),
} as const;

async function expectAnswer(port: number, path: string, start: string, options?: typeof PRODUCTS): Promise<void> {
  const text = await (await request(`http://127.0.0.1:${port}${path}`, options)).body.text();
  if (!text.startsWith(start)) throw new Error(`The answer to ${path} was ${text.slice(0, 100)}`);
}

const asking =
  (path: string, start: string, options?: typeof PRODUCTS): Load['play'] =>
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
