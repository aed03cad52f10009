/** Derives problems and remedies from the status reports of a cluster. Pure. */
import type { ClusterStatus, MemberStatusView } from '@muster/contracts';
import { briefly, formatDuration } from '@muster/explain';
import { isLoopback } from '@muster/net';
import { labelOf, samplesOf } from '../cluster-client/metric-samples.js';
import type { RaftView } from '../cluster-client/raft-client.js';
import type { ProcessRow } from '../local-cluster/state-file.js';
import { ofOpenDoors } from './access-findings.js';
import type { Finding, SelfReport } from './finding.js';
import { someOf, formatBytes } from './layout.js';
import { problems, votersOf } from './raft-table.js';
import { stateVersionsOf, upgradeAdvice } from './state-version.js';

/** Tolerated clock skew. Clocks are compared only to the second. Milliseconds. */
const CLOCK_MS_MAX = 3000;
const LAG_MAX = 10_000;
/** Well above the 64 MiB at which a leader hands over. */
const DISK_FREE_BYTES_MIN = 250_000_000;
/** As in the alert `MusterBusAway`. */
const CANARY_SECONDS_MAX = 10;

export function diagnose(
  status: ClusterStatus,
  raft: RaftView | null,
  reports: readonly SelfReport[],
  nowUnixMs: number,
): Finding[] {
  return [
    ...(raft === null && hasNoCoordinators(status)
      ? ok('coordinators', 'none are needed: gateways track the members')
      : ofCoordinators(raft, status)),
    ...ofReleases(reports),
    ...ofMembers(status, nowUnixMs),
    ...ofServices(reports),
    // A closed port indicates a wrong address only if the member is known to be running.
    ...ofPorts(reports.filter(({ member }) => status.hasQuorum && isKnownToRun(member))),
    ...ofClocks(reports),
    ...ofDisks(reports),
    ...ofMissingTopics(reports),
    ...ofTopics(reports),
    ...ofReplicas(reports),
    ...ofLag(reports),
    ...ofRefusedAgents(reports),
    ...ofOpenDoors(reports),
  ];
}

/** True for a cluster whose gateways track the membership in a shared backend instead. */
export const hasNoCoordinators = ({ hasQuorum, leaderId, membership }: ClusterStatus): boolean =>
  hasQuorum && leaderId === null && !Object.values(membership).some(({ service }) => service === 'coordinator');

const isKnownToRun = ({ status }: MemberStatusView): boolean => status === 'HEALTHY' || status === 'DEGRADED';

const ok = (topic: string, text: string): Finding[] => [{ topic, state: 'ok', text, remedy: null }];
const wrong = (topic: string, text: string, remedy: string | null): Finding => ({
  topic,
  state: 'wrong',
  text,
  remedy,
});
const unknown = (topic: string, text: string): Finding[] => [{ topic, state: 'unknown', text, remedy: null }];

/** The processes of a local cluster on which all others depend. */
export const diagnoseLocal = (processes: readonly ProcessRow[]): Finding[] =>
  processes
    .filter(({ role, state }) => ['bus', 'coordinator'].includes(role) && ['killed', 'exited'].includes(state))
    .map(({ name }) => wrong('processes', `${name} is not running`, `\`muster start ${name}\``));

function ofCoordinators(raft: RaftView | null, { hasQuorum }: ClusterStatus): Finding[] {
  if (raft === null && !hasQuorum)
    return [wrong('coordinators', 'no quorum: none of them answers', 'start them, or repair the network to them')];
  if (raft === null) return unknown('coordinators', 'none answers here: name one with --url http://HOST:8081');
  const found = problems(raft).map((text) => wrong('coordinators', text, '`muster raft status`'));
  const versions = stateVersionsOf(raft);
  const advice = upgradeAdvice(versions);
  const version =
    advice === null ? [] : [wrong('version', `of the agreed state is ${versions.stateVersion}; ${advice}`, null)];
  if (found.length > 0) return [...found, ...version];
  const { counting, mayFail } = votersOf(raft);
  const text = `${counting.length} agree, ${raft.leader?.nodeId ?? 'nobody'} leads; ${mayFail === 0 ? 'none' : mayFail} may fail`;
  return [...ok('coordinators', text), ...version];
}

function ofMembers({ membership, hasQuorum }: ClusterStatus, nowUnixMs: number): Finding[] {
  const members = Object.values(membership);
  const sick = members.filter(
    ({ status, marks, failing, isUnknown }) =>
      isUnknown ||
      !['HEALTHY', 'JOINING', 'LEFT'].includes(status) ||
      marks.length > 0 ||
      (failing !== undefined && status !== 'LEFT'),
  );
  const { HEALTHY = [], JOINING = [] } = Object.groupBy(members, ({ status }) => status);
  if (sick.length === 0)
    return ok('members', `${HEALTHY.length} HEALTHY${JOINING.length === 0 ? '' : `, ${JOINING.length} JOINING`}`);
  return sick.map((member) => {
    const phrases = [
      member.isUnknown ? 'unknown' : member.status,
      ...member.marks,
      ...(member.failing === undefined ? [] : ['failing']),
    ];
    const text = `${member.nodeId} is ${phrases.join(', ')}: ${briefly(member, nowUnixMs)}`;
    return wrong('members', text, hasQuorum ? `\`muster why ${member.nodeId}\`` : null);
  });
}

function ofServices(reports: readonly SelfReport[]): Finding[] {
  const answering = reports.filter(({ failing }) => failing !== null);
  const silent = reports
    .filter(({ member, failing }) => failing === null && isKnownToRun(member) && member.checked === undefined)
    .map(({ member }) => member.nodeId);
  const found = answering.flatMap(({ member, failing }) =>
    (failing ?? []).map((text) => wrong('services', `${member.nodeId} is not ready: ${text}`, null)),
  );
  const all = answering.length === 0 ? [] : ok('services', `${answering.length} are ready`);
  return [
    ...(found.length === 0 ? all : found),
    ...(silent.length === 0
      ? []
      : unknown('services', `not checked: ${someOf(silent)} (no answer at GET /health/ready, which is optional)`)),
  ];
}

function ofClocks(reports: readonly SelfReport[]): Finding[] {
  const known = reports.filter((one): one is SelfReport & { aheadMs: number } => one.aheadMs !== null);
  const off = known.filter(({ aheadMs }) => Math.abs(aheadMs) > CLOCK_MS_MAX);
  if (known.length === 0) return [];
  if (off.length === 0) return ok('clocks', 'match this machine to within a few seconds');
  return off.map(({ member, aheadMs }) =>
    wrong(
      'clocks',
      `${member.nodeId} is ${formatDuration(Math.abs(aheadMs))} ${aheadMs > 0 ? 'ahead of' : 'behind'} the clock here`,
      'synchronise both hosts with NTP',
    ),
  );
}

const samplesIn = (reports: readonly SelfReport[], name: string) =>
  reports.flatMap(({ member: { nodeId }, metrics }) =>
    samplesOf(metrics, name).map((sample) => ({ nodeId, ...sample })),
  );
const nodesOf = (all: readonly { readonly nodeId: string }[]): string =>
  someOf([...new Set(all.map(({ nodeId }) => nodeId))]);

function ofReleases(reports: readonly SelfReport[]): Finding[] {
  const releases = Map.groupBy(samplesIn(reports, 'muster_service_info'), (sample) => labelOf(sample, 'version'));
  if (releases.size <= 1)
    return [...releases.keys()].flatMap((release) => ok('release', `Muster's services run ${release}`));
  const each = [...releases].map(([release, nodes]) => `${release} on ${nodesOf(nodes)}`);
  return [wrong('release', each.join('; '), 'finish the upgrade: docs/operating/upgrades.md')];
}

const isLocal = (url: string): boolean => isLoopback(URL.parse(url)?.hostname ?? '');

/** This machine may be outside the members' network, so a refused port is a fault only if other ports are open. */
function ofPorts(reports: readonly SelfReport[]): Finding[] {
  const probes = reports.flatMap(({ member: { nodeId }, ports }) => ports.map((probe) => ({ nodeId, ...probe })));
  // Seen from the container of a coordinator, the loopback address of a member is another machine's.
  const isSpread = reports.some(
    ({ member }) => member.service === 'coordinator' && member.httpUrl !== null && !isLocal(member.httpUrl),
  );
  const {
    open = [],
    refused = [],
    unreached = [],
  } = Object.groupBy(probes, ({ result, url }) =>
    result === 'refused' && isSpread && isLocal(url) ? 'unreached' : result,
  );
  const failsCheck = (nodeId: string): boolean =>
    reports.some(({ member }) => member.nodeId === nodeId && member.vitals?.checks.some(({ ok: isOk }) => !isOk));
  if (probes.length === 0) return [];
  if (open.length === 0) return unknown('ports', 'none can be reached from here: run this where the members run');
  if (open.length === probes.length) return ok('ports', `all ${open.length} that members announce are open`);
  return [
    ...refused.map(({ nodeId, url }) =>
      wrong(
        'ports',
        `${nodeId} announces ${url}, which refuses connections`,
        failsCheck(nodeId)
          ? 'one of its checks fails too: start the server that should listen there'
          : 'make it announce the address that it listens on (httpUrl, or node.advertiseHost)',
      ),
    ),
    ...(unreached.length === 0
      ? []
      : unknown(
          'ports',
          `cannot reach ${someOf(unreached.map(({ url }) => url))} from here: check names and firewalls`,
        )),
  ];
}

function ofDisks(reports: readonly SelfReport[]): Finding[] {
  const disks = samplesIn(reports, 'raft_disk_free_bytes');
  const full = disks.filter(({ value }) => value < DISK_FREE_BYTES_MIN);
  if (disks.length === 0) return [];
  if (full.length === 0)
    return ok('disk', `coordinators have at least ${formatBytes(Math.min(...disks.map(({ value }) => value)))} free`);
  return full.map(({ nodeId, value }) =>
    wrong(
      'disk',
      `${nodeId} has only ${formatBytes(value)} free`,
      'free space in its node.dataDir: it stops when the disk is full',
    ),
  );
}

function ofMissingTopics(reports: readonly SelfReport[]): Finding[] {
  const missing = samplesIn(reports, 'messaging_topic_missing').filter(({ value }) => value > 0);
  return [...Map.groupBy(missing, (sample) => labelOf(sample, 'topic'))].map(([topic, samples]) =>
    wrong(
      'topics',
      `${topic} is missing, or hidden from ${nodesOf(samples)}`,
      'create it with the command in the log of that service, or check its ACLs: docs/operating/kafka.md#topics',
    ),
  );
}

/** Coordinators send a heartbeat of their own through every partition, and report when it last came back. */
function ofTopics(reports: readonly SelfReport[]): Finding[] {
  const canaries = samplesIn(reports, 'coordinator_canary_age_seconds');
  const late = canaries.filter(({ value }) => value > CANARY_SECONDS_MAX);
  const [all, silent] = [canaries, late].map(
    (some) => new Set(some.map(({ labels }) => /partition="\d+"/.exec(labels)?.[0])).size,
  );
  const refused = reports
    .filter(({ failing }) => failing?.some((text) => text.startsWith('bus:')))
    .map(({ member }) => member);
  const remedy = 'check that the bus runs; on Kafka, also its topics and ACLs';
  if (late.length > 0)
    return [wrong('topics', `${silent} of ${all} heartbeat partitions deliver nothing to ${nodesOf(late)}`, remedy)];
  if (refused.length > 0) return [wrong('topics', `cannot be used by ${nodesOf(refused)}`, remedy)];
  return all === 0
    ? []
    : ok('topics', `heartbeats pass through ${all === 1 ? 'their one partition' : `all ${all} partitions`}`);
}

function ofReplicas(reports: readonly SelfReport[]): Finding[] {
  const short = samplesIn(reports, 'messaging_topic_replicas_missing').filter(({ value }) => value > 0);
  const topics = [...new Set(short.map((sample) => labelOf(sample, 'topic') ?? ''))].toSorted();
  if (topics.length === 0) return [];
  const text = `too few replicas to lose a broker safely: ${someOf(topics)}`;
  return [wrong('topics', text, 'add replicas: docs/operating/kafka.md#replicas')];
}

function ofLag(reports: readonly SelfReport[]): Finding[] {
  const consumers = reports.filter((one): one is SelfReport & { lag: number } => one.lag !== null);
  const behind = consumers.filter(({ lag }) => lag > LAG_MAX);
  if (consumers.length === 0) return [];
  if (behind.length === 0) return ok('records', 'are stored without delay');
  return behind.map(({ member, lag }) =>
    wrong('records', `${member.nodeId} has ${lag} still to store`, 'start more consumers, or check the database'),
  );
}

const TOKEN_REMEDY =
  'give them a token with the role agent; gateways and consumers also need viewer, and gateways writer if posting is closed: docs/operating/security.md';

/** An agent that is refused and has no bus never becomes a member, so only its address is known. */
function ofRefusedAgents(reports: readonly SelfReport[]): Finding[] {
  const refused = ['coordinator', 'gateway'].flatMap((service) => samplesIn(reports, `${service}_agent_refused`));
  const addresses = [...new Set(refused.map((sample) => labelOf(sample, 'address') ?? ''))].toSorted();
  if (addresses.length === 0) return [];
  const text = `agents at ${someOf(addresses)} are refused: their token is wrong or missing`;
  return [wrong('access', text, TOKEN_REMEDY)];
}
