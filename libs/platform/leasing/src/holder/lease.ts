/** The public types for holders of leases. */

export interface Lease {
  readonly name: string;
  /** Greater than that of every earlier grant. Pass it to whatever you write to, and refuse smaller ones there. */
  readonly token: number;
  /**
   * Aborted when the work must stop: by the clock of this process before the lease can expire, and at a release.
   * Reading `aborted` checks the clock, so it is correct even just after an event-loop stall.
   */
  readonly signal: AbortSignal;
  /**
   * Aborted when the work should finish and begin nothing new: this instance leaves or gives way, or its leadership
   * is stopped. The lease is still held. It is also aborted whenever `signal` is.
   */
  readonly stopping: AbortSignal;
  /** Call it after the work has stopped. Never rejects: a lease whose release does not arrive expires. */
  release(): Promise<void>;
}

export interface LeaseOptions {
  /** Time without a renewal after which the lease ends. Milliseconds, at least 1000. Default 30000. */
  readonly ttlMs?: number | undefined;
  /** Time after a release or a crash in which nobody gets the lease. Milliseconds. Default 0. */
  readonly keepMs?: number | undefined;
  /** With false the lease lasts its full time even if this process is known to have ended. Default true. */
  readonly freeOnCrash?: boolean | undefined;
  /**
   * Set it only if every write checks `lease.token`. The lease then passes on as soon as this instance looks crashed,
   * so behind a firewall it can have two holders, which only the token keeps apart. Default false.
   */
  readonly fenced?: boolean | undefined;
}

export interface WaitOptions extends LeaseOptions {
  /** Ends the waiting, not the lease. For a time limit, pass `AbortSignal.timeout(ms)`. */
  readonly signal?: AbortSignal | undefined;
}

export interface LeadOptions extends LeaseOptions {
  /**
   * When this instance leaves, gives way or is stopped: time from `lease.stopping` to `lease.signal`, in which work can
   * finish. Milliseconds. Default 0.
   */
  readonly graceMs?: number | undefined;
  /**
   * After this many failed runs in a row, the job is a problem and this instance gives way. Default 3, but a job that
   * runs less often than every 90 s is a problem at its first failure.
   */
  readonly failureThreshold?: number | undefined;
}

/** It should end soon after `lease.signal` aborts. If it returns earlier, the instance goes on leading. */
export type LeadFunction = (lease: Lease) => unknown;

export interface Leadership {
  /** The lease while this instance leads and is not stopping, else null. */
  readonly lease: Lease | null;
  /**
   * Calls `job` if this instance leads, and resolves or rejects as it does; otherwise resolves with undefined. The lease
   * is not released while it runs, and its result counts towards `failureThreshold`.
   */
  run<T>(job: (lease: Lease) => T): Promise<Awaited<T> | undefined>;
  /** Aborts `stopping`, and `signal` after `graceMs`. Waits for the function and for runs, and releases the lease. */
  stop(): Promise<void>;
}

/**
 * `LEASE_UNAVAILABLE`: no majority answered in time. `LEASE_REFUSED`: asking again will not help. `LEASE_LOST`: the
 * lease has ended, or may end soon. `LEASE_RELEASED`: the holder gave it up. `LEASE_STOPPED`: this instance stops.
 */
export type LeaseErrorCode = 'LEASE_UNAVAILABLE' | 'LEASE_REFUSED' | 'LEASE_LOST' | 'LEASE_RELEASED' | 'LEASE_STOPPED';

export class LeaseError extends Error {
  override readonly name = 'LeaseError';

  constructor(
    readonly code: LeaseErrorCode,
    message: string,
  ) {
    super(message);
  }
}

export const isRefusal = (error: unknown): boolean => error instanceof LeaseError && error.code === 'LEASE_REFUSED';
