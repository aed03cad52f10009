/** What ends a call from outside: its time limit, or the caller. */
import type { Doubt, Failure, Running } from './carrier.js';
import { late } from './refusals.js';

export interface CallOptions {
  readonly signal: AbortSignal | undefined;
  /** Time limit until an answer begins. Milliseconds. */
  readonly timeoutMs: number;
}

export class Limits {
  private running: Pick<Running<unknown>, 'callOff'> | null = null;
  private stop: (() => void) | null = null;
  /** Why the call ends; null while it goes on. */
  private doubt: Doubt | null = null;
  private readonly timer: NodeJS.Timeout;

  constructor(private readonly options: CallOptions) {
    options.signal?.throwIfAborted();
    options.signal?.addEventListener('abort', this.onAbort);
    this.timer = setTimeout(() => this.end({ isFault: true, fault: 'it is too late' }), options.timeoutMs);
  }

  /** Cancels the attempt on timeout or abort. */
  hold(attempt: Pick<Running<unknown>, 'callOff'>): void {
    this.running = attempt;
    if (this.doubt !== null) attempt.callOff(this.doubt);
  }

  /** Awaits `promise`; throws the error from `explain` on timeout. */
  async within<T>(promise: Promise<T>, explain: () => Error): Promise<T> {
    const stopped = new Promise<null>((resolve) => {
      this.stop = () => resolve(null);
    });
    const first = await Promise.race([promise, stopped]);
    this.stop = null;
    if (first !== null) return first;
    // Nobody waits for it any more.
    promise.catch(() => {});
    this.options.signal?.throwIfAborted();
    throw explain();
  }

  /** Throws if the call has timed out or was aborted. */
  check(nodeId: string, result: Failure): void {
    if (this.doubt === null) return;
    this.options.signal?.throwIfAborted();
    throw late(nodeId, result, this.options.timeoutMs);
  }

  release(): void {
    clearTimeout(this.timer);
    this.options.signal?.removeEventListener('abort', this.onAbort);
  }

  private end(doubt: Doubt): void {
    this.doubt ??= doubt;
    this.stop?.();
    this.running?.callOff(doubt);
  }

  private readonly onAbort = (): void => this.end({ isFault: false, fault: 'the caller gave up' });
}
