/**
 * The connections to one member. Ordinary requests are limited, and wait in a queue that they can leave. A request that
 * has become a stream keeps its connection and no longer counts. undici's own pool can do neither.
 */
import type { Dispatcher } from 'undici';

export type Connection = Pick<Dispatcher, 'dispatch' | 'close' | 'destroy'>;

/** One request's claim on a connection. */
export interface Lease {
  readonly start: (connection: Connection) => void;
  connection: Connection | null;
  isCounted: boolean;
}

export class MemberPool {
  private readonly idle: Connection[] = [];
  /** Limited by `gateway.inflightMax`. */
  private readonly queue: Lease[] = [];
  private counted = 0;
  private isClosed = false;

  constructor(
    private readonly open: () => Connection,
    private readonly countMax: number,
  ) {}

  /** Calls `start` now, or when it is the request's turn. */
  lease(start: Lease['start']): Lease {
    const lease: Lease = { start, connection: null, isCounted: false };
    if (this.counted < this.countMax) this.grant(lease);
    else this.queue.push(lease);
    return lease;
  }

  /** Frees the request's slot for the next request in the queue. */
  uncount(lease: Lease): void {
    if (!lease.isCounted) return;
    lease.isCounted = false;
    this.counted -= 1;
    const next = this.queue.shift();
    if (next !== undefined) this.grant(next);
  }

  release(lease: Lease, isReusable: boolean): void {
    const { connection } = lease;
    if (connection === null) return void this.queue.splice(this.queue.indexOf(lease), 1);
    if (isReusable && !this.isClosed && this.idle.length < this.countMax) this.idle.push(connection);
    else connection.destroy().catch(() => undefined);
    this.uncount(lease);
  }

  /** Requests under way run to their end. */
  async close(): Promise<void> {
    this.isClosed = true;
    await Promise.allSettled(this.idle.splice(0).map((connection) => connection.destroy()));
  }

  private grant(lease: Lease): void {
    this.counted += 1;
    lease.isCounted = true;
    lease.start((lease.connection = this.idle.pop() ?? this.open()));
  }
}
