/** Waiting for a promise up to a time limit. The work is not cancelled; a failure after the limit is ignored. */

/** The result, or undefined after the limit. With `holdsProcess: false` the timer does not keep the process alive. */
export function withinMs<T>(work: Promise<T>, limitMs: number, { holdsProcess = true } = {}): Promise<T | undefined> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => resolve(undefined), Math.max(0, limitMs));
    if (!holdsProcess) timer.unref();
    void work.then(resolve, reject).then(() => clearTimeout(timer));
  });
}

/** The result, or a rejection with `lateError()` after the limit. */
export function withinMsOrThrow<T>(work: Promise<T>, limitMs: number, lateError: () => Error): Promise<T> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(lateError()), Math.max(0, limitMs));
    void work.then(resolve, reject).then(() => clearTimeout(timer));
  });
}
