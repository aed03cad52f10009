/**
 * Decides from a receiver's reply when the receiver may get the next message. The pause doubles with each failed
 * attempt, up to a limit. A refusal causes longer pauses than a temporary failure does.
 */

export type Reply = {
  /**
   * True if the attempt failed in a way that leaves open whether the receiver got the message, such as a lost answer.
   */
  readonly mayHaveArrived?: boolean;
} & (Answer | NoAnswer);

interface Answer {
  readonly status: number;
  /** The pause that the receiver asked for in its `Retry-After` header, or null if it sent no such header. */
  readonly retryAfterMs: number | null;
  /** A short explanation of the status, such as the receiver's own error code. It is empty if there is none. */
  readonly word: string;
  /** Describes the failure if the message was delivered to only some of its recipients. */
  readonly partialFault?: string;
  /** The recipients that the server refused temporarily. Only these recipients are tried again. */
  readonly deferred?: readonly string[];
}

interface NoAnswer {
  readonly status: null;
  readonly why: string;
  /** True if a receiver that does not use HTTP, such as a mail server, has reported a permanent error. */
  readonly isRefusal?: boolean;
}

export interface Backoff {
  /** The number of consecutive attempts that have failed. */
  readonly failures: number;
  /**
   * The monotonic time at which the first of the consecutive failed attempts began. It is absent if none has failed.
   */
  readonly sinceMs?: number;
  /** The earliest monotonic time at which the next attempt may begin. */
  readonly notBeforeMs: number;
  /** Says why the last attempt failed, wholly or in part. It is empty if the last attempt succeeded. */
  readonly fault: string;
}

export const NO_BACKOFF: Backoff = { failures: 0, notBeforeMs: -Infinity, fault: '' };

/**
 * The pause after a successful delivery. It is needed because Slack and Google Chat accept about one message a second.
 */
const PAUSE_AFTER_DELIVERY_MS = 1000;
const PAUSE_AFTER_TRANSIENT_FAILURE = { fromMs: 1000, toMs: 30_000 };
/**
 * A refused message is retried slowly, because a refusal rarely goes away by itself. The message is still retried,
 * because a receiver may also refuse messages while it is being deployed.
 */
const PAUSE_AFTER_REFUSAL = { fromMs: 10_000, toMs: 600_000 };
const RETRY_AFTER_MS_MAX = 3_600_000;
/** A receiver counts as unreachable after failing for this long, which is longer than a usual restart or rate limit. */
const KEEPS_FAILING_MS = 30_000;
const HTTP_GONE = 410;

export const isDelivered = ({ status }: Reply): boolean => status !== null && status >= 200 && status < 300;

/** True if the receiver will have been failing for at least `KEEPS_FAILING_MS` by the time of the next attempt. */
export const keepsFailing = ({ sinceMs, notBeforeMs }: Backoff): boolean =>
  sinceMs !== undefined && notBeforeMs - sinceMs >= KEEPS_FAILING_MS;

/**
 * Returns a receiver's back-off after an attempt that began at `startedMs`, and ended at `nowMs` with the given reply.
 */
export function backoffAfter(before: Backoff, reply: Reply, nowMs: number, startedMs = nowMs): Backoff {
  if (reply.status !== null && isDelivered(reply))
    return { failures: 0, notBeforeMs: nowMs + PAUSE_AFTER_DELIVERY_MS, fault: reply.partialFault ?? '' };
  const { failures, sinceMs = startedMs } = before;
  const notBeforeMs = nowMs + computePauseMs(reply, failures);
  return { failures: failures + 1, sinceMs, notBeforeMs, fault: describeFailure(reply) };
}

function computePauseMs(reply: Reply, earlierFailures: number): number {
  if (reply.status === HTTP_GONE) return Infinity;
  const { fromMs, toMs } = isTransient(reply) ? PAUSE_AFTER_TRANSIENT_FAILURE : PAUSE_AFTER_REFUSAL;
  const requestedMs = reply.status === null ? 0 : Math.min(reply.retryAfterMs ?? 0, RETRY_AFTER_MS_MAX);
  return Math.max(requestedMs, Math.min(toMs, fromMs * 2 ** earlierFailures));
}

function isTransient(reply: Reply): boolean {
  if (reply.status === null) return reply.isRefusal !== true;
  return reply.status === 408 || reply.status === 429 || reply.status >= 500;
}

function describeFailure(reply: Reply): string {
  if (reply.status === null) return reply.why;
  const { status, word } = reply;
  const answered = word === '' ? `it answered ${status}` : `it answered ${status} (${word})`;
  if (status >= 300 && status < 400) return `${answered}, and redirects are not followed: set the final address`;
  return status === HTTP_GONE ? `${answered}, so it gets nothing more until a trial succeeds` : answered;
}
