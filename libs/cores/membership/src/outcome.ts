/** The result of applying a log entry. */
import type { Change } from './change.js';
import type { Rejection } from './rejection.js';

export type SingleOutcome =
  /** `change` is the requested change; `also` lists its consequences, such as the release of an empty brake. */
  | { readonly kind: 'changed'; readonly change: Change; readonly also: readonly Change[] }
  /** Applied, with no change to publish. */
  | { readonly kind: 'noted' }
  | { readonly kind: 'rejected'; readonly rejection: Rejection };

/** A `many` has one outcome per command, in their order. */
export type Outcome = SingleOutcome | { readonly kind: 'many'; readonly outcomes: readonly SingleOutcome[] };

/** All changes of an entry, in their order. */
export function changesOf(outcome: Outcome): readonly Change[] {
  switch (outcome.kind) {
    case 'changed':
      return [outcome.change, ...outcome.also];
    case 'many':
      return outcome.outcomes.flatMap((single) => changesOf(single));
    case 'noted':
    case 'rejected':
      return [];
  }
}

/** Rejects a command whose leader was replaced before it was committed: what that leader knew may be old. Else null. */
export function rejectIfStale(seen: number, current: number): SingleOutcome | null {
  return seen < current ? { kind: 'rejected', rejection: { kind: 'stale-term', seen, current } } : null;
}

export const reject = (rejection: Rejection): SingleOutcome => ({ kind: 'rejected', rejection });
