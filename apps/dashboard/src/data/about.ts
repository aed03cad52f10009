/** Which members a problem is about. Pure. */
import type { Problem } from '@muster/contracts';
import type { ListedMember } from '@muster/explain';

/** A problem names ten members at most, so its subject says which others it is about. */
export function isAbout({ key, kind, nodeIds, zone, service, affected }: Problem, member: ListedMember): boolean {
  if (nodeIds.includes(member.nodeId)) return true;
  const isAway = member.status === 'DOWN' || member.status === 'SUSPECT';
  const isHit = member.status === 'DOWN' || member.failing !== undefined;
  if (isHit && affected?.some((one) => one.key === `service/${member.service}` && one.effect !== '')) return true;
  if (key === 'cluster/silence' || zone !== undefined) return isAway && (zone ?? member.zone) === member.zone;
  if (service !== member.service) return false;
  return kind === 'failing' ? member.failing !== undefined : kind === 'down' || member.status === 'DOWN';
}
