/**
 * NestJS replaces the error of a handler by "Internal server error" before the Kafka client sees it. This carries the
 * original past that. The `AsyncLocalStorage` is on only during a repeated attempt of such a handler: before Node 24 it
 * turns on async hooks, which slow every promise of the process.
 */
import { AsyncLocalStorage } from 'node:async_hooks';

export interface Attempt {
  error?: unknown;
}

const attempts = new AsyncLocalStorage<Attempt>();
let runningCount = 0;
let hasNestHandlers = false;

export async function during(attempt: Attempt, run: () => unknown): Promise<unknown> {
  if (!hasNestHandlers) return run();
  runningCount += 1;
  try {
    return await attempts.run(attempt, run);
  } finally {
    runningCount -= 1;
    if (runningCount === 0) attempts.disable();
  }
}

/** The attempt that the calling handler belongs to, if it is a repeated one. */
export function currentAttempt(): Attempt | undefined {
  hasNestHandlers = true;
  return attempts.getStore();
}
