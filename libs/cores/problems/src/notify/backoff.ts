/** When a receiver is tried again, from its answers. */

export type Reply = {
  /** The attempt has failed, but the receiver may have taken the message before its answer was lost. */
  readonly mayHaveArrived?: boolean;
} & (Answer | NoAnswer);

interface Answer {
  readonly status: number;
  /** The header of that name. */
  readonly retryAfterMs: number | null;
  /** A short code that the receiver gave as its reason, a hint, or empty. */
  readonly word: string;
  /** It was delivered, but not to all recipients. */
  readonly partialFault?: string;
  /** The recipients that were refused only for the moment. The others are not tried again. */
  readonly deferred?: readonly string[];
}

interface NoAnswer {
  readonly status: null;
  readonly why: string;
  /** A permanent error of a protocol other than HTTP. */
  readonly isRefusal?: boolean;
}

export interface Backoff {
  /** Attempts that have failed in a row. */
  readonly failures: number;
  /** When the first of them began. Monotonic; absent without failures. */
  readonly sinceMs?: number;
  /** Monotonic. */
  readonly notBeforeMs: number;
  /** Why the last attempt failed, wholly or in part; empty if it did not. */
  readonly fault: string;
}

export const NO_BACKOFF: Backoff = { failures: 0, notBeforeMs: -Infinity, fault: '' };

/** Slack and Google Chat take about one message a second. */
const BETWEEN_MS = 1000;
const TRANSIENT = { fromMs: 1000, toMs: 30_000 };
/** A refusal rarely heals by itself, but a receiver that is being deployed gives one too. */
const REFUSED = { fromMs: 10_000, toMs: 600_000 };
const RETRY_AFTER_MS_MAX = 3_600_000;
/** Longer than a restart of a receiver, or a usual rate limit. */
const KEEPS_FAILING_MS = 30_000;

export const isDelivered = ({ status }: Reply): boolean => status !== null && status >= 200 && status < 300;

/** Whether the next attempt comes too long after the first one that failed. */
export const keepsFailing = ({ sinceMs, notBeforeMs }: Backoff): boolean =>
  sinceMs !== undefined && notBeforeMs - sinceMs >= KEEPS_FAILING_MS;

/** `startedMs`: when the attempt began. */
export function backoffAfter(before: Backoff, reply: Reply, nowMs: number, startedMs = nowMs): Backoff {
  const { failures, sinceMs = startedMs } = before;
  const { status } = reply;
  if (status !== null && isDelivered(reply))
    return { failures: 0, notBeforeMs: nowMs + BETWEEN_MS, fault: reply.partialFault ?? '' };
  const isTransient = status === null ? reply.isRefusal !== true : status === 408 || status === 429 || status >= 500;
  const { fromMs, toMs } = isTransient ? TRANSIENT : REFUSED;
  const requestedMs = status === null ? 0 : Math.min(reply.retryAfterMs ?? 0, RETRY_AFTER_MS_MAX);
  const pauseMs = status === 410 ? Infinity : Math.max(requestedMs, Math.min(toMs, fromMs * 2 ** failures));
  return { failures: failures + 1, sinceMs, notBeforeMs: nowMs + pauseMs, fault: faultOf(reply) };
}

function faultOf(reply: Reply): string {
  if (reply.status === null) return reply.why;
  const { status, word } = reply;
  const answered = `it answered ${status}${word === '' ? '' : ` (${word})`}`;
  if (status >= 300 && status < 400) return `${answered}, and redirects are not followed: set the final address`;
  return status === 410 ? `${answered}, so it gets nothing more until a trial succeeds` : answered;
}
