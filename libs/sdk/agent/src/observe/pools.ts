/** Observes the wait for a pool of connections. A pool does not know its server, so its first connection is asked. */
import type { Method, Outcome } from '../hooks/guards.js';
import { CallTable } from './call-table.js';
import type { Call, CallRule } from './call.js';
import { applyWithin, currentWork, within } from './context.js';
import { type Hold, noteCheckout } from './holders.js';
import { noteAction } from './self-time.js';

interface Server {
  readonly scheme: string;
  readonly address: string;
}

/** Each driver adds a function here that returns the server of a connection, if the connection is one of that driver. */
export const drivers: ((connection: unknown) => Server | undefined)[] = [];
/** Maps each pool to its server, or to null if the pool's driver is not observed. */
const servers = new WeakMap<object, Server | null>();

/** If the call waits for the pool, lets its target ask `inUse` for the connections that the pool has given out. */
export function withHolders<T>(
  call: Call | undefined,
  pool: T,
  inUse?: (pool: T) => readonly unknown[],
): Call | undefined {
  if (call?.isAtPool) call.target.holders.inUse = inUse?.bind(undefined, pool);
  return call;
}

/** Names the server of a pool that knows it, so that even the failure of its first handover is counted. */
export function noteServerOfPool(pool: object, server: Server): void {
  servers.set(pool, server);
}

const findServer = (connection: unknown): Server | null =>
  drivers.map((find) => find(connection)).find(Boolean) ?? null;

/**
 * Follows a checkout that is no call, because it waits for nothing or its server is not known yet. The record stays
 * with the connection, to tell who holds it. The call is built only if the checkout fails.
 */
class Handover implements Outcome, Hold {
  readonly work = currentWork();
  sinceMs = performance.now();

  constructor(
    private readonly pool: object,
    private readonly server: Server | undefined,
    private readonly failureOf: CallRule['failureOf'],
  ) {
    if (server !== undefined) noteAction(this.work, this.sinceMs);
  }

  succeeded(connection: unknown): void {
    if (this.server === undefined) {
      servers.set(this.pool, findServer(connection));
      this.sinceMs = performance.now();
    }
    noteCheckout(connection, this);
  }

  failed(error: unknown): void {
    const { server, failureOf, work } = this;
    if (server === undefined) return;
    const rule = { kind: 'checkout', failureOf } as const;
    within(work, () => CallTable.current?.begin(server.scheme, server.address, rule))?.failed(error);
  }

  drop(): void {
    // Nothing was counted yet.
  }

  resume(callback: Method, self: unknown, args: unknown[]): unknown {
    return applyWithin(this.work, callback, self, args);
  }
}

/** Begins a checkout for which the pool has an idle connection ready. */
export function beginHandover(pool: object, failureOf?: CallRule['failureOf']): Outcome | undefined {
  const server = servers.get(pool);
  return server === null || CallTable.current === null ? undefined : new Handover(pool, server, failureOf);
}

/** Begins a checkout that may have to wait: for a new connection, or with `isExhausted` for one that is in use. */
export function beginCheckout<T extends object>(
  pool: T,
  isExhausted: boolean,
  failureOf?: CallRule['failureOf'],
  inUse?: (pool: T) => readonly unknown[],
): Outcome | undefined {
  const server = servers.get(pool);
  if (!server) return beginHandover(pool, failureOf);
  const rule: CallRule = { kind: isExhausted ? 'pool' : 'checkout', failureOf };
  return withHolders(CallTable.current?.begin(server.scheme, server.address, rule), pool, inUse);
}
