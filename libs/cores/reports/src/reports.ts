/**
 * This file is the entry point of the library. `Reports` takes the heartbeats and exit reports that reach this
 * coordinator, passes them to the parts that learn from them, and gives rules a view of the result. It does not judge
 * whether a member is alive. The caller supplies the monotonic time.
 */
import type { Beat, ExitReport, RunReport } from '@muster/contracts';
import { LimitLedger, withExit } from '@muster/explain';
import { type Command, isOwnMember, type SingleCommand } from '@muster/membership';
import { Baselines } from './baselines/baselines.js';
import { CrashSeries } from './processes/crash-series.js';
import { Deployments } from './releases/deployments.js';
import { isGoodRun } from './jobs/program.js';
import { Queues } from './ledger/flows/queues.js';
import { Coverage } from './partitions/coverage.js';
import type { Seats } from './partitions/seats.js';
import type { PodFacts } from './processes/pod.js';
import type { PodEnd, PodProcess } from './processes/pod-lookups.js';
import { PATTERN_FROM } from './policy/index.js';
import {
  buildReport,
  createReceived,
  lacksResults,
  type Received,
  updateFigures,
  updateRecentWork,
  updateState,
} from './processes/received.js';
import { readExitTags } from './releases/starts.js';
import { addPodToLastWords, inferLastWords, readEnding } from './processes/last-words.js';
import type { Process, ProcessStatus, Report, ReportsView } from './view.js';

export interface PodReport extends Process {
  readonly facts: PodFacts;
}

const JUDGE_PROGRAMS_EVERY_MS = 1000;
const OWN_NAME_SETTLES_MS = 60_000;

export class Reports {
  /** The coordinator enters the refusals of its other limits here too. */
  readonly limits = new LimitLedger();
  readonly baselines = new Baselines(this.limits.refuse);
  coverage = new Coverage(this.limits.refuse);
  private readonly receivedByNode = new Map<string, Received>();
  private readonly queues = new Queues();
  private readonly crashes = new CrashSeries();
  private readonly deploymentsByService = new Map<string, Deployments>();
  /** Maps each name that one of Muster's own services has to the time since which the service has had it. */
  private readonly ownSinceMsByName = new Map<string, number>();
  private programsJudgedAtUnixMs = -Infinity;

  /** `nowUnixMs` is needed only for a heartbeat of a service with scheduled jobs. */
  takeBeat(beat: Beat, nowMs: number, nowUnixMs?: number): void {
    if (this.hasOutdatedName(beat)) return;
    this.followOwnName(beat, nowMs);
    const known = this.receivedByNode.get(beat.nodeId);
    const isNewProcess = known === undefined || known.incarnation < beat.incarnation;
    const received = isNewProcess ? this.beginProcess(beat, known, nowMs) : known;
    const isOutdated = beat.incarnation < received.incarnation || beat.seq <= received.seq;
    if (isOutdated) return;

    // The figures of a blocked process are ignored, because such a process repeats old figures or sends none.
    const isBlocked = beat.mainLagMs > 0 || lacksResults(beat, received);
    // A program that is observed by its spans names its version only after its first span, so that heartbeat counts as
    // its first too.
    const isFirstBeat = received.seq === 0 || (!received.hasVersion && beat.tags['version'] !== undefined);
    const increments = this.baselines.take(beat, nowMs - received.firstAtMs, nowMs);
    const previousResults = isBlocked ? undefined : received.results;
    received.deployments.take(beat, { previousResults, isFirstBeat, increments }, nowMs);
    received.deployments.starts.takeBeat(received.start, beat, nowMs);
    if (!isBlocked && beat.results !== undefined) received.deployments.recentChanges.take(beat.results, nowMs);
    this.queues.take(beat, nowMs);
    updateState(received, beat, nowMs);
    if (nowUnixMs !== undefined) {
      this.baselines.takeJobs(beat, nowUnixMs);
      this.judgePrograms(nowUnixMs);
    }
    updateRecentWork(received, beat, nowMs);
    if (!isBlocked) updateFigures(received, beat, nowMs);
  }

  /** `nowUnixMs` is needed only for a process that may have been the run of a job. */
  takeExit(report: ExitReport, nowMs: number, nowUnixMs?: number): void {
    if (report.isAtStart && nowUnixMs !== undefined) {
      const { service, run } = report;
      const programs = this.baselines.touchPrograms(service, nowMs);
      if (run !== undefined && programs.isRun(report, this.listMainFiles(service)))
        return this.takeRun({ ...report, run, state: 'ended', ending: report }, nowMs, nowUnixMs);
      // The process may have reported as a run before it showed signs of a server.
      if (run !== undefined) programs.take({ ...report, run, state: 'withdrawn' }, nowMs, nowUnixMs);
      programs.noteCrashAtStart(report);
    }
    const lastWords = readEnding(report);
    const received = this.findReceived(report);
    if (received !== undefined) received.lastWords = lastWords;
    this.crashes.expire(nowMs);
    const isCounted = this.crashes.find(report)?.incarnation === report.incarnation;
    if (isCounted) return;
    const start = this.deploymentsByService.get(report.service)?.starts.takeExit(received?.start, report, nowMs);
    const targets = this.receivedByNode.get(report.nodeId)?.lastCalls?.map(({ to }) => to);
    this.crashes.add(report, { lastWords, start, targets }, nowMs);
    const isOwnCrashLoop = !report.via && (this.crashes.find(report)?.count ?? 0) >= PATTERN_FROM;
    if (isOwnCrashLoop) this.deploymentsByService.get(report.service)?.rejectRelease(readExitTags(report));
  }

  takeRun(report: RunReport, nowMs: number, nowUnixMs: number): void {
    this.baselines.touchPrograms(report.service, nowMs).take(report, nowMs, nowUnixMs);
    if (isGoodRun(report)) this.crashes.endCrashesOfJob(report.service, report.run.job);
  }

  /** Lets time pass for the programs that are meant to end. Every heartbeat does that, so that followers judge too. */
  judgePrograms(nowUnixMs: number): void {
    if (Math.abs(nowUnixMs - this.programsJudgedAtUnixMs) < JUDGE_PROGRAMS_EVERY_MS) return;
    this.programsJudgedAtUnixMs = nowUnixMs;
    for (const { programs } of this.baselines.services.values()) programs.judge(nowUnixMs);
  }

  /** Returns the results in the latest heartbeat of a process, or undefined if those results are stale. */
  resultsOf(member: Process, nowMs: number): Beat['results'] {
    const received = this.findReceived(member);
    return received !== undefined && nowMs <= received.freshUntilMs ? received.results : undefined;
  }

  findSeats(member: Process): Seats | undefined {
    return this.findReceived(member)?.seats;
  }

  /** Call it after an election, because only the leader follows the groups, and what it knew earlier may be outdated. */
  forgetCoverage(): void {
    this.coverage = new Coverage(this.limits.refuse);
  }

  takePod({ nodeId, incarnation, facts }: PodReport): void {
    const received = this.receivedByNode.get(nodeId);
    for (const pod of [received?.pod, received?.earlierPod, ...this.listFailedRunPods()]) {
      if (pod?.nodeId === nodeId && pod.incarnation === incarnation) pod.facts = facts;
    }
  }

  nodeIds(): string[] {
    return [...this.receivedByNode.keys()];
  }

  forget(nodeIds: readonly string[]): void {
    for (const nodeId of nodeIds) {
      const received = this.receivedByNode.get(nodeId);
      received?.deployments.starts.retire(received.start);
      this.receivedByNode.delete(nodeId);
    }
    this.baselines.forget(nodeIds);
    this.queues.forget(nodeIds);
    const inUse = new Set(Array.from(this.receivedByNode.values(), ({ deployments }) => deployments));
    for (const [service, deployments] of this.deploymentsByService) {
      if (!inUse.has(deployments)) this.deploymentsByService.delete(service);
    }
  }

  /** Lists the processes that ran in pods and have ended, so that `PodLookups` can ask Kubernetes why they ended. */
  podEnds(findMember: (nodeId: string) => ProcessStatus | undefined): PodEnd[] {
    const ends: PodEnd[] = this.listFailedRunPods().map((pod) => ({ of: pod, hasLeft: false }));
    for (const { pod, earlierPod, incarnation } of this.receivedByNode.values()) {
      if (earlierPod !== undefined) ends.push({ of: earlierPod, hasLeft: false, successor: incarnation });
      if (pod === undefined) continue;
      const member = findMember(pod.nodeId);
      if (member?.incarnation === incarnation && isGone(member)) {
        ends.push({ of: pod, hasLeft: member.status === 'LEFT' });
      }
    }
    return ends;
  }

  /** A view serves one moment: it builds the report of a member once, since every rule asks for it. */
  view(nowMs: number): ReportsView {
    const built = new Map<string, Process & { readonly report: Report | undefined }>();
    const { receivedByNode, deploymentsByService, crashes } = this;
    crashes.expire(nowMs);
    return {
      findReport: (member) => {
        const { nodeId, incarnation } = member;
        const known = built.get(nodeId);
        if (known?.incarnation === incarnation) return known.report;
        const received = this.findReceived(member);
        const report = received && buildReport(received, nowMs);
        built.set(nodeId, { nodeId, incarnation, report });
        return report;
      },
      findEarlierLastWords: (nodeId) => {
        const received = receivedByNode.get(nodeId);
        return addPodToLastWords(received?.earlierLastWords, received?.earlierPod?.facts);
      },
      findPodFacts: (member) => {
        const pod = findEndedPod(member, receivedByNode.get(member.nodeId));
        return pod?.facts && { ...pod.facts, agoMs: nowMs - pod.lastBeatAtMs };
      },
      measureAgeMs: (nodeId) => nowMs - (receivedByNode.get(nodeId)?.firstAtMs ?? -Infinity),
      findDeployments: (service) => deploymentsByService.get(service)?.buildView(nowMs),
      compareWork: (service, rollout, work) => deploymentsByService.get(service)?.compare(rollout, work) ?? 'unknown',
      findStarts: (service) => deploymentsByService.get(service)?.starts,
      findRecentChanges: (service) => deploymentsByService.get(service)?.recentChanges,
      findLatestStart: (node) => {
        const series = crashes.find(node);
        return series?.isAtStart ? series.start : receivedByNode.get(node.nodeId)?.start;
      },
      untaken: this.queues.untaken,
      unanswered: this.queues.unanswered,
      betweenLosses: this.queues.betweenLosses,
      coverage: this.coverage,
      baselines: this.baselines.services,
      nowMs,
      crashes: crashes.list(nowMs),
    };
  }

  /**
   * Adds the last words of a process, which say why it ended, to the reason in a membership command. That reason
   * later appears in events and in the history.
   */
  explained(command: Command): Command {
    if (command.kind === 'published') return command;
    if (command.kind !== 'many') return this.explainSingle(command);
    return { ...command, commands: command.commands.map((single) => this.explainSingle(single)) };
  }

  private explainSingle(command: SingleCommand): SingleCommand {
    if (command.kind !== 'down' && command.kind !== 'join') return command;
    const received = this.findReceived(command);
    if (received === undefined) return command;
    const isUnnoticedRestart = command.reason.kind === 'restarted-unannounced';
    const lastWords =
      command.kind === 'down'
        ? inferLastWords(received, command.failure === 'crashed')
        : isUnnoticedRestart && received.earlierLastWords;
    return lastWords ? { ...command, reason: withExit(command.reason, lastWords) } : command;
  }

  private listFailedRunPods(): PodProcess[] {
    const all = [...this.baselines.services.values()].flatMap(({ programs }) => programs.all);
    return all.flatMap(({ failedPod }) => failedPod ?? []);
  }

  private listMainFiles(service: string): (string | undefined)[] {
    const ofService = this.deploymentsByService.get(service);
    const members = [...this.receivedByNode.values()].filter(({ deployments }) => deployments === ofService);
    return members.map(({ start }) => start.tags['muster-program']);
  }

  private findReceived({ nodeId, incarnation }: Process): Received | undefined {
    const received = this.receivedByNode.get(nodeId);
    return received?.incarnation === incarnation ? received : undefined;
  }

  /** True for a heartbeat of one of Muster's own services that still bears a name which a team has just taken. */
  private hasOutdatedName(beat: Beat): boolean {
    const { service } = beat;
    return isOwnMember(beat) && this.deploymentsByService.has(service) && !this.ownSinceMsByName.has(service);
  }

  /**
   * When a team takes the name of one of Muster's own services, everything that was learned under that name is dropped,
   * because Muster's releases and work are no history of the team's service. Muster's service begins anew under its
   * other name. Baselines stay if Muster had the name only briefly: a restarted coordinator has restored the team's
   * baselines before it knows that the name is taken.
   */
  private followOwnName(beat: Beat, nowMs: number): void {
    const { nodeId, service } = beat;
    const ownSinceMs = this.ownSinceMsByName.get(service);
    if (isOwnMember(beat)) {
      if (ownSinceMs === undefined) this.ownSinceMsByName.set(service, nowMs);
      const received = this.receivedByNode.get(nodeId);
      const isRenamed = received !== undefined && received.deployments !== this.deploymentsByService.get(service);
      if (isRenamed) this.forget([nodeId]);
    } else if (ownSinceMs !== undefined) {
      this.ownSinceMsByName.delete(service);
      this.deploymentsByService.delete(service);
      if (nowMs - ownSinceMs >= OWN_NAME_SETTLES_MS) this.baselines.services.delete(service);
    }
  }

  private beginProcess(beat: Beat, earlier: Received | undefined, nowMs: number): Received {
    const deployments = this.deploymentsByService.get(beat.service) ?? new Deployments(this.limits.refuse);
    this.deploymentsByService.set(beat.service, deployments);
    earlier?.deployments.starts.retire(earlier.start);
    const start = deployments.starts.begin(beat, nowMs);
    const received = createReceived(beat, earlier, { deployments, start }, nowMs);
    this.receivedByNode.set(beat.nodeId, received);
    this.crashes.endStartupCrashes(beat, received.earlierLastWords !== undefined);
    return received;
  }
}

const isGone = ({ status }: ProcessStatus): boolean => status === 'DOWN' || status === 'LEFT';

function findEndedPod(member: ProcessStatus, received: Received | undefined): PodProcess | undefined {
  if (!isGone(member)) return received?.earlierPod;
  const pod = [received?.pod, received?.earlierPod].find((candidate) => candidate?.incarnation === member.incarnation);
  // The pod of a member that left gracefully is shown only after an eviction, because other leaves need no explanation.
  const needsExplanation = member.status === 'DOWN' || pod?.facts?.eviction !== undefined;
  return needsExplanation ? pod : undefined;
}
