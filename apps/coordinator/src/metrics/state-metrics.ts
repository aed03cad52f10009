/** Prometheus metrics of the coordinator's state, read at scrape time. */
import { isLive, MEMBER_STATUSES } from '@muster/contracts';
import { Gauge, type Registry } from 'prom-client';
import type { Cluster } from '../agreement/cluster.js';
import { observeRaft, type RaftSource } from './raft-metrics.js';
import { observeServices } from './service-metrics.js';

export interface StateSources {
  readonly raft: RaftSource;
  readonly cluster: Cluster;
  /** Score and suspicion of a node, for people. */
  readonly pulse: (nodeId: string) => { readonly healthScore: number; readonly phiScore: number } | null;
  readonly doubtReason: () => string;
  readonly watchers: () => number;
  readonly lanes: () => number;
  /** Age of our own beat, by partition of the heartbeats topic. Milliseconds. */
  readonly canaryAgesMs: () => readonly number[];
  readonly isExposed: boolean;
}

export function observeState(registry: Registry, sources: StateSources): void {
  const { cluster } = sources;
  const read = reader(registry);
  observeRaft(registry, sources.raft);
  read(
    'coordinator_judging',
    '1 while this coordinator can give verdicts, 0 while it cannot trust its own observations.',
    () => (sources.doubtReason() === '' ? 1 : 0),
  );
  read(
    'coordinator_exposed',
    '1 if the coordinator listens beyond loopback and requires no token, so that anyone who reaches it can change members.',
    () => (sources.isExposed ? 1 : 0),
  );
  read('coordinator_watchers', 'Open event streams.', sources.watchers);
  read('coordinator_outbox_changes', 'Changes that are not on the bus yet.', () => cluster.membership.outboxLength);
  read(
    'coordinator_outbox_dropped_changes',
    'Changes that never reached the bus, because it was away for too long.',
    () => cluster.membership.outboxDropped,
  );
  read('coordinator_lanes_open', 'Members that have a direct lane to this coordinator.', sources.lanes);
  read(
    'cluster_damped_nodes',
    'Members that get no traffic for a while because they failed repeatedly.',
    () =>
      [...cluster.membership.all()].filter(({ record }) => isLive(record.status) && record.marks.includes('damped'))
        .length,
  );
  observeMembers(registry, sources);
  observeServices(registry, () => Array.from(cluster.membership.all(), ({ record }) => record));
  observeBrakes(registry, cluster);
  observeCanary(registry, sources.canaryAgesMs);
}

function observeMembers(registry: Registry, { cluster, pulse }: StateSources): void {
  const read = reader(registry);
  const all = () => [...cluster.membership.all()].map((member) => member.record);
  read(
    'cluster_healthy_nodes',
    'Members that are HEALTHY.',
    () => all().filter((record) => record.status === 'HEALTHY').length,
  );
  read('cluster_total_nodes', 'Members in the live set.', () => all().filter((record) => isLive(record.status)).length);
  const byStatus = new Gauge({
    name: 'cluster_members',
    help: 'Known members by status.',
    labelNames: ['status'],
    registers: [registry],
    collect: () => {
      for (const status of MEMBER_STATUSES) byStatus.set({ status }, 0);
      for (const { status } of all()) byStatus.inc({ status });
    },
  });
  const labelNames = ['member', 'member_service', 'zone'] as const;
  const score = new Gauge({
    name: 'cluster_member_health_score',
    help: 'Health score of a live member, 0 to 100.',
    labelNames,
    registers: [registry],
    collect: () => {
      score.reset();
      for (const { nodeId, service, zone, status } of all())
        if (isLive(status))
          score.set({ member: nodeId, member_service: service, zone }, pulse(nodeId)?.healthScore ?? 0);
    },
  });
  const phi = new Gauge({
    name: 'cluster_member_phi',
    help: 'Suspicion of a live member from silence, 0 to 300.',
    labelNames,
    registers: [registry],
    collect: () => {
      phi.reset();
      for (const { nodeId, service, zone, status } of all())
        if (isLive(status)) phi.set({ member: nodeId, member_service: service, zone }, pulse(nodeId)?.phiScore ?? 0);
    },
  });
}

function observeBrakes(registry: Registry, cluster: Cluster): void {
  const active = new Gauge({
    name: 'cluster_brake_active',
    help: '1 while a brake holds up verdicts by silence, by what it covers: `cluster`, or `zone:` and its name.',
    labelNames: ['scope'],
    registers: [registry],
    collect: () => {
      active.reset();
      active.set({ scope: 'cluster' }, 0);
      for (const { zone } of cluster.membership.brakes())
        active.set({ scope: zone === null ? 'cluster' : `zone:${zone}` }, 1);
    },
  });
}

function observeCanary(registry: Registry, agesMs: () => readonly number[]): void {
  const age = new Gauge({
    name: 'coordinator_canary_age_seconds',
    help: 'Time since our own beat came back through a partition of the heartbeats topic.',
    labelNames: ['partition'],
    registers: [registry],
    collect: () => agesMs().forEach((ageMs, partition) => age.set({ partition }, ageMs / 1000)),
  });
}

type Read = (name: string, help: string, value: () => number) => void;

/** For gauges that are one number. */
function reader(registry: Registry): Read {
  return (name, help, value) => {
    const gauge: Gauge = new Gauge({ name, help, registers: [registry], collect: () => gauge.set(value()) });
  };
}
