/** Queries of `pg`, and the wait for its pool. The text and the values of a query are never read. */
import { fieldsOf, follow, safely } from '../hooks/guards.js';
import { prototypeOf, whenLoaded } from '../hooks/libraries.js';
import { addressOf, CallTable } from './call-table.js';
import { type CallRule, failureOf } from './call.js';

interface Client {
  readonly host: unknown;
  readonly port: unknown;
}

interface Pool extends Readonly<Record<'totalCount' | 'idleCount' | 'waitingCount', number>> {
  readonly options: { readonly max: number };
  once(event: 'acquire', listener: (client: Client) => void): unknown;
}

/** SQLSTATEs of connection, log-in, unknown database, resources, locks, shutdown, time limit, system and read-only. */
const SERVER_FAULT = /^(?:08|28|3D|53|55P03|57|58|XX|25006)/;

const QUERY: CallRule = {
  failureOf(error) {
    const { severity, code, name } = fieldsOf(error);
    const isMistake = severity === undefined ? name === 'TypeError' : !SERVER_FAULT.test(String(code));
    return isMistake ? undefined : failureOf(error);
  },
};
const CONNECT: CallRule = { kind: 'connect' };
/** Any other error is that of a new connection, and is counted there. */
const POOL: CallRule = {
  kind: 'pool',
  failureOf: (error) =>
    String(fieldsOf(error).message).startsWith('timeout exceeded') ? { code: 'pool-timeout', error } : undefined,
};

/** Null for a pool that has not given out a client yet. */
const addresses = new WeakMap<Client | Pool, string | null>();

function addressOfClient(client: Client): string {
  const known = addresses.get(client);
  if (known) return known;
  const address = addressOf(client.host, client.port);
  addresses.set(client, address);
  return address;
}

export const observePostgres = (): void =>
  whenLoaded('pg/lib/index.js', (pg) => {
    const client = prototypeOf(pg, 'Client');
    follow(client, 'connect', (self: Client) => CallTable.current?.begin('postgres', addressOfClient(self), CONNECT));
    follow(client, 'query', (self: Client, { 0: config }) =>
      // A cursor or stream lasts as long as its reader likes.
      typeof config === 'object' && 'submit' in fieldsOf(config)
        ? undefined
        : CallTable.current?.begin('postgres', addressOfClient(self), QUERY),
    );
    // `pg.Pool` only extends the class of `pg-pool`, which is where other tools wrap.
    follow(Object.getPrototypeOf(prototypeOf(pg, 'Pool')), 'connect', (pool: Pool) => {
      const address = addresses.get(pool);
      if (address === undefined) {
        addresses.set(pool, null);
        pool.once('acquire', (first) => safely(() => addresses.set(pool, addressOfClient(first))));
      }
      const isExhausted = pool.totalCount - pool.idleCount + pool.waitingCount >= pool.options.max;
      return address && isExhausted ? CallTable.current?.begin('postgres', address, POOL) : undefined;
    });
  });
