/** The wait for a pool of connections. A pool does not know its server, so that is taken from its first connection. */
import type { Outcome } from '../hooks/guards.js';
import { CallTable } from './call-table.js';
import type { CallRule } from './call.js';
import { currentWork, within } from './context.js';

interface Server {
  readonly scheme: string;
  readonly address: string;
}

/** Each driver recognises its own connections. */
export const drivers: ((connection: unknown) => Server | undefined)[] = [];
/** Null: its driver is not observed. */
const servers = new WeakMap<object, Server | null>();
const nothing = (): void => undefined;

export function beginCheckout(
  pool: object,
  isExhausted: boolean,
  failureOf?: CallRule['failureOf'],
): Outcome | undefined {
  const [server, table] = [servers.get(pool), CallTable.current];
  if (server === null || table === null) return undefined;
  if (server !== undefined)
    return table.begin(server.scheme, server.address, { kind: isExhausted ? 'pool' : 'checkout', failureOf });
  const work = currentWork();
  return {
    succeeded: (connection) => void servers.set(pool, drivers.map((one) => one(connection)).find(Boolean) ?? null),
    failed: nothing,
    drop: nothing,
    resume: (callback) => within(work, callback),
  };
}
