/**
 * This file follows the runs of one program that is meant to end, and decides whether it has failed. `Job` learns its
 * schedule from the same runs. Its times are wall times of this coordinator.
 */
import type { Exit, JobReport, JobStatus, RunReport } from '@muster/contracts';
import { releaseIn } from '@muster/membership';
import { type PodProcess, readBootUnixMs } from '../processes/pod-lookups.js';
import {
  JOB_KEPT_MS,
  PROGRAM_MISSED_MS,
  RELEASE_RUNS,
  RUN_CLOCK_SLACK_MS,
  RUN_FAILURE_KEPT_MS,
  RUN_RETRY,
  RUN_SILENT_MS,
} from '../policy/index.js';
import { addPodToLastWords, readEnding } from '../processes/last-words.js';
import { Job, type MissedJob, type StoredJob } from './job.js';
import { type FailedRuns, hasBegunSince, ProgramHosts, type StoredHost } from './program-hosts.js';

export interface FailedProgram extends FailedRuns {
  readonly name: string;
  /** True while a retry may still make up for the failure. */
  readonly awaitsRetry: boolean;
  /** The last runs on these further hosts have failed too. */
  readonly otherNodeIds: readonly string[];
  /** True if the program is known to run on other hosts, whose good runs mend nothing. */
  readonly isOfHost: boolean;
}

interface ProgramState {
  readonly name: string;
  /** True if a setting or its pod says that it is a job. Otherwise it may yet turn out to be a server. */
  isCertain: boolean;
  isScheduled: boolean;
  mainFile?: string | undefined;
  /** The latest good run began at this time. */
  wellFromUnixMs?: number | undefined;
  release?: string | undefined;
  /** Says for each of the latest runs whether it was the first of its release. */
  firstOfRelease: readonly boolean[];
}

export interface StoredProgram extends Readonly<ProgramState> {
  readonly job: StoredJob;
  /** This is the latest failure on any host. */
  readonly failed?: FailedRuns | undefined;
  /** Release 1.5 stores none. */
  readonly hosts?: readonly StoredHost[] | undefined;
}

interface Run {
  readonly report: RunReport;
  readonly startUnixMs: number;
  readonly seenAtUnixMs: number;
  readonly pod: PodProcess | undefined;
}

/** This many parallel runs are watched, and this many ended ones are told apart from their late reports. */
const RUNS_MAX = 32;

export const isCertainJob = ({ evidence }: RunReport['run']): boolean =>
  evidence === 'declared' || evidence === 'scheduled';

/** A run that was asked to stop has not finished its work, even if it exits with 0. */
export const isGoodRun = ({ ending }: RunReport): boolean => ending?.code === 0 && ending.signal === undefined;

function describePod({ nodeId, service, incarnation, tags, run }: RunReport, nowMs: number): PodProcess | undefined {
  if (tags?.['namespace'] === undefined) return undefined;
  const lastBeatUnixMs = readBootUnixMs(incarnation) + run.ageMs;
  return { nodeId, service, incarnation, tags, lastBeatUnixMs, lastBeatAtMs: nowMs };
}

export class Program {
  private readonly state: ProgramState;
  private readonly job: Job;
  private readonly hosts: ProgramHosts;
  private readonly running = new Map<number, Run>();
  private ended: number[] = [];
  /** True if the latest run has shown that the program moves between hosts. */
  private isMoving = false;
  private watched = { fromUnixMs: 0, untilUnixMs: 0 };
  /** This is the pod of the latest failed run. Kubernetes may know better why that run has ended. */
  failedPod: PodProcess | undefined;

  constructor({ job, failed, hosts, ...state }: StoredProgram) {
    this.state = state;
    this.hosts = new ProgramHosts(
      hosts ?? (failed ? [{ nodeId: failed.nodeId, runCount: 1, atUnixMs: failed.atUnixMs, failed }] : []),
    );
    // A run that ends while Muster restarts is never reported, so no break counts as watched, however short it is.
    this.job = new Job({ ...job, seenAtUnixMs: 0 });
  }

  static named(name: string): Program {
    const job = { name: `job ${name}`, seenAtUnixMs: 0, isMissed: false };
    return new Program({ name, isCertain: false, isScheduled: false, firstOfRelease: [], job });
  }

  get stored(): StoredProgram {
    const { state, job, hosts } = this;
    return { ...state, job: job.stored, failed: hosts.failures.at(-1), hosts: hosts.stored };
  }

  get status(): JobStatus {
    return { ...this.job.status, isRunning: this.running.size > 0 };
  }

  /** True if there is proof that it is meant to end. */
  get isKnown(): boolean {
    return this.state.isCertain || this.state.wellFromUnixMs !== undefined;
  }

  /** True if a good run has begun after that time, and no host has failed since without a good run of its own. */
  isWellSince(unixMs: number): boolean {
    const hasFailedSince = this.hosts.failures.some(({ atUnixMs }) => hasBegunSince(atUnixMs, unixMs));
    return !hasFailedSince && hasBegunSince(this.state.wellFromUnixMs, unixMs);
  }

  isForgotten(nowUnixMs: number): boolean {
    return this.running.size === 0 && nowUnixMs - (this.job.status.startedAtUnixMs ?? 0) > JOB_KEPT_MS;
  }

  /** Of several hosts, the one that has failed last is described, unless only that one still awaits a retry. */
  findFailure(nowUnixMs: number): FailedProgram | undefined {
    const { failures, size } = this.hosts;
    const recent = failures.filter(({ atUnixMs }) => nowUnixMs - atUnixMs <= RUN_FAILURE_KEPT_MS);
    const failed = recent.findLast((runs) => !this.awaitsRetry(runs, nowUnixMs)) ?? recent.at(-1);
    if (failed === undefined) return undefined;
    const pod = this.failedPod?.nodeId === failed.nodeId ? this.failedPod : undefined;
    return {
      ...failed,
      name: this.state.name,
      lastWords: addPodToLastWords(failed.lastWords, pod?.facts) ?? failed.lastWords,
      awaitsRetry: this.awaitsRetry(failed, nowUnixMs),
      otherNodeIds: recent.flatMap(({ nodeId }) => (nodeId === failed.nodeId ? [] : nodeId)),
      isOfHost: size > 1 && !this.isMoving,
    };
  }

  /** A program whose last run has failed has the worse problem already. */
  findMiss(nowUnixMs: number): MissedJob | undefined {
    const oldestStartUnixMs = Math.min(...Array.from(this.running.values(), ({ startUnixMs }) => startUnixMs));
    const missed = this.job.findHang(oldestStartUnixMs) ?? this.job.findMiss(nowUnixMs);
    return missed === undefined || this.job.status.ended?.isFailed ? undefined : { ...missed, isProgram: true };
  }

  take(report: RunReport, nowMs: number, nowUnixMs: number): void {
    const { incarnation, state, ending } = report;
    if (this.ended.includes(incarnation)) return;
    if (state === 'withdrawn') return this.close(incarnation);
    const startUnixMs = this.running.get(incarnation)?.startUnixMs ?? this.begin(report, nowUnixMs);
    const run = { report, startUnixMs, seenAtUnixMs: nowUnixMs, pod: describePod(report, nowMs) };
    if (ending !== undefined) this.end(run, isGoodRun(report) ? undefined : readEnding(ending), nowUnixMs);
    else if (this.running.has(incarnation) || this.running.size < RUNS_MAX) this.running.set(incarnation, run);
  }

  /** A new member with the same main file shows that the program is a server, which has crashed at its start before. */
  isServedBy(mainFile: string | undefined, startUnixMs: number): boolean {
    const { isCertain, mainFile: own } = this.state;
    const { ended } = this.job.status;
    const hasFailedBefore = ended?.isFailed === true && startUnixMs >= ended.atUnixMs - RUN_CLOCK_SLACK_MS;
    return !isCertain && own === mainFile && hasFailedBefore;
  }

  /** Call this about once a second. */
  judge(nowUnixMs: number): void {
    const { job } = this;
    this.endSilentRuns(nowUnixMs);
    const starts = Array.from(this.running.values(), ({ startUnixMs }) => startUnixMs);
    if (starts.length > 0) this.tellJob(Math.max(...starts), nowUnixMs);
    const isRemoved = (job.findMiss(nowUnixMs)?.sinceMs ?? 0) > PROGRAM_MISSED_MS;
    if (isRemoved || this.runsWithReleases) job.retire();
    else job.judge(nowUnixMs);
  }

  private awaitsRetry({ count, atUnixMs, nodeId }: FailedRuns, nowUnixMs: number): boolean {
    const isRetrying = [...this.running.values()].some(({ report, startUnixMs }) => {
      const isRelated = report.nodeId === nodeId || this.hosts.isMoving(report);
      return isRelated && hasBegunSince(startUnixMs, atUnixMs) && startUnixMs - atUnixMs < RUN_RETRY.beginsMs;
    });
    return count === 1 && nowUnixMs - atUnixMs < (isRetrying ? RUN_RETRY.endsMs : RUN_RETRY.beginsMs);
  }

  /** A migration runs once for each release, so it has no schedule, however regular the deployments are. */
  private get runsWithReleases(): boolean {
    const { isScheduled, firstOfRelease } = this.state;
    return !isScheduled && firstOfRelease.filter(Boolean).length >= RELEASE_RUNS.share * RELEASE_RUNS.count;
  }

  /** Returns the time at which the run has started. */
  private begin({ run, version, tags = {} }: RunReport, nowUnixMs: number): number {
    const { state } = this;
    const release = [version, releaseIn(tags)].join();
    state.firstOfRelease = [...state.firstOfRelease, release !== state.release].slice(-RELEASE_RUNS.count);
    state.release = release;
    state.mainFile = tags['muster-program'];
    state.isCertain ||= isCertainJob(run);
    state.isScheduled ||= run.evidence === 'scheduled';
    return nowUnixMs - run.ageMs;
  }

  /** `lastWords` is undefined for a good run. */
  private end(run: Run, lastWords: Exit | undefined, nowUnixMs: number): void {
    const { state, hosts } = this;
    const { report, startUnixMs, seenAtUnixMs: atUnixMs } = run;
    const isFailed = lastWords !== undefined;
    this.close(report.incarnation);
    this.tellJob(startUnixMs, nowUnixMs, { agoMs: nowUnixMs - atUnixMs, tookMs: atUnixMs - startUnixMs, isFailed });
    this.isMoving = hosts.isMoving(report);
    hosts.forgetOld(nowUnixMs);
    if (lastWords === undefined) {
      state.wellFromUnixMs = Math.max(startUnixMs, state.wellFromUnixMs ?? 0);
      hosts.takeGoodRun(report, startUnixMs);
      if (hosts.failures.length === 0) this.failedPod = undefined;
    } else if (hosts.takeFailedRun(report, atUnixMs, lastWords)) this.failedPod = run.pod;
  }

  private close(incarnation: number): void {
    this.running.delete(incarnation);
    this.ended = [...this.ended, incarnation].slice(-RUNS_MAX);
  }

  private tellJob(startUnixMs: number, nowUnixMs: number, ended?: JobReport['ended']): void {
    const ageMs = nowUnixMs - startUnixMs;
    const isRunning = ended === undefined;
    this.job.take({ of: this.job.status.name, ageMs, runs: 1, startedMs: ageMs, isRunning, ended }, nowUnixMs);
  }

  /** A killed process says nothing. Its silence counts only for the time in which this coordinator was listening. */
  private endSilentRuns(nowUnixMs: number): void {
    const wasAway = nowUnixMs - this.watched.untilUnixMs > RUN_SILENT_MS / 2;
    this.watched = { fromUnixMs: wasAway ? nowUnixMs : this.watched.fromUnixMs, untilUnixMs: nowUnixMs };
    for (const run of this.running.values()) {
      const silentMs = nowUnixMs - Math.max(run.seenAtUnixMs, this.watched.fromUnixMs);
      if (silentMs >= RUN_SILENT_MS) this.end(run, { kind: 'run-silent' }, nowUnixMs);
    }
  }
}
