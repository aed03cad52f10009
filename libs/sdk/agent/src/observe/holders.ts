/** Tracks who holds the connections to one server: the work that has checked each one out, and the open transactions. */
import { type Holder, HOLDERS_MAX, type OpenTransaction, TRANSACTION_OPERATIONS_MAX } from '@muster/contracts';
import { type Running, type RouteOf, type Routed } from '@muster/counting';
import { privateSlot } from '../hooks/private-slot.js';

export interface Hold {
  readonly work: Routed | undefined;
  readonly sinceMs: number;
}

interface Transaction extends Hold {
  readonly isConnected: () => boolean;
  readonly operations: string[];
  latest: Running | undefined;
}

const TRANSACTIONS_MAX = 1000;
/** A transaction is reported only once it has been open for this long. */
const OLD_MS = 3000;
const checkouts = privateSlot<Hold>();

export function noteCheckout(connection: unknown, hold: Hold): void {
  if (typeof connection === 'object' && connection !== null) checkouts.set(connection, hold);
}

const isRead = (operation: string): boolean => /^SELECT \S+$/.test(operation);
const runningIn = ({ latest }: Transaction): string | undefined =>
  latest && latest.place >= 0 ? latest.name : undefined;

export class Holders {
  /** Asks the pool that was last exhausted for its connections in use, so that their release need not be observed. */
  inUse: (() => readonly unknown[]) | undefined;
  /** Maps each connection to its open transaction, the oldest first. */
  private readonly transactions = new Map<object, Transaction>();

  begin(connection: object, hold: Hold, isConnected: () => boolean): void {
    if (this.transactions.size < TRANSACTIONS_MAX && !this.transactions.has(connection))
      this.transactions.set(connection, { ...hold, isConnected, operations: [], latest: undefined });
  }

  isInTransaction(connection: object): boolean {
    return this.transactions.size > 0 && this.transactions.has(connection);
  }

  /** Notes a statement in the connection's transaction. `operation` is given only if the statement uses a table. */
  run(connection: object, running: Running, operation: string | undefined): void {
    const transaction = this.transactions.get(connection);
    if (transaction === undefined) return;
    const { operations } = transaction;
    transaction.latest = running;
    if (operation === undefined || operations.includes(operation)) return;
    // In a full list, the operation replaces a read, because writes take the locks that matter most.
    const at = operations.length < TRANSACTION_OPERATIONS_MAX ? operations.length : operations.findIndex(isRead);
    if (at >= 0) operations[at] = operation;
  }

  end(connection: object): void {
    this.transactions.delete(connection);
  }

  /** Lists the transactions that have long been open. Idle ones come before those that wait for an answer. */
  oldTransactions(nowMs: number, routeOf: RouteOf): OpenTransaction[] {
    for (const [connection, { isConnected }] of this.transactions) if (!isConnected()) this.end(connection);
    return [...this.transactions.values()]
      .filter(({ sinceMs, operations }) => nowMs - sinceMs >= OLD_MS && operations.length > 0)
      .sort((a, b) => Number(runningIn(a) !== undefined) - Number(runningIn(b) !== undefined))
      .slice(0, HOLDERS_MAX)
      .map((transaction) => ({
        ...routeOf(transaction.work),
        ms: Math.round(nowMs - transaction.sinceMs),
        operations: [...transaction.operations],
        ...(runningIn(transaction) !== undefined && { running: runningIn(transaction) }),
      }));
  }

  /** Counts the held connections by route, the most first. If the pool cannot list them, only transactions are counted. */
  ofPool(nowMs: number, routeOf: RouteOf): Holder[] {
    const connections = this.inUse?.() ?? [...this.transactions.keys()];
    const byRoute = new Map<string | undefined, Holder>();
    for (const connection of connections.slice(0, TRANSACTIONS_MAX)) {
      const transaction = this.transactions.get(connection as object);
      const hold = checkouts.get(connection) ?? transaction;
      if (hold === undefined) continue;
      const named = routeOf(hold.work);
      const holder = byRoute.get(named.route) ?? { ...named, n: 0, of: connections.length, ms: 0, idle: 0, ended: 0 };
      byRoute.set(named.route, holder);
      holder.n += 1;
      holder.ms = Math.max(holder.ms, Math.round(nowMs - hold.sinceMs));
      if (transaction !== undefined && runningIn(transaction) === undefined) holder.idle += 1;
      if (hold.work?.isOver) holder.ended += 1;
    }
    return [...byRoute.values()].sort((a, b) => b.n - a.n).slice(0, HOLDERS_MAX);
  }
}
