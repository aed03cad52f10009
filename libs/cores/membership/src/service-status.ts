/**
 * Whether a service is serving, impaired or down, from the records of its members alone. API, metrics, events, command
 * line and page all use this answer.
 *
 * Members that leave, start, or were cordoned, drained or replaced do not impair a service. A service without a serving
 * member is down even after an orderly shutdown, because its callers get no answer either way.
 */
import type { Brake, ServiceState, ServiceStatus } from '@muster/contracts';
import { serviceReason, type ServiceReasonOptions, worstFirst } from './service-reason.js';
import { noRoles, type Role, type RoleCounts, type Roles, rolesOf, type ServiceMember } from './service-role.js';
import { takersOf } from './service-takers.js';

const NODE_IDS_MAX = 10;
const RANKS: Readonly<Record<ServiceState, number>> = { down: 0, impaired: 1, serving: 2 };

/** Every service that has a member: the worst first, then by name. */
export function servicesOf(
  members: Iterable<ServiceMember>,
  brakes: readonly Pick<Brake, 'nodeIds'>[] = [],
  options?: ServiceReasonOptions,
): ServiceStatus[] {
  return [...Map.groupBy(members, ({ service }) => service)]
    .map(([name, own]): ServiceStatus => {
      const takers = takersOf(own, brakes);
      return { ...serviceStatusOf(name, rolesOf(own, takers), options), takingCount: takers.length };
    })
    .sort(
      (a, b) =>
        RANKS[a.state] - RANKS[b.state] || Number(isStopped(a)) - Number(isStopped(b)) || (a.name < b.name ? -1 : 1),
    );
}

/** The result does not depend on the order of the members. */
export function serviceStatusOf(name: string, roles: Roles, options?: ServiceReasonOptions): ServiceStatus {
  const members = [...roles.keys()];
  const counts = countRoles(roles);
  const state = serviceStateOf(counts);
  const blamed = blamedRoles(state, counts);
  const faulty = [...roles]
    .filter(([, role]) => blamed.includes(role))
    .sort(worstFirst)
    .map(([member]) => member);
  const figures = { expectedCount: members.length - counts.excused, servingCount: servingIn(counts) };
  return {
    name,
    state,
    reason: serviceReason({ members, faulty, ...figures }, options),
    ...figures,
    faultyCount: faulty.length,
    faultyNodeIds: faulty.slice(0, NODE_IDS_MAX).map(({ nodeId }) => nodeId),
  };
}

export function countRoles(roles: Roles): RoleCounts {
  const counts = noRoles();
  for (const role of roles.values()) counts[role] += 1;
  return counts;
}

/** A low health score impairs a service only if no member is well, because routing prefers the well ones. */
export function serviceStateOf(counts: RoleCounts): ServiceState {
  if (servingIn(counts) === 0) return 'down';
  return counts.failed + counts.faulty > 0 || counts.well === 0 ? 'impaired' : 'serving';
}

/** Down by intent: all members have left, or were taken out of service and are no last resort. */
export const isStopped = ({ state, faultyCount }: ServiceStatus): boolean => state === 'down' && faultyCount === 0;

function blamedRoles(state: ServiceState, { failed, faulty }: RoleCounts): readonly Role[] {
  if (state === 'serving') return [];
  if (state === 'down') return ['failed', 'starting'];
  return failed + faulty > 0 ? ['failed', 'faulty'] : ['weak'];
}

const servingIn = ({ well, weak, faulty }: RoleCounts): number => well + weak + faulty;
