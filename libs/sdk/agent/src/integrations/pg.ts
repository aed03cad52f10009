/** Observes the queries of `pg`, and the wait for its pool. The values of a query are never read. */
import { type Failure, memoized } from '@muster/counting';
import { before, fieldsOf, follow } from '../hooks/guards.js';
import { prototypeOf } from '../hooks/libraries.js';
import { addressOf, CallTable } from '../observe/call-table.js';
import type { CallRule } from '../observe/call.js';
import { failureOf } from '../observe/failure.js';
import { classOfPg } from '../observe/pg-errors.js';
import { beginCheckout, beginHandover, drivers } from '../observe/pools.js';
import { keepForPrisma } from '../observe/prisma-errors.js';
import { noteLoss } from './connections.js';
import type { Integration } from './integration.js';
import { statementsIn } from './statements.js';

interface Client {
  readonly host: unknown;
  readonly port: unknown;
  readonly connection?: { readonly stream?: { readonly destroyed: boolean } };
}

interface Pool extends Readonly<Record<'totalCount' | 'idleCount' | 'waitingCount', number>> {
  readonly options: { readonly max: number };
  readonly _clients: readonly Client[];
  readonly _idle: readonly { readonly client: Client }[];
}

const withStatement = statementsIn('postgres', ({ connection }: Client) => connection?.stream?.destroyed === false);
const inUse = (pool: Pool): Client[] =>
  pool['_clients'].filter((pooled) => !pool['_idle'].some(({ client }) => client === pooled));

/** Reads the text of a query without calling a getter, because a template tag's getter would then run twice. */
const textOf = (config: unknown): unknown =>
  typeof config === 'string' ? config : Object.getOwnPropertyDescriptor(fieldsOf(config), 'text')?.value;

function failureOfPg(error: unknown): Failure | undefined {
  if (fieldsOf(error).name === 'TypeError') return undefined;
  const known = classOfPg(error);
  if (known !== undefined) keepForPrisma(error);
  return known && failureOf(error, known);
}

const QUERY: CallRule = { failureOf: failureOfPg };
const CONNECT: CallRule = { kind: 'connect', failureOf: (error) => failureOfPg(error) ?? failureOf(error) };

const addresses = new WeakMap<Client, string>();
/** The clients of one server share one string, because V8 compares equal copies character by character. */
const shared = memoized((address) => address);

function addressOfClient(client: Client): string {
  const known = addresses.get(client);
  if (known) return known;
  const address = shared(addressOf(client.host, client.port));
  addresses.set(client, address);
  return address;
}

function patch(exports: { readonly Client: new () => Client }): void {
  const client = prototypeOf(exports, 'Client');
  follow(client, 'connect', (self: Client) => CallTable.current?.begin('postgres', addressOfClient(self), CONNECT));
  follow(client, 'query', (self: Client, { 0: config }) =>
    // A cursor or stream is not timed, because it lasts as long as its reader likes.
    typeof config === 'object' && 'submit' in fieldsOf(config)
      ? undefined
      : withStatement(CallTable.current?.begin('postgres', addressOfClient(self), QUERY), self, textOf(config)),
  );
  before(
    client,
    'emit',
    (self: Client, { 0: event, 1: error }) =>
      event === 'error' && noteLoss('postgres', addressOfClient(self), failureOfPg(error) ?? failureOf(error)),
  );
  drivers.push((candidate) =>
    candidate instanceof exports.Client ? { scheme: 'postgres', address: addressOfClient(candidate) } : undefined,
  );
  // The base class from `pg-pool` is wrapped and not `pg.Pool`, because other tools wrap the base class too.
  follow(Object.getPrototypeOf(prototypeOf(exports, 'Pool')), 'connect', (pool: Pool) => {
    const spare = pool.idleCount - pool.waitingCount;
    if (spare > 0) return beginHandover(pool, failureOfPg);
    return beginCheckout(pool, pool.totalCount - spare >= pool.options.max, failureOfPg, inUse);
  });
}

export const pg: Integration = { module: 'pg', majors: [7, 8], patches: { 'lib/index.js': patch } };
