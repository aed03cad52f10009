/**
 * Ties a reply that a transport cannot send to the message that it answers. The transport knows only the
 * value, and encodes it in the turn of the event loop in which the handler has given it.
 */
import { fieldsOf, safely } from '../hooks/guards.js';

type Fail = (error: unknown) => void;

/** Holds the replies of this turn of the event loop, the oldest first. */
let replies: (readonly [value: unknown, fail: Fail])[] = [];
let atEndOfTurn: (() => void)[] = [];

function endTurn(): void {
  const due = atEndOfTurn;
  [replies, atEndOfTurn] = [[], []];
  for (const run of due) safely(run);
}

/** Calls `run` once the transport has had its chance to encode the replies of this turn. */
export function afterReplies(run: () => void): void {
  if (atEndOfTurn.push(run) === 1) setImmediate(endTurn);
}

export function noteReply(value: unknown, fail: Fail): void {
  if (replies.push([value, fail]) === 1) afterReplies(() => undefined);
}

/** A gateway may reply with an event, of which only `data` is sent. */
export function failReply(value: unknown, error: unknown): void {
  const at = replies.findIndex(([reply]) => reply === value || (value !== undefined && fieldsOf(reply).data === value));
  if (at >= 0) replies.splice(at, 1)[0]?.[1](error);
}
