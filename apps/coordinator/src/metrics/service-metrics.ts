/** Prometheus metrics of services and of failing members, read at scrape time. */
import { type MemberRecord, SERVICE_STATES } from '@muster/contracts';
import { servicesOf } from '@muster/membership';
import { Gauge, type Registry } from 'prom-client';

export function observeServices(registry: Registry, records: () => readonly MemberRecord[]): void {
  const states = new Gauge({
    name: 'cluster_service_state',
    help: '1 for the state that a service is in (serving, impaired or down), 0 for the other two.',
    labelNames: ['member_service', 'state'],
    registers: [registry],
    collect: () => {
      states.reset();
      for (const service of servicesOf(records()))
        for (const state of SERVICE_STATES)
          states.set({ member_service: service.name, state }, service.state === state ? 1 : 0);
    },
  });
  const members = new Gauge({
    name: 'cluster_service_members',
    help: 'Members of a service that are meant to serve (expected), that do (serving), and that impair it (faulty).',
    labelNames: ['member_service', 'kind'],
    registers: [registry],
    collect: () => {
      members.reset();
      for (const { name, expectedCount, servingCount, faultyCount } of servicesOf(records())) {
        members.set({ member_service: name, kind: 'expected' }, expectedCount);
        members.set({ member_service: name, kind: 'serving' }, servingCount);
        members.set({ member_service: name, kind: 'faulty' }, faultyCount);
      }
    },
  });
  const failing = new Gauge({
    name: 'cluster_member_failing',
    help: '1 for each member that has the mark failing, with the cause.',
    labelNames: ['member', 'member_service', 'cause'],
    registers: [registry],
    collect: () => {
      failing.reset();
      for (const { nodeId, service, failing: mark } of records())
        if (mark !== undefined) failing.set({ member: nodeId, member_service: service, cause: mark.cause }, 1);
    },
  });
}
