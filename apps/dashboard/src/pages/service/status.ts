/** How a service is shown: its shape and label, and whether it is one of Muster's own. Pure. */
import type { Problem } from '@muster/contracts';
import {
  asSentence,
  concerns,
  isOwnService,
  rewordStored,
  type ShownService,
  type State,
  stateOf,
} from '@muster/explain';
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

/** The figures in such a mark are those of the moment at which it was set. */
export const hasOldFigures = ({ failing }: Pick<Member, 'failing'>): boolean =>
  failing?.cause === 'errors' || failing?.cause === 'slow';

/** Says why a service is in its state. Its open problem has current figures, so old ones are not shown beside it. */
export function leadOf(
  service: ShownService | undefined,
  members: readonly Member[],
  [problem]: readonly Problem[],
): string {
  if (service === undefined) return 'No member of the cluster has this service name.';
  const isOld = members.some(
    (member) => hasOldFigures(member) && service.reason.includes(member.failing?.detail ?? ''),
  );
  if (isOld && problem !== undefined) return `${problem.title}.`;
  const reason = `${isOld ? 'When it began to fail: ' : ''}${rewordStored(service.reason)}`;
  // A reason may begin with a node id, which keeps its case.
  return /^(?:its?|all|both) /.test(reason) ? asSentence(reason) : reason.replace(/\.?$/, '.');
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
