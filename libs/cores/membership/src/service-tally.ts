/** Follows the state of every service from change to change. The cost of a change does not grow with the service. */
import type { ServiceChange, ServiceState } from '@muster/contracts';
import { roleOf, type Roles, rolesOf, type ServiceMember } from './service-role.js';
import { countRoles, serviceStateOf, serviceStatusOf } from './service-status.js';
import { standingKeyOf } from './service-takers.js';

/** The state version from which the states in events follow from who takes requests. All replicas must make the same events. */
const BY_TAKERS_FROM = 7;

interface Service {
  readonly members: Map<string, ServiceMember>;
  /** Members that are alike for the state of the service. The state depends on which kinds exist, not on their sizes. */
  readonly kinds: Map<string, { readonly example: ServiceMember; count: number }>;
  /** Members that are DOWN and not replaced. */
  readonly lost: Set<string>;
  healthyCount: number;
}

export class ServiceTally {
  private readonly services = new Map<string, Service>();

  constructor(members: Iterable<ServiceMember> = []) {
    for (const member of members) this.count(member, 1);
  }

  /**
   * Replaces a member's record; undefined stands for a member that is not listed. Returns the services whose state that
   * changed. A service that loses its last record has no state, and is not among them.
   */
  replace(before: ServiceMember | undefined, after: ServiceMember | undefined, stateVersion: number): ServiceChange[] {
    const names = new Set([after?.service, before?.service].filter((name) => name !== undefined));
    const states = [...names].map((name) => ({ name, from: this.stateOf(name, stateVersion) }));
    if (before !== undefined) this.count(before, -1);
    if (after !== undefined) this.count(after, 1);
    return states.flatMap(({ name, from }) => {
      const members = this.services.get(name)?.members;
      if (members === undefined || this.stateOf(name, stateVersion) === from) return [];
      const { state: to, reason } = serviceStatusOf(name, rolesAt(stateVersion, [...members.values()]));
      return [{ name, from, to, reason }];
    });
  }

  /** Members of the service that are HEALTHY. Count. */
  healthyIn(name: string): number {
    return this.services.get(name)?.healthyCount ?? 0;
  }

  nodeIdsIn(name: string): string[] {
    return [...(this.services.get(name)?.members.keys() ?? [])];
  }

  /** Node ids of the members of the service that are DOWN and not replaced. Sorted, so that all replicas agree. */
  lostIn(name: string): string[] {
    return [...(this.services.get(name)?.lost ?? [])].sort();
  }

  private stateOf(name: string, stateVersion: number): ServiceState | null {
    const service = this.services.get(name);
    if (service === undefined) return null;
    const examples = Array.from(service.kinds.values(), ({ example }) => example);
    return serviceStateOf(countRoles(rolesAt(stateVersion, examples)));
  }

  private count(member: ServiceMember, by: 1 | -1): void {
    const { nodeId, service: name, status, isReplaced } = member;
    const service: Service = this.services.get(name) ?? {
      members: new Map(),
      kinds: new Map(),
      lost: new Set(),
      healthyCount: 0,
    };
    const key = kindOf(member);
    const kind = service.kinds.get(key) ?? { example: member, count: 0 };
    kind.count += by;
    if (kind.count === 0) service.kinds.delete(key);
    else service.kinds.set(key, kind);
    // An excluded member replaces nobody.
    if (status === 'HEALTHY' && member.excluded === undefined) service.healthyCount += by;
    if (by === 1) {
      service.members.set(nodeId, member);
      if (status === 'DOWN' && isReplaced !== true) service.lost.add(nodeId);
    } else {
      service.members.delete(nodeId);
      service.lost.delete(nodeId);
    }
    if (service.members.size === 0) this.services.delete(name);
    else this.services.set(name, service);
  }
}

const rolesAt = (stateVersion: number, members: readonly ServiceMember[]): Roles =>
  stateVersion >= BY_TAKERS_FROM ? rolesOf(members) : new Map(members.map((member) => [member, roleOf(member)]));

/** Members of one kind have the same role, whoever else is in the service. */
const kindOf = (member: ServiceMember): string => `${standingKeyOf(member)} ${roleOf(member)} ${member.status}`;
