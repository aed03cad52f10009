/**
 * NestJS replaces the error of a handler by "Internal server error" before the Kafka client sees it. This carries the
 * original past that. Only repeated attempts use it, because an `AsyncLocalStorage` costs time once it has been used.
 */
import { AsyncLocalStorage } from 'node:async_hooks';

export interface Attempt {
  error?: unknown;
}

const attempts = new AsyncLocalStorage<Attempt>();

export const during = <T>(attempt: Attempt, run: () => T): T => attempts.run(attempt, run);

/** The attempt that the calling handler belongs to, if it is a repeated one. */
export const currentAttempt = (): Attempt | undefined => attempts.getStore();
