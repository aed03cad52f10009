/** Marks beside a state: who keeps requests away from a member, and why. */
import type { MemberMark } from '@muster/contracts';
import { plain, withStop } from '@muster/wording';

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

type Marked = ReadonlyArray<{ readonly mark: MemberMark; readonly reason: string }>;

/** `It was drained by ada: new kernel. It finishes its work and gets no new requests while others can take them.` */
export function markSentence(mark: MemberMark, marked: Marked = []): string {
  return `${markCause(mark, marked)} ${EFFECTS[mark]}`;
}

/** The first half of `markSentence`: what was done, by whom, and why. */
function markCause(mark: MemberMark, marked: Marked = []): string {
  if (mark === 'damped') return 'It is flapping: it failed several times in a short while.';
  const reason = plain(marked.find((one) => one.mark === mark)?.reason ?? '');
  const done = MARK_LABELS[mark];
  // The reason of an action already begins with the verb; any other reason is appended.
  if (reason.startsWith(`${done} by `)) return `It was ${withStop(reason)}`;
  return reason === '' ? `An operator ${done} it.` : `An operator ${done} it: ${withStop(reason)}`;
}
