/** Follows the state of every service from change to change. The cost of a change does not grow with the service. */
import type { ServiceChange, ServiceState } from '@muster/contracts';
import { noRoles, type RoleCounts, roleOf, type ServiceMember } from './service-role.js';
import { serviceStateOf, serviceStatusOf } from './service-status.js';

interface Service {
  readonly members: Map<string, ServiceMember>;
  readonly counts: RoleCounts;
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
  replace(before: ServiceMember | undefined, after: ServiceMember | undefined): ServiceChange[] {
    const names = new Set([after?.service, before?.service].filter((name) => name !== undefined));
    const states = [...names].map((name) => ({ name, from: this.stateOf(name) }));
    if (before !== undefined) this.count(before, -1);
    if (after !== undefined) this.count(after, 1);
    return states.flatMap(({ name, from }) => {
      const members = this.services.get(name)?.members;
      if (members === undefined || this.stateOf(name) === from) return [];
      const { state: to, reason } = serviceStatusOf(name, [...members.values()]);
      return [{ name, from, to, reason }];
    });
  }

  /** Members of the service that are HEALTHY. Count. */
  healthyIn(name: string): number {
    return this.services.get(name)?.healthyCount ?? 0;
  }

  /** Node ids of the members of the service that are DOWN and not replaced. Sorted, so that all replicas agree. */
  lostIn(name: string): string[] {
    return [...(this.services.get(name)?.lost ?? [])].sort();
  }

  private stateOf(name: string): ServiceState | null {
    const service = this.services.get(name);
    return service === undefined ? null : serviceStateOf(service.counts);
  }

  private count(member: ServiceMember, by: 1 | -1): void {
    const { nodeId, service: name, status, isReplaced } = member;
    const service = this.services.get(name) ?? {
      members: new Map(),
      counts: noRoles(),
      lost: new Set(),
      healthyCount: 0,
    };
    service.counts[roleOf(member)] += by;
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
