/** How long a proxied request may go on when the gateway stops. Pure. */
import type { IncomingHttpHeaders } from 'node:http';

/** `sized`: its length is announced. `endless`: it is a subscription. `open`: it may be an export or a subscription. */
export type AnswerKind = 'sized' | 'endless' | 'open';

export interface Progress {
  readonly startedMs: number;
  /** Its route's limit for the head of an answer. Milliseconds. */
  readonly limitMs: number;
  /** Null until the answer begins. */
  readonly answer: AnswerKind | null;
}

const SUBSCRIPTION = /^(text\/event-stream|multipart\/x-mixed-replace|application\/stream\+json)/i;
/** A request that runs out of time still gets its 504, whose timer is up to a second late. Milliseconds. */
const MARGIN_MS = 2000;

/** Events that answer a POST, such as generated text, come to an end. */
export function answerKindOf(method: string | undefined, headers: IncomingHttpHeaders): AnswerKind {
  if (headers['content-length'] !== undefined) return 'sized';
  return method === 'GET' && SUBSCRIPTION.test(headers['content-type'] ?? '') ? 'endless' : 'open';
}

/** Uploads and downloads have no limit of their own while they flow, so theirs counts from the stop. */
export function stopDeadlineOf({ startedMs, limitMs, answer }: Progress, stopMs: number): number {
  if (answer === 'endless') return stopMs;
  return (answer === 'open' ? Math.min(startedMs, stopMs) : stopMs) + limitMs + MARGIN_MS;
}
