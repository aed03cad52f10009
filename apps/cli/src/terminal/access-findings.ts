/** What `muster doctor` says about the access settings of single services, from their metrics. Pure. */
import { labelOf, samplesOf } from '../cluster-client/metric-samples.js';
import type { Finding, SelfReport } from './finding.js';
import { someOf } from './layout.js';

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
