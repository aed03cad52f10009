/** Details from the agreed state, beyond the member's record, that explain its status. */
import type { MemberMark, MemberRecord, Reason, Why } from '@muster/contracts';
import { reasonOf } from '@muster/wording';
import type { Membership } from './membership.js';

export type Account = Required<Pick<Why, 'damping' | 'brake' | 'marked' | 'admission' | 'forgetting'>>;

type Agreed = Pick<
  Membership,
  'member' | 'damping' | 'brakes' | 'rules' | 'forgetting' | 'forgottenIndex' | 'changesAfter'
>;

/** Longest text about brakes. Characters. */
const BRAKE_LENGTH_MAX = 1024;

/** The fields of a member's record that every explanation begins with. */
export function recordFactsOf(record: MemberRecord): Pick<Why, keyof Why & keyof MemberRecord> {
  const { nodeId, incarnation, status, reason, changedAtUnixMs, index, term, marks, failing, excluded } = record;
  const facts = {
    nodeId,
    incarnation,
    status,
    reason,
    reasonFacts: reasonOf(record),
    changedAtUnixMs,
    index,
    term,
    marks,
  };
  return { ...facts, ...(failing && { failing }), ...(excluded && { excluded }) };
}

export function accountOf(membership: Agreed, record: MemberRecord, nowUnixMs: number): Account {
  const { nodeId } = record;
  const { penalty, untilUnixMs } = membership.damping(nodeId, nowUnixMs);
  const { flapSuppress: suppressAt, flapReuse: reuseBelow } = membership.rules;
  return {
    damping: { penalty, suppressAt, reuseBelow, untilUnixMs },
    brake: brakeOf(membership, nodeId),
    marked: marksBrought(membership, record),
    admission: admissionOf(membership, record),
    forgetting: membership.forgetting(nodeId),
  };
}

/** Describes the brakes that protect the member; empty if none does. */
function brakeOf(membership: Agreed, nodeId: string): string {
  return membership
    .brakes()
    .filter(({ nodeIds }) => nodeIds.includes(nodeId))
    .map(({ zone, reason }) => `${zone === null ? 'the cluster' : `zone ${zone}`}: ${reason}`)
    .join('; ')
    .slice(0, BRAKE_LENGTH_MAX);
}

function admissionOf(membership: Agreed, { nodeId, status, changedAtUnixMs }: MemberRecord): Account['admission'] {
  const admission = status === 'JOINING' ? membership.member(nodeId)?.admission : undefined;
  return admission === undefined
    ? null
    : { beats: admission.beats, notBeforeUnixMs: changedAtUnixMs + admission.periodMs };
}

/** The changes that brought the marks, as far as they are still kept. */
function marksBrought(membership: Agreed, { nodeId, marks }: MemberRecord): NonNullable<Account['marked']> {
  if (marks.length === 0) return [];
  const brought = new Map<MemberMark, { reason: string; reasonFacts: Reason | undefined; atUnixMs: number }>();
  // If the history was trimmed, the origin of the marks in the member's oldest kept change is unknown.
  let before: readonly MemberMark[] | null = membership.forgottenIndex === 0 ? [] : null;
  for (const change of membership.changesAfter(membership.forgottenIndex, Number.MAX_SAFE_INTEGER)) {
    if ((change.kind !== 'updated' && change.kind !== 'transition') || change.member.nodeId !== nodeId) continue;
    const { atUnixMs, member } = change;
    const { reason, reasonFacts } = change.kind === 'updated' ? change : member;
    for (const mark of member.marks)
      if (before?.includes(mark) === false) brought.set(mark, { reason, reasonFacts, atUnixMs });
    before = member.marks;
  }
  return marks.flatMap((mark) => {
    const change = brought.get(mark);
    return change === undefined ? [] : [{ mark, ...change }];
  });
}
