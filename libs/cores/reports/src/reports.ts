/** What each member has reported to this coordinator, besides its health. The caller supplies the monotonic time. */
import type { Beat, CallReport, ExitReport, NearLimit, Peers, RouteReport } from '@muster/contracts';
import { withLastWords } from '@muster/explain';
import type { Command, SingleCommand } from '@muster/membership';
import { Baselines } from './baselines/baselines.js';
import { CallJumps } from './call-jumps.js';
import { Deployments } from './deployments.js';
import { Durations } from './durations.js';
import { formatEnding, lastWordsOf, lastWordsWithPod } from './text/endings.js';
import type { PodFacts } from './pod.js';
import type { PodEnd, PodProcess } from './pod-lookups.js';
import { CRASH_SERIES_GAP_MS, MARK_LASTS_MS, REPORT_FRESH_MS, WARNING_MS } from './policy.js';
import { newerOf, type RecentOf, unlessOld } from './recent-work.js';
import { type Start, tagsOfExit } from './starts.js';
import type { Tally } from './version-test.js';
import type { Crashes, Process, ProcessStatus, Report, ReportsView } from './view.js';

export interface PodReport extends Process {
  readonly facts: PodFacts;
}

interface Received {
  readonly incarnation: number;
  readonly firstAtMs: number;
  readonly earlierLastWords: string | undefined;
  readonly pod: PodProcess | undefined;
  /** The pod of the previous process, unless that process left gracefully. */
  readonly earlierPod: PodProcess | undefined;
  readonly deployments: Deployments;
  readonly start: Start;
  /** Totals, the oldest first. */
  readonly samples: (Tally & { readonly atMs: number })[];
  isLeaving: boolean;
  hasIgnoredStop: boolean;
  hasWork: boolean;
  seq: number;
  freshUntilMs: number;
  results: Beat['results'];
  /** The calls of the last heartbeat that had any. */
  lastCalls: readonly CallReport[] | undefined;
  peers: Peers | undefined;
  lastRoutes: { readonly routes: readonly RouteReport[]; readonly atMs: number } | undefined;
  nearLimits: Beat['nearLimits'];
  nearSinceMs: number;
  /** The limits that it was near within `WARNING_MS` before its latest heartbeat. */
  warning: { readonly limits: readonly NearLimit[]; readonly atMs: number } | undefined;
  durations: Durations | undefined;
  operations: RecentOf<'operations'>;
  usage: RecentOf<'usage'>;
  jumps: CallJumps | undefined;
  blockedAt: string | undefined;
  stallGrowth: Beat['stallGrowth'];
  memory: number;
  lastWords: string | undefined;
}

interface Series extends Omit<Crashes, 'firstAgoMs' | 'lastAgoMs'> {
  readonly incarnation: number;
  readonly firstAtMs: number;
  readonly lastAtMs: number;
  readonly start: Start | undefined;
}

const SERIES_MAX = 1000;
const SAMPLES = { everyMs: 1900, keptMs: 9000 };
const NONE: readonly never[] = [];

export class Reports {
  readonly baselines = new Baselines();
  private readonly received = new Map<string, Received>();
  /** By service and node, the oldest first. */
  private readonly series = new Map<string, Series>();
  private readonly deployments = new Map<string, Deployments>();

  takeBeat(beat: Beat, nowMs: number): void {
    let received = this.received.get(beat.nodeId);
    if (received === undefined || received.incarnation < beat.incarnation) {
      const deployments = this.deployments.get(beat.service) ?? new Deployments();
      this.deployments.set(beat.service, deployments);
      received?.deployments.starts.retire(received.start);
      const start = deployments.starts.begin(beat, nowMs);
      this.received.set(beat.nodeId, (received = firstReceived(beat, received, { deployments, start }, nowMs)));
      // The process has started, which ends a series of startup crashes. If the node ran before that series, the series
      // is kept to explain its absence.
      const series = this.series.get(keyOf(beat));
      if (series?.isAtStart === true && received.earlierLastWords === undefined) this.series.delete(keyOf(beat));
      else if (series?.isAtStart === true) this.series.set(keyOf(beat), { ...series, isAtStart: false, count: 1 });
    }
    if (beat.incarnation < received.incarnation || beat.seq <= received.seq) return;
    received.deployments.take(beat, beat.mainLagMs > 0 ? undefined : received.results, received.seq === 0, nowMs);
    received.deployments.starts.takeBeat(received.start, beat, nowMs);
    received.isLeaving = beat.state !== 'running';
    received.hasIgnoredStop ||= beat.hasIgnoredStop === true;
    received.seq = beat.seq;
    received.blockedAt = beat.blockedAt;
    received.stallGrowth = beat.stallGrowth;
    received.memory = beat.vitals.memory;
    if (received.pod !== undefined) {
      received.pod.lastBeatUnixMs = beat.sentUnixMs;
      received.pod.lastBeatAtMs = nowMs;
    }
    if (beat.nearLimits !== undefined) received.warning = { limits: beat.nearLimits, atMs: nowMs };
    else if (nowMs - (received.warning?.atMs ?? nowMs) > WARNING_MS) received.warning = undefined;
    this.baselines.take(beat, nowMs - received.firstAtMs, nowMs);
    received.operations = newerOf(received.operations, beat.results?.operations, nowMs);
    received.usage = newerOf(received.usage, beat.results?.usage, nowMs);
    // A blocked process repeats old figures, or sends none.
    if (beat.mainLagMs > 0) return;
    if (received.nearLimits === undefined) received.nearSinceMs = nowMs;
    received.nearLimits = beat.nearLimits;
    sample(received, beat, nowMs);
    received.results = beat.results;
    received.hasWork ||= Boolean(beat.results?.count || beat.results?.usage?.n || beat.results?.routes?.length);
    if (beat.results?.durations) (received.durations ??= new Durations()).take(beat.results.durations);
    if (beat.results?.calls)
      (received.jumps ??= new CallJumps(isNewLoad(beat, received, nowMs))).take(beat.results.calls, nowMs);
    received.peers = beat.results?.peers ?? received.peers;
    received.lastCalls = beat.results?.calls ?? received.lastCalls;
    if (beat.results?.routes?.length) received.lastRoutes = { routes: beat.results.routes, atMs: nowMs };
    else if (nowMs - (received.lastRoutes?.atMs ?? nowMs) > MARK_LASTS_MS) received.lastRoutes = undefined;
    received.freshUntilMs = nowMs + beat.intervalMs + REPORT_FRESH_MS;
  }

  takeExit(report: ExitReport, nowMs: number): void {
    const { nodeId, service, incarnation, isAtStart, version } = report;
    const lastWords = formatEnding(report);
    const received = this.received.get(nodeId);
    if (received?.incarnation === incarnation) received.lastWords = lastWords;
    const key = keyOf(report);
    this.expire(nowMs);
    const last = this.series.get(key);
    if (last?.incarnation === incarnation) return;
    const before = last?.isAtStart === isAtStart ? last : undefined;
    const known = received?.incarnation === incarnation ? received.start : undefined;
    const times = {
      firstAtMs: before?.firstAtMs ?? nowMs,
      lastAtMs: nowMs,
      gapMs: nowMs - (before?.lastAtMs ?? nowMs),
    };
    this.series.delete(key);
    this.series.set(key, {
      nodeId,
      service,
      incarnation,
      isAtStart,
      lastWords,
      version,
      tags: tagsOfExit(report),
      start: this.deployments.get(service)?.starts.takeExit(known, report, nowMs),
      isDeliberate: report.cause === 'exit' && (report.signal ?? report.via ?? report.stderr) === undefined,
      class: report.class,
      via: report.via,
      targets: received?.lastCalls?.map(({ to }) => to) ?? last?.targets ?? NONE,
      count: (before?.count ?? 0) + 1,
      ...times,
    });
  }

  /** The totals of its latest heartbeat, unless they are old. */
  resultsOf({ nodeId, incarnation }: Process, nowMs: number): Beat['results'] {
    const received = this.received.get(nodeId);
    return received?.incarnation === incarnation && nowMs <= received.freshUntilMs ? received.results : undefined;
  }

  takePod({ nodeId, incarnation, facts }: PodReport): void {
    const { pod, earlierPod } = this.received.get(nodeId) ?? {};
    for (const one of [pod, earlierPod]) if (one?.incarnation === incarnation) one.facts = facts;
  }

  nodeIds(): string[] {
    return [...this.received.keys()];
  }

  forget(nodeIds: readonly string[]): void {
    for (const nodeId of nodeIds) {
      const received = this.received.get(nodeId);
      received?.deployments.starts.retire(received.start);
      this.received.delete(nodeId);
    }
    this.baselines.forget(nodeIds);
    const used = new Set(Array.from(this.received.values(), ({ deployments }) => deployments));
    for (const [service, one] of this.deployments) if (!used.has(one)) this.deployments.delete(service);
  }

  /** The processes in pods that have ended, for `PodLookups`. */
  podEnds(memberOf: (nodeId: string) => ProcessStatus | undefined): PodEnd[] {
    const ends: PodEnd[] = [];
    for (const { pod, earlierPod, incarnation } of this.received.values()) {
      if (earlierPod !== undefined) ends.push({ of: earlierPod, hasLeft: false, successor: incarnation });
      const member = pod && memberOf(pod.nodeId);
      if (pod !== undefined && member?.incarnation === incarnation && isGone(member))
        ends.push({ of: pod, hasLeft: member.status === 'LEFT' });
    }
    return ends;
  }

  view(nowMs: number): ReportsView {
    this.expire(nowMs);
    return {
      of: ({ nodeId, incarnation }) => {
        const received = this.received.get(nodeId);
        return received?.incarnation === incarnation ? reportOf(received, nowMs) : undefined;
      },
      earlierLastWords: (nodeId) => {
        const received = this.received.get(nodeId);
        return lastWordsWithPod(received?.earlierLastWords, received?.earlierPod?.facts);
      },
      podOf: (member) => {
        const pod = endedPodOf(member, this.received.get(member.nodeId));
        return pod?.facts && { ...pod.facts, agoMs: nowMs - pod.lastBeatAtMs };
      },
      ageMs: (nodeId) => nowMs - (this.received.get(nodeId)?.firstAtMs ?? -Infinity),
      deploymentsOf: (service) => this.deployments.get(service)?.view(nowMs),
      startsOf: (service) => this.deployments.get(service)?.starts,
      startOf: (node) => {
        const series = this.series.get(keyOf(node));
        return series?.isAtStart ? series.start : this.received.get(node.nodeId)?.start;
      },
      baselines: this.baselines.services,
      nowMs,
      crashes: Array.from(this.series.values(), (one) => {
        const { firstAtMs, lastAtMs, start: _, ...series } = one;
        return {
          ...series,
          firstAgoMs: nowMs - firstAtMs,
          lastAgoMs: nowMs - lastAtMs,
        };
      }),
    };
  }

  /** Adds last words to the reasons of verdicts, which carry them into events and history. */
  explained(command: Command): Command {
    if (command.kind === 'published') return command;
    if (command.kind !== 'many') return this.explainedOne(command);
    return { ...command, commands: command.commands.map((one) => this.explainedOne(one)) };
  }

  private explainedOne(command: SingleCommand): SingleCommand {
    if (command.kind !== 'down' && command.kind !== 'join') return command;
    const received = this.received.get(command.nodeId);
    if (received?.incarnation !== command.incarnation) return command;
    const isUnnoticed = command.reason.startsWith('restarted without a word');
    const words =
      command.kind === 'down'
        ? lastWordsOf(received, command.failure === 'crashed')
        : isUnnoticed && received.earlierLastWords;
    return words ? { ...command, reason: withLastWords(command.reason, words) } : command;
  }

  private expire(nowMs: number): void {
    for (const [key, { lastAtMs }] of this.series) {
      if (this.series.size <= SERIES_MAX && nowMs - lastAtMs < CRASH_SERIES_GAP_MS) return;
      this.series.delete(key);
    }
  }
}

const keyOf = ({ service, nodeId }: Pick<Beat, 'service' | 'nodeId'>): string => `${service} ${nodeId}`;

const isGone = ({ status }: ProcessStatus): boolean => status === 'DOWN' || status === 'LEFT';

function endedPodOf(member: ProcessStatus, received: Received | undefined): PodProcess | undefined {
  if (!isGone(member)) return received?.earlierPod;
  const pod = [received?.pod, received?.earlierPod].find((one) => one?.incarnation === member.incarnation);
  // An orderly leave needs no explanation, unless an eviction has caused it.
  return member.status === 'DOWN' || pod?.facts?.eviction !== undefined ? pod : undefined;
}

/** A job that has just started. A new server only takes over the traffic of others. */
const isNewLoad = ({ httpUrl, seq, intervalMs }: Beat, { firstAtMs }: Received, nowMs: number): boolean =>
  httpUrl === null && seq * intervalMs < nowMs - firstAtMs + REPORT_FRESH_MS;

/** For a process that has ended. */
const hasFailed = ({ isLeaving, hasIgnoredStop, lastWords }: Received): boolean =>
  !isLeaving && (!hasIgnoredStop || lastWords !== undefined);

const firstReceived = (
  { nodeId, service, incarnation, tags, sentUnixMs }: Beat,
  earlier: Received | undefined,
  { deployments, start }: Pick<Received, 'deployments' | 'start'>,
  nowMs: number,
): Received => ({
  incarnation,
  firstAtMs: nowMs,
  earlierLastWords: earlier !== undefined && hasFailed(earlier) ? lastWordsOf(earlier, true) : undefined,
  pod:
    tags['namespace'] === undefined
      ? undefined
      : { nodeId, service, incarnation, tags, lastBeatUnixMs: sentUnixMs, lastBeatAtMs: nowMs },
  earlierPod: earlier !== undefined && hasFailed(earlier) ? earlier.pod : undefined,
  deployments,
  start,
  samples: [],
  isLeaving: false,
  hasIgnoredStop: false,
  hasWork: earlier?.hasWork === true,
  seq: 0,
  freshUntilMs: nowMs,
  results: undefined,
  lastCalls: earlier?.lastCalls,
  peers: earlier?.peers,
  lastRoutes: undefined,
  nearLimits: undefined,
  nearSinceMs: nowMs,
  warning: undefined,
  durations: undefined,
  operations: undefined,
  usage: undefined,
  jumps: undefined,
  blockedAt: undefined,
  stallGrowth: undefined,
  memory: 0,
  lastWords: undefined,
});

function sample({ samples, firstAtMs }: Received, { results }: Beat, nowMs: number): void {
  if (results === undefined) return;
  if (samples.length === 0 && firstAtMs < nowMs) samples.push({ count: 0, failed: 0, atMs: nowMs });
  if (nowMs - (samples.at(-1)?.atMs ?? -Infinity) >= SAMPLES.everyMs)
    samples.push({ count: results.count, failed: results.failed, atMs: nowMs });
  while (nowMs - (samples[1]?.atMs ?? nowMs) >= SAMPLES.keptMs) samples.shift();
}

function requestsOf({ results, samples }: Received, fromMs = -Infinity): Report['requests'] {
  const base = samples.find(({ atMs }) => atMs >= fromMs) ?? results;
  const count = Math.max(0, (results?.count ?? 0) - (base?.count ?? 0));
  const failed = Math.max(0, (results?.failed ?? 0) - (base?.failed ?? 0));
  return { count, failed: Math.min(count, failed), status: results?.status };
}

const reportOf = (received: Received, nowMs: number): Report => ({
  calls: received.results?.calls ?? NONE,
  routes: received.results?.routes ?? NONE,
  earlierRoutes: received.results?.routes?.length ? NONE : (received.lastRoutes?.routes ?? NONE),
  waiting: received.results?.waiting ?? NONE,
  unmatched: received.results?.unmatched ?? 0,
  failedChecks: received.results?.failedChecks ?? NONE,
  subscriptions: received.results?.subscriptions ?? '',
  peers: received.peers,
  durations: received.durations,
  operations: unlessOld(received.operations, nowMs),
  busiest: unlessOld(received.usage, nowMs)?.busiest,
  jumps: received.jumps,
  requests: requestsOf(received),
  requestsWithin: (ms) => requestsOf(received, nowMs - ms),
  hasWork: received.hasWork,
  nearLimits: received.nearLimits ?? NONE,
  nearForMs: nowMs - received.nearSinceMs,
  blockedAt: received.blockedAt,
  unobserved: received.start.environment?.unobserved,
  isEjected: received.results?.isEjected === true,
  isStale: nowMs > received.freshUntilMs || received.lastWords !== undefined,
});
