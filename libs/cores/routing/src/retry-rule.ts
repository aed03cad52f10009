/** Whether a request that failed may go to another member. Pure. */

/** What became of one attempt that brought no answer. */
export interface FailedAttempt {
  /** The request had begun to go out on a connection: the member may have acted on it. */
  readonly wasSent: boolean;
  /** Bytes of the body were taken from the client and cannot be had again. */
  readonly isBodyUsed: boolean;
  /** Its time was up. The member may still work on it, and another would need as long. */
  readonly isTimeout?: boolean;
}

export type RetryVerdict =
  /** The request was never sent, so a retry is harmless. */
  | 'free'
  /** A retry is safe but adds load, so it is charged to the budget. */
  | 'budget'
  | 'never';

const IDEMPOTENT = new Set(['GET', 'HEAD', 'OPTIONS', 'PUT', 'DELETE', 'TRACE']);

/** What a route or a call says about retries. */
export interface RetryPolicy {
  /** False: a request that was sent is never sent again. Default true. */
  readonly retries?: boolean | undefined;
  /** Answers with these statuses are tried at another member. Default: none. */
  readonly retryOn?: readonly number[] | undefined;
  /** True: the request may be repeated whatever its method. Default false. */
  readonly idempotent?: boolean | undefined;
}

export function retryVerdict(method: string, attempt: FailedAttempt, policy: RetryPolicy = {}): RetryVerdict {
  if (attempt.isBodyUsed) return 'never';
  if (!attempt.wasSent) return 'free';
  if (policy.retries === false || attempt.isTimeout === true) return 'never';
  return policy.idempotent === true || IDEMPOTENT.has(method) ? 'budget' : 'never';
}
