/**
 * The transport of one request: the client's own HTTP, or a library of the application. `Caller` picks instances and
 * retries for all transports.
 */
import type { RetryPolicy, Transfer } from '@muster/routing';
import type { Instance } from '../view/instance.js';

export interface Carrier<T> {
  /** Upper case. Determines whether the request may be sent twice. */
  readonly method: string;
  readonly policy?: RetryPolicy;
  /** Ends an answer that is dropped for its status. Without it, no answer is dropped. */
  readonly discard?: (answer: T) => void;
  /** True for a transport that can use an instance's rpcUrl. */
  readonly isMessage?: boolean;
  /** True once the body was partly consumed and cannot be resent. */
  readonly isBodyUsed: () => boolean;
  /** `onHead` is called when an answer begins. */
  readonly begin: (instance: Instance, onHead: (status?: number) => void) => Running<T>;
}

/** One attempt under way. */
export interface Running<T> {
  readonly result: Promise<AttemptResult<T>>;
  /** Read after the result. Resolves when an answer that is still arriving has ended; null if nothing more arrives. */
  readonly streamEnd: Promise<void> | null;
  /** The request had begun to go out: the instance may act on it. */
  readonly wasSent: boolean;
  /** When it did, by `performance.now()`. Absent: not yet, or the transport does not tell. */
  readonly sentAtMs?: number | undefined;
  /** Does nothing once there is a result. */
  callOff(doubt: Doubt): void;
  readonly progress: Transfer['progress'];
  /** Unlike `callOff`, it also ends an answer that has begun. */
  readonly cut: Transfer['cut'];
}

/** Why an attempt is cancelled. `isFault`: this client itself saw the instance fail. */
export interface Doubt {
  readonly isFault: boolean;
  readonly fault: string;
}

export type AttemptResult<T> = { readonly kind: 'answered'; readonly answer: T } | Failure;

export type Failure =
  /** The body that the caller gave broke off: no fault of the instance. */
  | { readonly kind: 'body-failed'; readonly error: Error }
  | { readonly kind: 'failed'; readonly wasSent: boolean; readonly fault: string }
  /** The attempt was cancelled. */
  | ({ readonly kind: 'called-off'; readonly wasSent: boolean } & Doubt);
