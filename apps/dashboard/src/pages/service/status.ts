/** How a service is shown: its shape and label, and whether it is folded away. Pure. */
import type { Brake, Problem } from '@muster/contracts';
import {
  asSentence,
  concerns,
  formatServiceState,
  type ShownService,
  type State,
  stateOf,
  withProblems,
  withStop,
} from '@muster/explain';
import { isOwnMember, isStopped, servicesOf } from '@muster/membership';
import type { Member } from '../../live/brief-message.js';
import { withStateLabels } from '../member/state-labels.js';

/** Undefined stands for a service that is named somewhere, and has no member. */
export function serviceStatusOf(service: ShownService | undefined): readonly [shape: State, label: string] {
  if (service === undefined) return ['left', 'no members'];
  if (service.trouble === 'down' || service.trouble === 'failing') return ['down', service.trouble];
  if (isStopped(service)) return ['left', 'stopped'];
  if (service.trouble !== undefined)
    return [service.trouble === 'recovering' ? 'joining' : 'degraded', service.trouble];
  if (service.state === 'serving') return ['healthy', 'serving'];
  return service.state === 'down' ? ['down', 'down'] : ['degraded', formatServiceState(service.state)];
}

/** How many members take requests, and how many should. A member that is leaving may be the last to take them. */
export const takingOf = ({
  servingCount,
  takingCount = servingCount,
  expectedCount,
}: ShownService): [number, number] => [takingCount, Math.max(takingCount, expectedCount)];

/** The services of these members, with reasons that hold no figure that has aged. */
export function shownServicesOf(
  members: readonly Member[],
  problems: readonly Problem[] = [],
  brakes: readonly Brake[] = [],
): ShownService[] {
  return withProblems(servicesOf(members, brakes, { hasFigures: false }), problems, members);
}

/** Says why a service is in its state. Empty if it is well, or if an open problem follows that says so. */
export function leadOf(service: ShownService | undefined, problems: readonly Problem[]): string {
  if (service === undefined) return 'No member of the cluster has this service name.';
  const [reason, { state }] = [withStateLabels(service.reason), service];
  if (problems.length > 0 || state === 'serving') return '';
  // A reason may begin with a name, which keeps its case.
  const [firstWord = ''] = reason.split(/[\s,:]/, 1);
  return [service.name, ...service.faultyNodeIds].includes(firstWord) ? withStop(reason) : asSentence(reason);
}

/** Muster's own services that need no attention. None while the cluster has no other service to show. */
export function foldedOf(members: readonly Member[], problems: readonly Problem[] = []): string[] {
  const own = members.filter(isOwnMember);
  if (own.length === members.length) return [];
  const isWell = (member: Member): boolean => ['healthy', 'joining', 'leaving', 'left'].includes(stateOf(member));
  const isHere = (member: Member): boolean => stateOf(member) === 'healthy';
  return [...Map.groupBy(own, ({ service }) => service)]
    .flatMap(([name, all]) => (all.every(isWell) && all.some(isHere) ? name : []))
    .filter((name) => !problems.some((problem) => concerns(problem, name)))
    .toSorted();
}
