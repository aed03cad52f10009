/**
 * Applies an operator action, a note or a finding of the leader to one member. Beats never make an action stale. An
 * action that would change nothing is rejected as `already`.
 */
import type { MemberMark } from '@muster/contracts';
import { reasonFields } from '@muster/wording';
import type { NoteCommand, OperatorCommand, ReviewCommand, VerifyCommand } from './command.js';
import { withMark, withoutFailing, withoutMarks } from './marks.js';
import { isGone, type Member } from './member.js';
import type { Rejection } from './rejection.js';
import type { At, Next } from './transition.js';

export function afterAction(
  member: Member | undefined,
  command: OperatorCommand | NoteCommand | ReviewCommand | VerifyCommand,
  at: At,
): Next {
  const { nodeId, kind } = command;
  if (member === undefined) return reject({ kind: 'unknown-member', nodeId });
  const { record } = member;
  if (kind !== 'note' && command.incarnation !== undefined && command.incarnation !== record.incarnation) {
    return reject({ kind: 'stale-incarnation', nodeId, seen: command.incarnation, current: record.incarnation });
  }
  const already = (is: string): ReturnType<typeof reject> => reject({ kind: 'already', nodeId, command: kind, is });
  const { isInMaintenance: _, ...outOfMaintenance } = member;
  const marked = (marks: MemberMark[], of: Member = member): Next => ({
    kind: 'next',
    member: { ...of, record: { ...record, marks, index: at.index, term: at.term } },
  });
  switch (kind) {
    // The exclusion that follows from `adopt`, `review` and `verify` is set in `exclusion-book.ts`.
    case 'note':
    case 'adopt':
      return marked(record.marks);
    case 'review':
      return command.index === record.index ? marked(record.marks) : already('changed');
    case 'verify':
      return command.foreignAddress?.address === member.foreignAddress?.address
        ? already('verified')
        : marked(record.marks);
    // Applies to dead members too: a cordon is meant to keep the next incarnation from serving.
    case 'cordon':
      // The operator takes the cordon over, so that the end of the maintenance does not lift it.
      if (member.isInMaintenance === true) return marked(record.marks, outOfMaintenance);
      return record.marks.includes('cordoned') ? already('cordoned') : marked(withMark(record.marks, 'cordoned'));
    case 'uncordon': {
      const marks = withoutMarks(record.marks, 'cordoned', 'draining');
      if (marks.length === record.marks.length) return already('neither cordoned nor draining');
      return marked(marks, outOfMaintenance);
    }
    case 'drain':
      if (isGone(record.status) || record.status === 'LEAVING')
        return reject({ kind: 'wrong-status', nodeId, command: kind, status: record.status });
      return record.marks.includes('draining') ? already('draining') : marked(withMark(record.marks, 'draining'));
    case 'evict':
      if (member.isEvicted) return already('evicted');
      return record.status === 'LEFT'
        ? already('gone by its own word')
        : { kind: 'next', member: evicted(member, command, at) };
    case 'forget':
      return isGone(record.status)
        ? { kind: 'forgotten' }
        : reject({ kind: 'wrong-status', nodeId, command: kind, status: record.status });
  }
}

/** DOWN permanently. A member that was DOWN already keeps that time, and can no longer refute the verdict. */
function evicted(member: Member, { reason, atUnixMs }: OperatorCommand, { index, term, wording }: At): Member {
  const { record } = member;
  const changedAtUnixMs = record.status === 'DOWN' ? record.changedAtUnixMs : atUnixMs;
  return {
    ...member,
    standing: null,
    isEvicted: true,
    record: {
      ...withoutFailing(record),
      status: 'DOWN',
      ...reasonFields(reason, wording),
      changedAtUnixMs,
      index,
      term,
    },
  };
}

function reject(rejection: Rejection): { readonly kind: 'rejected'; readonly rejection: Rejection } {
  return { kind: 'rejected', rejection };
}
