/** Says which limits of coordinators and gateways keep something unwatched. Pure. */
import type { ClusterProblems } from '@muster/contracts';
import { findLimit, formatLoss } from '@muster/explain';
import { LIMIT_KEY_PREFIX } from '@muster/problems';
import { labelOf, samplesOf } from '../cluster-client/metric-samples.js';
import type { Finding, SelfReport } from './finding.js';
import { someOf } from './layout.js';

const distinct = (names: readonly string[]): string[] => [...new Set(names.filter(Boolean))].toSorted();

/** The problems stand in for the metrics where this machine reaches only a gateway. */
export function ofLimits(reports: readonly SelfReport[], problems: ClusterProblems | null): Finding[] {
  const measured = reports.flatMap(({ member: { nodeId }, metrics }) =>
    ['coordinator_limit_reached', 'gateway_limit_reached']
      .flatMap((metric) => samplesOf(metrics, metric))
      .map((sample) => ({
        nodeId,
        name: labelOf(sample, 'limit') ?? '',
        service: labelOf(sample, 'member_service') ?? '',
      })),
  );
  const ofProblems = (problems?.problems ?? [])
    .filter(({ key }) => key.startsWith(LIMIT_KEY_PREFIX))
    .map(({ key }) => ({ nodeId: '', name: key.slice(LIMIT_KEY_PREFIX.length), service: '' }));
  const byLimit = Map.groupBy([...measured, ...ofProblems], ({ name }) => name);
  return Array.from(byLimit, ([name, refusals]): Finding => {
    const limit = findLimit(name);
    const nodeIds = distinct(refusals.map(({ nodeId }) => nodeId));
    const reached = `the limit '${name}' is reached on ${nodeIds.length === 0 ? 'the leader' : someOf(nodeIds)}`;
    const services = distinct(refusals.map(({ service }) => service));
    return {
      topic: 'limits',
      state: 'wrong',
      text: limit ? `${reached}: no room for more ${limit.counts}; ${formatLoss(limit, services)}` : reached,
      remedy: limit?.remedy ?? 'upgrade this command to see what that limit means',
    };
  });
}
