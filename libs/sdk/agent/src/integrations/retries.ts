/** When the failed attempts of jobs that will be tried again count against their worker. */

/** They count only once the retries of so many jobs have failed, with no success between. */
const RETRIED_JOBS = 3;

const retried = new WeakMap<object, Set<unknown>>();

/** Takes a failed attempt before the last. The first has the number 1. */
export function keepsRetrying(worker: object, jobId: unknown, attempt: number): boolean {
  const ids = retried.get(worker) ?? new Set();
  if (attempt > 1 && ids.size < RETRIED_JOBS) retried.set(worker, ids.add(jobId));
  return ids.size === RETRIED_JOBS;
}

export const forgetRetries = (worker: object): void => void retried.delete(worker);
