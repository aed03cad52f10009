/** What `muster doctor` says about access: of the cluster, and of single services from their metrics. Pure. */
import type { AccessReport, ClusterStatus } from '@muster/contracts';
import { isOwnMember } from '@muster/membership';
import { labelOf, samplesOf } from '../cluster-client/metric-samples.js';
import type { Finding, SelfReport } from './finding.js';
import { someOf } from './layout.js';

const CLOSE = 'a server gets tokens with MUSTER_ACCESS_OPEN=false: docs/operating/security.md#close-a-running-cluster';

/**
 * Access without tokens is no failure, because somebody has chosen it. `report` is null if no coordinator has given one.
 * `knownIds` are the tokens that a server on this machine would accept; null for any other cluster.
 */
export function ofAccess(
  { isExposed, membership }: Pick<ClusterStatus, 'isExposed' | 'membership'>,
  report: AccessReport | null,
  knownIds: readonly string[] | null,
): Finding[] {
  const topic = 'access';
  const isOpen = isExposed === true || report?.mode === 'open';
  if (!isOpen && report?.mode !== 'local')
    return [
      { topic, state: 'ok', text: 'other machines cannot perform operator actions without credentials', remedy: null },
    ];
  const mode: Finding = isOpen
    ? {
        topic,
        state: 'ok',
        text: 'open by access.open: anyone who reaches the ports can read, and change members',
        remedy: 'keep others away, or set tokens: docs/operating/security.md',
      }
    : {
        topic,
        state: 'unknown',
        text: 'this machine needs no token, so a proxy or tunnel on it lets its clients read, and change members',
        remedy: CLOSE,
      };
  // Nobody is about to close a cluster on loopback for which no tokens were made.
  if (report === null || (!isOpen && knownIds === null)) return [mode];
  const members = report.members.filter(
    ({ nodeId, service }) => !isOwnMember({ service, tags: membership[nodeId]?.tags ?? {} }),
  );
  const lacking = members.filter(({ tokenId }) => tokenId === null || knownIds?.includes(tokenId) === false);
  if (members.length === 0) return [mode];
  if (lacking.length === 0) return [mode, { topic, state: 'ok', text: 'all your members send a token', remedy: CLOSE }];
  const byService = Map.groupBy(lacking, ({ service }) => service);
  return [
    mode,
    ...[...byService].map(([service, found]): Finding => ({
      topic,
      state: 'unknown',
      text: `${service} still lacks a valid token, on ${someOf(found.map(({ nodeId }) => nodeId).toSorted())}`,
      remedy: knownIds === null ? 'give it one in MUSTER_TOKEN' : 'give it MUSTER_TOKEN: `muster token show agent`',
    })),
  ];
}

export const ofOpenDoors = (reports: readonly SelfReport[]): Finding[] => [
  ...ofRefusedMetrics(reports),
  ...ofGatewayTokens(reports),
  ...ofRegistrations(reports),
];

function ofRefusedMetrics(reports: readonly SelfReport[]): Finding[] {
  const refusing = reports.filter(({ isMetricsRefused }) => isMetricsRefused).map(({ member }) => member.nodeId);
  if (refusing.length === 0) return [];
  const text = `not checked: release, disk, topics and access of ${someOf(refusing)} (GET /metrics is refused)`;
  return [{ topic: 'metrics', state: 'unknown', text, remedy: 'give a token with the role viewer or operator' }];
}

const ofGatewayTokens = (reports: readonly SelfReport[]): Finding[] =>
  ['viewer', 'writer'].flatMap((role): Finding[] => {
    const gateways = reporting(reports, 'gateway_token_lacks_role', 1, `role="${role}"`);
    if (gateways.length === 0) return [];
    const text = `the token of ${someOf(gateways)} lacks the role ${role}, so allowed callers of /api/logs are refused`;
    return [
      {
        topic: 'access',
        state: 'wrong',
        text,
        remedy: `give it ${role} in access.rolesFile: docs/operating/security.md`,
      },
    ];
  });

/** Many clients of Consul's API say nothing when they are refused. */
const ofRegistrations = (reports: readonly SelfReport[]): Finding[] =>
  reports.flatMap(({ member: { nodeId }, metrics }) =>
    samplesOf(metrics, 'gateway_registration_refused').map((sample) => ({
      topic: 'registration',
      state: 'wrong',
      text: `${nodeId} has refused ${labelOf(sample, 'of') || 'a program'} within the last hour: ${labelOf(sample, 'code')}`,
      remedy: `its log has the reason, after "a registration was refused"`,
    })),
  );

const reporting = (reports: readonly SelfReport[], metric: string, value: number, label = ''): string[] =>
  reports
    .filter(({ metrics }) =>
      samplesOf(metrics, metric).some((one) => one.value === value && one.labels.includes(label)),
    )
    .map(({ member }) => member.nodeId);
