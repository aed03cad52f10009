/** What an action will do to the traffic, worked out by the rule that gateways route by. Pure. */
import type { Brake, OperatorAction } from '@muster/contracts';
import { formatCount, formatNames } from '@muster/explain';
import { environmentIn, isInRotation, takersOf } from '@muster/membership';
import type { Member } from '../../live/brief-message.js';

export interface Reach {
  readonly text: string;
  /** The service loses its last good member, or its traffic moves to another environment. */
  readonly isDrastic: boolean;
}

const NAMES_MAX = 6;
const namesOf = (members: readonly Member[]): string =>
  formatNames(
    members.map(({ nodeId }) => nodeId),
    NAMES_MAX,
  );

/** One entry for each service of the picked members, drastic ones first. */
export function reachOf(
  action: OperatorAction,
  pickedIds: ReadonlySet<string>,
  members: readonly Member[],
  brakes: readonly Brake[],
): Reach[] {
  if (action === 'forget' || action === 'uncordon') return [];
  return [...Map.groupBy(members, ({ service }) => service)]
    .flatMap(([service, own]) => {
      const picked = own.find(({ nodeId }) => pickedIds.has(nodeId));
      if (picked === undefined) return [];
      if (action === 'adopt') return ofAdoption(picked, own);
      const after = own.map((member) => (pickedIds.has(member.nodeId) ? changed(member, action) : member));
      return ofRemoval(service, pickedIds, takersOf(own, brakes), takersOf(after, brakes));
    })
    .toSorted((a, b) => Number(b.isDrastic) - Number(a.isDrastic));
}

const changed = (member: Member, action: OperatorAction): Member =>
  action === 'evict'
    ? { ...member, status: 'DOWN' }
    : { ...member, marks: [...member.marks, action === 'drain' ? 'draining' : 'cordoned'] };

function ofRemoval(service: string, pickedIds: ReadonlySet<string>, before: Member[], after: Member[]): Reach {
  const isPicked = ({ nodeId }: Member): boolean => pickedIds.has(nodeId);
  if (!before.some(isPicked)) return { text: `The traffic of ${service} does not change.`, isDrastic: false };
  if (after.length === 0) return { text: `No member of ${service} will be left to take its work.`, isDrastic: true };
  if (after.some(isPicked))
    return {
      text: `No other member of ${service} can take over, so its requests will still go to ${namesOf(after)}.`,
      isDrastic: true,
    };
  if (!after.some(isInRotation))
    return {
      text: `No member of ${service} will be in rotation. Its requests will go to ${namesOf(after)} as a last resort.`,
      isDrastic: true,
    };
  return {
    text: `The work of ${service} will go to ${formatCount(after.length, 'member')} instead of ${before.length}: ${namesOf(after)}.`,
    isDrastic: false,
  };
}

/** A member that names no environment belongs to any, so it keeps its requests. */
function ofAdoption({ service, tags, excluded }: Member, own: readonly Member[]): Reach {
  const [from, to] = [excluded?.environment ?? 'no named environment', environmentIn(tags)];
  const running = own.filter(({ status }) => status !== 'DOWN' && status !== 'LEFT');
  const belongs = (member: Member): boolean => (environmentIn(member.tags) ?? to) === to;
  const cutOff = running.filter((member) => !belongs(member) && member.excluded?.cause !== 'environment');
  const admitted = running
    .filter(belongs)
    .map((member) => (member.excluded?.cause === 'environment' ? { ...member, excluded: undefined } : member));
  const takers = takersOf(admitted);
  const sentences = [
    `${service} moves from ${from} to ${to}.`,
    takers.length === 0 ? 'No member will take its work.' : `All its work will go to ${namesOf(takers)}.`,
    cutOff.length === 0 ? 'No member is cut off.' : `${namesOf(cutOff)} will get no more requests or leases.`,
  ];
  return { text: sentences.join(' '), isDrastic: true };
}
