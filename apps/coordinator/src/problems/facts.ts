/** Gathers what this coordinator knows, in the form in which problems are found. */
import { coordinatorsOf } from '@muster/cluster-api';
import type { MessageBus } from '@muster/contracts';
import { countVoters, nameMembers, ownHindranceOf } from '@muster/membership';
import { type Finding, majorityLost, notCounted, raftStalled, type Tick } from '@muster/problems';
import type { Cluster } from '../agreement/cluster.js';
import type { GroupWatch } from '../consumer-groups/group-watch.js';
import type { Detection } from '../detection/detection.js';
import type { RaftControl } from '../leader/raft-control.js';
import type { Leases } from '../leases/leases.js';
import type { RestartWatch } from './restart-watch.js';
import type { ProblemSettings } from './settings.js';

export interface Sources {
  readonly cluster: Cluster;
  readonly raft: Pick<RaftControl, 'status'>;
  readonly groups: Pick<GroupWatch, 'kafkas' | 'view'>;
  readonly leases: Pick<Leases, 'jobs'>;
  readonly bus: Pick<MessageBus, 'status' | 'kind'>;
  readonly detection: Pick<Detection, 'backlog' | 'entryPointOutages' | 'sharedIds'>;
  readonly restarts: Pick<RestartWatch, 'restart'>;
  readonly settings: ProblemSettings;
}

export function factsOf(
  { cluster, raft, groups, leases, bus, detection, restarts, settings }: Sources,
  sinceUnixMs: number,
): Tick['facts'] {
  const { membership } = cluster;
  const { state, detail, sinceUnixMs: awaySinceUnixMs, wasUp = false } = bus.status();
  const members = Array.from(membership.all(), ({ record, failuresUnixMs }) =>
    record.status === 'JOINING' ? { ...record, failedAtUnixMs: failuresUnixMs.at(-1) } : record,
  );
  return {
    sinceUnixMs,
    members: nameMembers(members),
    brakes: membership.brakes(),
    groups: groups.kafkas.every(({ wasQueried }) => wasQueried) ? groups.view().groups : null,
    ...leases.jobs(),
    kafkas: groups.kafkas.flatMap(({ name, judge, silentSinceUnixMs }) =>
      silentSinceUnixMs === null ? [] : [{ name, detail: judge.problem, sinceUnixMs: silentSinceUnixMs }],
    ),
    bus: state === 'up' ? null : { detail, sinceUnixMs: awaySinceUnixMs, wasUp, isKafka: bus.kind === 'kafka' },
    backlog: detection.backlog(),
    entryPointOutages: detection.entryPointOutages(),
    sharedIds: detection.sharedIds(),
    restart: restarts.restart,
    minMembers: { coordinator: raft.status().peers.filter(({ voter }) => voter).length, ...settings.minMembers },
    coordinatorsMayFail: countVoters(raft.status()).mayFail,
    aliases: settings.aliases,
    graceMs: settings.graceMs,
  };
}

/** Null while this coordinator is in touch with a majority, and once it has been taken out of the group. */
export function withoutMajority({ raft }: Sources, startedUnixMs: number, nowUnixMs: number): Finding | null {
  const status = raft.status();
  const { hasQuorum, state, nodeId, contactAgeMs } = status;
  if (hasQuorum || state === 'removed') return null;
  const silent = coordinatorsOf(status).coordinators.filter((one) => one.state === 'silent');
  const sinceUnixMs = contactAgeMs === null ? startedUnixMs : Math.round(nowUnixMs - contactAgeMs);
  if (status.peers.some((peer) => peer.nodeId === nodeId && peer.silentMs)) return raftStalled(nodeId, sinceUnixMs);
  return majorityLost(
    nodeId,
    silent.map((one) => one.nodeId),
    sinceUnixMs,
  );
}

/** Null unless this coordinator is a voter that is in touch with the leader, and still does not count. */
export function whileNotCounted({ raft }: Sources, sinceUnixMs: number): Finding | null {
  const status = raft.status();
  const { voters, mayFail } = countVoters(status);
  const hindrance = ownHindranceOf(status);
  if (!status.hasQuorum || hindrance === null || !voters.includes(status.nodeId)) return null;
  return notCounted({ nodeId: status.nodeId, hindrance, mayFail }, sinceUnixMs);
}
