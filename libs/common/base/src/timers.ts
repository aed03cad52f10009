/** Time as a port: a shell that waits only through `Timers` also runs in the virtual time of tests and of the simulation. */
import { setTimeout as wait } from 'node:timers/promises';
import { TickTimer } from './shared-ticks.js';

export interface Timer {
  cancel(): void;
}

export interface Timers {
  /** Monotonic, and the same in all threads of the process. Its origin is not that of `performance.now()`. */
  nowMs(): number;
  /** Wall time, which may jump. Milliseconds since 1970. */
  nowUnixMs(): number;
  /**
   * Calls once: perhaps late, or early by a fraction of a millisecond. A delay is cut to 24.8 days. With
   * `holdsProcess: false` the timer does not keep the process alive.
   */
  wakeAfter(delayMs: number, wake: () => void, options?: { readonly holdsProcess: boolean }): Timer;
  /** Calls once per period, the first time within one period. Missed calls are not made up for. */
  every(periodMs: number, wake: () => void): Timer;
  /** Calls after the input that has already arrived, like `setImmediate`. */
  immediately(run: () => void): void;
  /** Resolves after the delay, or when the signal aborts. */
  sleep(delayMs: number, signal?: AbortSignal): Promise<void>;
}

/** Node fires a timer with a longer delay at once. Milliseconds. */
const DELAY_MS_MAX = 2 ** 31 - 1;

const clampedMs = (delayMs: number): number => Math.min(Math.max(0, delayMs), DELAY_MS_MAX);

export const systemTimers: Timers = {
  nowMs: () => Number(process.hrtime.bigint()) / 1e6,
  nowUnixMs: () => Date.now(),
  wakeAfter(delayMs, wake, options) {
    const timer = setTimeout(wake, clampedMs(delayMs));
    if (options?.holdsProcess === false) timer.unref();
    return { cancel: () => clearTimeout(timer) };
  },
  every(periodMs, wake) {
    const timer = new TickTimer(() => {
      timer.arm(periodMs);
      wake();
    });
    timer.arm(periodMs);
    return timer;
  },
  immediately: (run) => void setImmediate(run),
  sleep: (delayMs, signal) => wait(clampedMs(delayMs), undefined, { signal }).catch(() => undefined),
};

/** The injection token of the port, and its key in options whose published types must not name it. */
export const TIMERS = Symbol('TIMERS');

/** Spread the result into options to pass `timers` under the key `TIMERS`. */
export const onTimers = (timers: Timers): object => ({ [TIMERS]: timers });

/** What `onTimers` has put into the options; else the system's timers. */
export const timersIn = (options: object): Timers =>
  (options as { readonly [TIMERS]?: Timers })[TIMERS] ?? systemTimers;

/** `sleep` for timers other than the system's. */
export function sleepOn(timers: Pick<Timers, 'wakeAfter'>, delayMs: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal?.aborted === true) return resolve();
    const end = (): void => {
      timer.cancel();
      signal?.removeEventListener('abort', end);
      resolve();
    };
    const timer = timers.wakeAfter(delayMs, end);
    signal?.addEventListener('abort', end);
  });
}
