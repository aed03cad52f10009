/**
 * Lets a few queries run at once, and the others wait in order. That bounds the memory of their results. It also keeps
 * queries from taking all connections, which would fail the writers and make the database count as down.
 *
 * A burst waits for as long as it takes. Under lasting overload, a long queue would answer only callers that have given
 * up, so it is kept short, and further queries are refused at once.
 */
import { systemTimers, type Timers } from '@muster/base';
import { AppError } from '@muster/service-host';

const WAITING_MAX = 256;
/**
 * A queue that has not been empty for this long takes only as many queries as it has begun in this time. Each new query
 * also displaces one that has waited this long.
 */
const OVERLOAD_MS = 2000;

export const queriesExhausted = (): AppError =>
  new AppError('QUERIES_EXHAUSTED', 'this consumer is busy with other queries: try again shortly', { statusCode: 503 });

/** Ends a query whose caller has gone. Nobody reads the error. */
export function requireCaller(callerGone: AbortSignal | undefined): void {
  if (callerGone?.aborted === true) throw queriesExhausted();
}

interface Waiter {
  readonly sinceMs: number;
  readonly begin: () => void;
  readonly refuse: () => void;
}

export class QueryQueue {
  private running = 0;
  private readonly waiting = new Set<Waiter>();
  /** When the queue was last empty. */
  private emptyAtMs = 0;
  /** When the latest queries that had waited began, the oldest first. */
  private readonly begunAtMs: number[] = [];

  constructor(
    private readonly runningMax: number,
    private readonly waitMsMax: number,
    private readonly timers: Pick<Timers, 'nowMs' | 'wakeAfter'> = systemTimers,
  ) {}

  async run<T>(query: () => Promise<T>, callerGone?: AbortSignal): Promise<T> {
    requireCaller(callerGone);
    if (this.running < this.runningMax) this.running++;
    else await this.turn(callerGone);
    try {
      return await query();
    } finally {
      const [next] = this.waiting;
      if (next === undefined) this.running--;
      else next.begin();
    }
  }

  private turn(callerGone: AbortSignal | undefined): Promise<void> {
    const sinceMs = this.timers.nowMs();
    // This drains what has piled up before the overload was noticed.
    const [oldest] = this.waiting;
    if (oldest !== undefined && sinceMs - oldest.sinceMs > OVERLOAD_MS) oldest.refuse();
    if (this.waiting.size === 0) this.emptyAtMs = sinceMs;
    if (this.waiting.size >= this.waitingMax(sinceMs)) return Promise.reject(queriesExhausted());
    return new Promise((resolve, reject) => {
      const leave = (): void => {
        deadline.cancel();
        callerGone?.removeEventListener('abort', waiter.refuse);
        this.waiting.delete(waiter);
      };
      const waiter: Waiter = {
        sinceMs,
        begin: () => {
          leave();
          if (this.begunAtMs.push(this.timers.nowMs()) > WAITING_MAX) this.begunAtMs.shift();
          resolve();
        },
        refuse: () => {
          leave();
          reject(queriesExhausted());
        },
      };
      const deadline = this.timers.wakeAfter(this.waitMsMax, waiter.refuse);
      callerGone?.addEventListener('abort', waiter.refuse);
      this.waiting.add(waiter);
    });
  }

  private waitingMax(nowMs: number): number {
    const fromMs = nowMs - OVERLOAD_MS;
    return this.emptyAtMs < fromMs ? this.begunAtMs.filter((atMs) => atMs >= fromMs).length : WAITING_MAX;
  }
}
