/** Marks of a member: sorted, each at most once. Only these functions make lists of them. */
import type { MemberMark, MemberRecord } from '@muster/contracts';

export function withMark(marks: readonly MemberMark[], mark: MemberMark): MemberMark[] {
  return [...new Set([...marks, mark])].sort();
}

export function withoutMarks(marks: readonly MemberMark[], ...gone: readonly MemberMark[]): MemberMark[] {
  return marks.filter((mark) => !gone.includes(mark));
}

/**
 * The marks that survive a restart. A cordon applies to the node until an operator lifts it. Draining ends with the
 * process. Whether damping stays depends on the penalty.
 */
export function marksOfNextBoot(marks: readonly MemberMark[]): MemberMark[] {
  return withoutMarks(marks, 'draining');
}

/** The mark `failing` is about a process that runs, so it ends when the member is gone. */
export function withoutFailing(record: MemberRecord): MemberRecord {
  const { failing: _, ...rest } = record;
  return rest;
}
