/** How a service is shown: its shape and label, and whether it is one of Muster's own. Pure. */
import type { Problem } from '@muster/contracts';
import { concerns, isOwnService, type ShownService, type State, stateOf } from '@muster/explain';
import { isStopped } from '@muster/membership';
import type { Member } from '../../live/brief-message.js';

export const isOwn = isOwnService;

/** Undefined stands for a service that is named somewhere, and has no member. */
export function serviceStatusOf(service: ShownService | undefined): readonly [shape: State, label: string] {
  if (service === undefined) return ['left', 'no members'];
  if (service.trouble === 'down') return ['down', 'down'];
  if (isStopped(service)) return ['left', 'stopped'];
  if (service.trouble !== undefined)
    return [service.trouble === 'recovering' ? 'joining' : 'degraded', service.trouble];
  if (service.state === 'serving') return ['healthy', 'serving'];
  return service.state === 'down' ? ['down', 'down'] : ['degraded', 'impaired'];
}

/** Muster's own services that need no attention. None while the cluster has no other service to show. */
export function foldedOf(members: readonly Member[], problems: readonly Problem[] = []): string[] {
  const own = members.filter(({ service }) => isOwn(service));
  if (own.length === members.length) return [];
  const isWell = (member: Member): boolean => ['healthy', 'joining', 'leaving', 'left'].includes(stateOf(member));
  const isHere = (member: Member): boolean => stateOf(member) === 'healthy';
  return [...Map.groupBy(own, ({ service }) => service)]
    .flatMap(([name, all]) => (all.every(isWell) && all.some(isHere) ? name : []))
    .filter((name) => !problems.some((problem) => concerns(problem, name)))
    .toSorted();
}
