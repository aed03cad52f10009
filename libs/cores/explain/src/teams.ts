/** Which team a service belongs to. */
import type { MemberRecord } from '@muster/contracts';

type Tagged = Pick<MemberRecord, 'service' | 'status' | 'incarnation' | 'tags'>;

/**
 * The tag `team` of each service, in lower case. The newest process that has the tag decides, so that a rollout can
 * change it. Members that have left come last, so that a rollback changes it back.
 */
export function teamsByService(members: readonly Tagged[]): Map<string, string> {
  const tagOf = ({ tags }: Tagged): string => tags['team']?.trim().toLowerCase() ?? '';
  const inOrder = members
    .filter((member) => tagOf(member) !== '')
    .sort((a, b) => Number(b.status === 'LEFT') - Number(a.status === 'LEFT') || a.incarnation - b.incarnation);
  return new Map(inOrder.map((member) => [member.service, tagOf(member)]));
}
