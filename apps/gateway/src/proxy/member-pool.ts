/**
 * The connections to one member. Each request gets one at once, unless an operator has set a limit: ordinary requests
 * then wait in a queue that they can leave, and one that has become a stream no longer counts. undici's own pool can do
 * neither.
 */
import { BUSY_CONNECTIONS } from '@muster/net';
import type { Dispatcher } from 'undici';

export type Connection = Pick<Dispatcher, 'dispatch' | 'close' | 'destroy' | 'on'>;

/** One request's claim on a connection. */
export interface Lease {
  readonly start: (connection: Connection) => void;
  connection: Connection | null;
  isCounted: boolean;
}

/** Each takes an open file that no request accounts for. */
const IDLE_MAX = 2048;

export class MemberPool {
  /** The longest idle first. */
  private readonly idle: Connection[] = [];
  /** Each of these requests has a place in the gateway, which bounds their number. */
  private readonly queue: Lease[] = [];
  private counted = 0;
  private connectedCount = 0;
  /** When the member last accepted a connection or completed an answer. */
  private activeAtMs = Number.NEGATIVE_INFINITY;
  private isClosed = false;

  constructor(
    private readonly open: () => Connection,
    private readonly countMax = Number.POSITIVE_INFINITY,
  ) {}

  /** Whether a connection that was begun at `beganMs` is late because the member is busy, and not out of reach. */
  isBusy(beganMs: number): boolean {
    return this.activeAtMs > beganMs || this.connectedCount - this.idle.length >= BUSY_CONNECTIONS;
  }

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
    if (isReusable) this.activeAtMs = performance.now();
    if (isReusable && !this.isClosed && this.idle.length < Math.min(this.countMax, IDLE_MAX))
      this.idle.push(connection);
    else discard(connection);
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
    lease.start((lease.connection = this.idle.pop() ?? this.watch(this.open())));
  }

  /** An idle connection is forgotten when its socket closes, so that the memory of a burst is freed. */
  private watch(connection: Connection): Connection {
    connection.on('connect', () => {
      this.connectedCount += 1;
      this.activeAtMs = performance.now();
    });
    connection.on('disconnect', () => {
      this.connectedCount -= 1;
      const at = this.idle.indexOf(connection);
      if (at !== -1) this.idle.splice(at, 1).forEach(discard);
    });
    return connection;
  }
}

/** One error serves all, because its stack trace would cost more than closing the connection. */
const DISCARDED = new Error('the connection is no longer needed');

const discard = (connection: Connection): void => void connection.destroy(DISCARDED).catch(() => undefined);
