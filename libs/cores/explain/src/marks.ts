/** Marks beside a state: who keeps requests away from a member, and why. */
import type { MemberMark, Why } from '@muster/contracts';
import { formatReason, plain, reasonOf, withStop } from '@muster/wording';
import { isOrder } from './cause.js';

const MARK_LABELS: Readonly<Record<MemberMark, string>> = {
  draining: 'drained',
  cordoned: 'cordoned',
  damped: 'damped',
};

const EFFECTS: Readonly<Record<MemberMark, string>> = {
  draining: 'It finishes its work and gets no new requests while others can take them.',
  cordoned: 'It gets no requests while others can take them, also after a restart.',
  damped: 'Until it has been steady for some time, it gets requests only if no other member can take them.',
};

export type Marked = readonly Omit<NonNullable<Why['marked']>[number], 'atUnixMs'>[];

/** `It was drained by ada: new kernel. It finishes its work and gets no new requests while others can take them.` */
export function markSentence(mark: MemberMark, marked: Marked = []): string {
  return `${markCause(mark, marked)} ${EFFECTS[mark]}`;
}

/** The first half of `markSentence`: what was done, by whom, and why. */
function markCause(mark: MemberMark, marked: Marked = []): string {
  if (mark === 'damped') return 'It is flapping: it failed several times in a short while.';
  const given = marked.find((entry) => entry.mark === mark);
  const done = MARK_LABELS[mark];
  if (given === undefined) return `An operator ${done} it.`;
  const reason = reasonOf(given);
  const text = withStop(plain(formatReason(reason)));
  // The reason of an action already begins with the verb; any other reason is appended.
  if (isOrder(reason)) return `It was ${text}`;
  return text === '' ? `An operator ${done} it.` : `An operator ${done} it: ${text}`;
}
