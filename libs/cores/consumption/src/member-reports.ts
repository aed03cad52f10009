/** Combines the agents' reports of their consumers with the brokers' view. */
import type { CheckResult, ConsumerGroup, ConsumptionState } from '@muster/contracts';
import { type ConsumerReport, isReportedAs, reportsIn } from './check.js';
import { groupInCheck } from './group-name.js';
import type { Recognise } from './outside/reading.js';
import { RANK, REASONS_MAX } from './states.js';

export interface ReportingMember {
  readonly nodeId: string;
  readonly status: string;
  readonly isReplaced?: boolean | undefined;
  readonly vitals: { readonly checks: readonly CheckResult[] } | null;
}

type Report = ConsumerReport & { readonly nodeId: string };

const STATES = new Map<string, readonly [ConsumptionState, string]>([
  ['idle', ['idle', '']],
  ['flowing', ['flowing', '']],
  ['working', ['flowing', '']],
  ['paused', ['paused', '']],
  ['waiting', ['paused', 'it waits for the brokers, or its handler asked to be called later']],
  ['joining', ['unknown', 'it is joining the group']],
]);

export class MemberReports {
  private readonly nodeIds = new Set<string>();
  private readonly byGroup: Map<string, Report[]>;

  /** `prefix`: what Muster's own bus puts before the names of groups, unseen by those who use it. */
  constructor(
    members: Iterable<ReportingMember>,
    private readonly prefix = '',
  ) {
    const reports: Report[] = [];
    for (const { nodeId, status, vitals } of members) {
      if (status === 'DOWN' || status === 'LEFT') continue;
      this.nodeIds.add(nodeId);
      for (const report of reportsIn(vitals?.checks ?? [])) reports.push({ ...report, nodeId });
    }
    reports.sort((a, b) => Number(a.nodeId > b.nodeId) - Number(a.nodeId < b.nodeId));
    this.byGroup = Map.groupBy(reports, ({ group }) => group);
  }

  /** By the member id that an agent reports, else by a client id that is a node id. Never by host: processes share one. */
  readonly recognise: Recognise = (group, { memberId, clientId }) => {
    const reports = this.of(group);
    const exact = reports.find((it) => it.memberId === memberId);
    if (exact !== undefined) return { nodeId: exact.nodeId, says: exact.state };
    if (!this.nodeIds.has(clientId)) return null;
    const own = reports.find(({ nodeId }) => nodeId === clientId);
    // With another member id it is an earlier consumer of that node, whose session has not ended yet.
    return (own?.memberId ?? null) === null ? { nodeId: clientId, says: own?.state ?? null } : null;
  };

  isStuck(nodeId: string, group: string): boolean {
    return this.of(group).some((it) => it.nodeId === nodeId && it.state === 'stuck');
  }

  /**
   * Adds what members say to the groups that brokers know, and the groups that only members know. Worst first, by the
   * states that they have after `complete`.
   */
  merged(outside: readonly ConsumerGroup[], complete = (groups: ConsumerGroup[]) => groups): ConsumerGroup[] {
    const namesakes = Map.groupBy(outside, ({ group }) => group);
    const used = new Set<Report>();
    const groups = outside.map((seen) => {
      // Agents do not say which Kafka they read.
      const isOnly = namesakes.get(seen.group)?.length === 1;
      const reports = this.of(seen.group).filter(({ nodeId }) => isOnly || seen.members.includes(nodeId));
      for (const report of reports) used.add(report);
      return withReports(seen, reports);
    });
    for (const [group, all] of this.byGroup) {
      const reports = all.filter((report) => !used.has(report));
      if (reports.length > 0) groups.push(withReports({ ...UNSEEN, group }, reports));
    }
    return complete(groups).toSorted(compareGroups);
  }

  private of(group: string): readonly Report[] {
    const bare = group.startsWith(this.prefix) ? group.slice(this.prefix.length) : group;
    return this.byGroup.get(groupInCheck(group)) ?? this.byGroup.get(groupInCheck(bare)) ?? [];
  }
}

/** Worst first. */
const compareGroups = (a: ConsumerGroup, b: ConsumerGroup): number =>
  RANK[a.state] - RANK[b.state] || (a.group < b.group ? -1 : 1);

/**
 * Adds the groups that only DOWN members have reported. Unless brokers are asked, nothing else knows of them. A coordinator's
 * own group is left out, because nobody is meant to take it over.
 */
export function withAbandonedGroups(
  members: Iterable<ReportingMember>,
  known: readonly ConsumerGroup[],
  prefix = '',
): ConsumerGroup[] {
  const reports = [...members]
    .filter(({ status, isReplaced }) => status === 'DOWN' && isReplaced !== true)
    .flatMap(({ nodeId, vitals }) => reportsIn(vitals?.checks ?? []).map(({ group }) => ({ group, nodeId })))
    .filter(({ group, nodeId }) => group !== `coordinator-${nodeId}`)
    .filter(({ group }) => !known.some((other) => isReportedAs(other.group, group, prefix)));
  const abandoned = Array.from(
    Map.groupBy(reports, ({ group }) => group),
    ([group, own]): ConsumerGroup => ({
      ...UNSEEN,
      group,
      state: 'unowned',
      detail: 'all its known consumers are down, so its records wait',
      members: own.map(({ nodeId }) => nodeId).toSorted(),
    }),
  );
  return [...known, ...abandoned].toSorted(compareGroups);
}

const UNSEEN: ConsumerGroup = {
  kafka: null,
  group: '',
  state: 'unknown',
  detail: '',
  lagRecords: null,
  lagSeconds: null,
  stuckPartitions: 0,
  members: [],
};

const reasonIn = ({ nodeId, reason, verdict }: Report) => ({
  nodeId,
  reason,
  ...(verdict && { reasonFacts: verdict }),
});

/** An agent knows why its consumer is stuck, so its report takes precedence there. Otherwise the brokers' view does. */
function withReports(seen: ConsumerGroup, reports: readonly Report[]): ConsumerGroup {
  const members = [...new Set([...seen.members, ...reports.map(({ nodeId }) => nodeId)])].toSorted();
  const stuck = reports.filter(({ state }) => state === 'stuck');
  if (stuck[0] !== undefined) {
    const stuckPartitions = Math.max(seen.stuckPartitions, stuck.length);
    const unreported = (seen.reasons ?? []).filter(({ nodeId }) => !stuck.some((it) => it.nodeId === nodeId));
    const reasons = [...stuck.map(reasonIn), ...unreported].slice(0, REASONS_MAX);
    const detail = `${stuck[0].nodeId}: ${stuck[0].reason}`;
    return { ...seen, members, state: 'stuck', detail, stuckPartitions, reasons };
  }
  const [worst] = reports
    .map(({ state }) => STATES.get(state) ?? (['unknown', ''] as const))
    .toSorted(([a], [b]) => RANK[a] - RANK[b]);
  if (seen.state !== 'unknown' || worst === undefined) return { ...seen, members };
  return { ...seen, members, state: worst[0], detail: worst[1] };
}
