/** Since when a member has been in the state that the page shows. Pure. */
import type { Why } from '@muster/contracts';
import { stateOf } from '@muster/explain';
import type { Member } from '../../live/brief-message.js';

/** A mark takes a member out of rotation without changing its status, so its record lacks that time. */
export const isHeldByMark = (member: Member): boolean =>
  stateOf(member) === 'out of rotation' && member.marks.length > 0;

/** Undefined while the times of its marks have not been read. */
export function sinceOf(member: Member, marked: Why['marked']): number | undefined {
  if (!isHeldByMark(member)) return member.changedAtUnixMs;
  const times = marked?.filter(({ mark }) => member.marks.includes(mark)).map(({ atUnixMs }) => atUnixMs) ?? [];
  return times.length === 0 ? undefined : Math.min(...times);
}
