/** Who holds the connections to one server: the work that has checked them out, and its open transactions. */
import { type Holder, HOLDERS_MAX, type OpenTransaction, TRANSACTION_OPERATIONS_MAX } from '@muster/contracts';
import { privateSlot } from '../hooks/private-slot.js';
import type { Running } from './operation-table.js';
import type { RouteOf, Routed } from './routed.js';

interface Hold {
  readonly work: Routed | undefined;
  readonly sinceMs: number;
}

interface Transaction extends Hold {
  readonly isConnected: () => boolean;
  readonly operations: string[];
  latest: Running | undefined;
}

const TRANSACTIONS_MAX = 1000;
/** Younger transactions are not reported. */
const OLD_MS = 3000;
const checkouts = privateSlot<Hold>();

export function noteCheckout(connection: unknown, work: Routed | undefined, sinceMs: number): void {
  if (typeof connection === 'object' && connection !== null) checkouts.set(connection, { work, sinceMs });
}

const isRead = (operation: string): boolean => /^SELECT \S+$/.test(operation);
const runningIn = ({ latest }: Transaction): string | undefined =>
  latest && latest.place >= 0 ? latest.name : undefined;

export class Holders {
  /** Lists the connections in use of the pool that was last exhausted, so that no release need be observed. */
  inUse: (() => readonly unknown[]) | undefined;
  /** By connection, the oldest first. */
  private readonly transactions = new Map<object, Transaction>();

  begin(connection: object, hold: Hold, isConnected: () => boolean): void {
    if (this.transactions.size < TRANSACTIONS_MAX && !this.transactions.has(connection))
      this.transactions.set(connection, { ...hold, isConnected, operations: [], latest: undefined });
  }

  isInTransaction(connection: object): boolean {
    return this.transactions.has(connection);
  }

  /** `operation`: what it asks of a table, if anything. */
  run(connection: object, running: Running | undefined, operation: string | undefined): void {
    const transaction = this.transactions.get(connection);
    if (transaction === undefined || running === undefined) return;
    const { operations } = transaction;
    transaction.latest = running;
    if (operation === undefined || operations.includes(operation)) return;
    // Writes take the locks that matter most.
    const at = operations.length < TRANSACTION_OPERATIONS_MAX ? operations.length : operations.findIndex(isRead);
    if (at >= 0) operations[at] = operation;
  }

  end(connection: object): void {
    this.transactions.delete(connection);
  }

  /** Those that wait for no answer come first. */
  oldTransactions(nowMs: number, routeOf: RouteOf): OpenTransaction[] {
    for (const [connection, { isConnected }] of this.transactions) if (!isConnected()) this.end(connection);
    return [...this.transactions.values()]
      .filter(({ sinceMs, operations }) => nowMs - sinceMs >= OLD_MS && operations.length > 0)
      .sort((a, b) => Number(runningIn(a) !== undefined) - Number(runningIn(b) !== undefined))
      .slice(0, HOLDERS_MAX)
      .map((one) => ({
        ...routeOf(one.work),
        ms: Math.round(nowMs - one.sinceMs),
        operations: [...one.operations],
        ...(runningIn(one) !== undefined && { running: runningIn(one) }),
      }));
  }

  /** By route, the one with the most connections first. Of a pool that lists none, only transactions are seen. */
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
