/**
 * Judges the backlogs that the members of each group report. A long wait alone is no finding, because a consumer that
 * catches up has one too. The backlog must also keep growing, or have come to one partition while the consumer ran.
 */
import type { Backlog, Beat, ConsumerGroup, GroupBacklog } from '@muster/contracts';
import { formatPartition, formatSeconds } from '@muster/wording';
import { FLOOD_TIMES, GROWING_MS, LONG_WAIT_MS, RECORDS_MIN, SKEW_TIMES } from './backlog-policy.js';
import { isReportedAs } from './check.js';

/** A report is current for this long after the next heartbeat was due. */
const FRESH_MS = 10_000;
/** A backlog that has ended is remembered for this long, to compare those of other members with it. */
const KEPT_MS = 3_600_000;
/** Members whose backlogs are remembered, over all groups. The one that has been silent longest is dropped first. */
const MEMBERS_MAX = 2000;
/** Backlogs that are remembered for each member. */
const OF_MEMBER_MAX = 16;

interface Reported {
  readonly nodeId: string;
  readonly backlog: Backlog;
  /** The longest wait since the consumer fell behind. */
  readonly longestWaitMs: number;
  readonly atMs: number;
  currentUntilMs: number;
}

type ReportingBeat = Pick<Beat, 'nodeId' | 'incarnation' | 'seq' | 'intervalMs' | 'results'>;

/** `incarnation` and `seq` are those of its latest heartbeat, because an older one may still arrive on another lane. */
interface OfMember extends Pick<Beat, 'incarnation' | 'seq'> {
  readonly reports: readonly Reported[];
}

export class BacklogJudge {
  /** Called when a backlog that still lasts is dropped, because too many members report one. */
  onFull: () => void = () => undefined;
  private readonly byMember = new Map<string, OfMember>();

  /** `prefix`: what Muster's own bus puts before the names of groups. */
  constructor(private readonly prefix = '') {}

  take({ nodeId, incarnation, seq, intervalMs, results }: ReportingBeat, nowMs: number): void {
    const known = this.byMember.get(nodeId);
    if (known === undefined && results?.backlogs === undefined) return;
    if (known !== undefined && (incarnation - known.incarnation || seq - known.seq) <= 0) return;
    const earlier = (known?.reports ?? []).filter(({ atMs }) => nowMs - atMs < KEPT_MS);
    for (const reported of earlier) reported.currentUntilMs = -Infinity;
    const current = (results?.backlogs ?? []).map((backlog) => {
      const before = earlier.filter((it) => isOfSameTopic(it.backlog, backlog) && it.atMs >= nowMs - backlog.forMs);
      const longestWaitMs = Math.max(backlog.waitMs, ...before.map((it) => it.longestWaitMs));
      return { nodeId, backlog, longestWaitMs, atMs: nowMs, currentUntilMs: nowMs + intervalMs + FRESH_MS };
    });
    const ended = earlier.filter((it) => !current.some(({ backlog }) => isOfSameTopic(it.backlog, backlog)));
    const kept = [...current, ...ended].slice(0, OF_MEMBER_MAX);
    this.byMember.delete(nodeId);
    if (kept.length > 0) this.byMember.set(nodeId, { incarnation, seq, reports: kept });
    const [oldest] = this.byMember;
    if (oldest === undefined || this.byMember.size <= MEMBERS_MAX) return;
    const [oldestId, dropped] = oldest;
    this.byMember.delete(oldestId);
    if (dropped.reports.some(({ currentUntilMs }) => currentUntilMs > nowMs)) this.onFull();
  }

  /** Adds the worst backlog to each group that has one. The figures and the state of the brokers take precedence. */
  addTo(groups: readonly ConsumerGroup[], nowMs: number): ConsumerGroup[] {
    const remembered = [...this.byMember.values()].flatMap(({ reports }) => reports);
    const byGroup = Map.groupBy(remembered, ({ backlog }) => backlog.group);
    return groups.map((group) => {
      const reports = [...byGroup].flatMap(([name, all]) => (isReportedAs(group.group, name, this.prefix) ? all : []));
      const current = reports.filter((it) => nowMs <= it.currentUntilMs && group.members.includes(it.nodeId));
      const [worst] = current.map((it) => judge(it, reports)).sort(compareWorstFirst);
      return worst === undefined ? group : withBacklog(group, worst, current);
    });
  }
}

const isOfSameTopic = (a: Backlog, b: Backlog): boolean => a.group === b.group && a.topic === b.topic;

const compareWorstFirst = (a: GroupBacklog, b: GroupBacklog): number =>
  Number(b.isExcessive) - Number(a.isExcessive) || b.waitSeconds - a.waitSeconds;

function keepsGrowing({ growth }: Backlog): boolean {
  if (growth === undefined || growth.records < RECORDS_MIN) return false;
  const isFlood = growth.records + growth.handled >= FLOOD_TIMES * growth.handled;
  return growth.forMs >= (isFlood ? GROWING_MS.flood : GROWING_MS.steady);
}

/** Members that have caught up meanwhile count too, because one member is always the last to finish an even backlog. */
function isAloneBehind(own: Reported, reports: readonly Reported[]): boolean {
  const sinceMs = own.atMs - own.backlog.forMs;
  const others = reports.filter((it) => it !== own && it.backlog.topic === own.backlog.topic && it.atMs >= sinceMs);
  return others.every(({ longestWaitMs }) => SKEW_TIMES * longestWaitMs < own.longestWaitMs);
}

function judge(own: Reported, reports: readonly Reported[]): GroupBacklog {
  const { topic, partition, waitMs, records, isInherited, growth, skew } = own.backlog;
  const isHot = skew !== undefined && skew.records >= RECORDS_MIN && isAloneBehind(own, reports);
  const isLong = waitMs >= LONG_WAIT_MS && records >= RECORDS_MIN;
  return {
    nodeId: own.nodeId,
    topic,
    partition,
    waitSeconds: Math.floor(waitMs / 1000),
    isExcessive: isLong && (keepsGrowing(own.backlog) || (isHot && isInherited !== true)),
    ...(growth && { growth }),
    ...(isHot && { hot: skew }),
  };
}

function withBacklog(group: ConsumerGroup, backlog: GroupBacklog, current: readonly Reported[]): ConsumerGroup {
  const isHot = backlog.isExcessive && backlog.hot !== undefined;
  const wait = `records wait for at least ${formatSeconds(1000 * backlog.waitSeconds)}`;
  const detail = group.detail || `${formatPartition(backlog)}${isHot ? ' is hot' : ''}: ${wait}`;
  if (group.lagRecords !== null) return { ...group, backlog, ...(isHot && { detail }) };
  const lagRecords = current.reduce((total, it) => total + it.backlog.records, 0);
  const lagSeconds = Math.floor(current.reduce((most, it) => Math.max(most, it.backlog.waitMs), 0) / 1000);
  const measured = { ...group, backlog, lagRecords, lagSeconds };
  if (group.state !== 'flowing' && group.state !== 'idle') return measured;
  if (backlog.isExcessive) return { ...measured, state: 'falling-behind', detail };
  return { ...measured, state: backlog.growth === undefined ? 'catching-up' : 'flowing', detail };
}
