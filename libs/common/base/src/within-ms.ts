/** Waiting for a promise up to a time limit. The work is not cancelled; a failure after the limit is ignored. */
import { systemTimers } from './timers.js';

/** The result, or undefined after the limit. With `holdsProcess: false` the timer does not keep the process alive. */
export function withinMs<T>(
  work: Promise<T>,
  limitMs: number,
  { holdsProcess = true, timers = systemTimers } = {},
): Promise<T | undefined> {
  return new Promise((resolve, reject) => {
    const timer = timers.wakeAfter(limitMs, () => resolve(undefined), { holdsProcess });
    void work.then(resolve, reject).then(() => timer.cancel());
  });
}

/** The result, or a rejection with `lateError()` after the limit. */
export function withinMsOrThrow<T>(
  work: Promise<T>,
  limitMs: number,
  lateError: () => Error,
  timers = systemTimers,
): Promise<T> {
  return new Promise((resolve, reject) => {
    const timer = timers.wakeAfter(limitMs, () => reject(lateError()));
    void work.then(resolve, reject).then(() => timer.cancel());
  });
}
