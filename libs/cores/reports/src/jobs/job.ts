/**
 * This file follows one scheduled job over all members of its service, and decides whether it has missed its time. A run
 * on any member counts. Its times are wall times of this coordinator, because they must outlast a restart of it.
 */
import type { JobReport, JobStatus } from '@muster/contracts';
import { type Finding, LifeCycle } from '../learning/life-cycle.js';
import type { Loss } from '../ledger/loss.js';
import {
  JOB_CATCH_UP_MS,
  JOB_HANGS,
  JOB_KEPT_MS,
  JOB_LATE,
  JOB_REGULAR_MS,
  JOB_UNSEEN_MS,
  SAME_RUN_MS,
} from '../policy/index.js';
import { LearnedSchedule, type StoredSchedule } from './learned-schedule.js';

/** The runs of a job are absent, or do not end. The loss began when the first of them was due to start, or to end. */
export interface MissedJob extends Loss {
  readonly name: string;
  readonly startedAtUnixMs: number;
  readonly dueAtUnixMs: number;
  readonly isDeclared: boolean;
  /** True if each run is a process of its own. */
  readonly isProgram?: boolean;
  /** This is set if the last run hangs, and holds the longest time that a good run has lately taken. */
  readonly longestRunMs?: number;
}

interface JobState {
  readonly name: string;
  /** This is the last time at which a run of the job could have been noticed. */
  seenAtUnixMs: number;
  firstStartUnixMs?: number | undefined;
  startedAtUnixMs?: number | undefined;
  ended?: JobStatus['ended'];
  dueAtUnixMs?: number | undefined;
  /** Counts the good runs, and describes the longest recent one. */
  goodRuns?: { count: number; longestMs: number; longestAtUnixMs: number } | undefined;
}

export interface StoredJob extends Readonly<JobState> {
  readonly isMissed: boolean;
  /** This is absent for a job with a declared schedule. */
  readonly learned?: StoredSchedule | undefined;
}

/** Only the first lost run is known for certain, because the pauses of a schedule may differ. */
const describeLoss = (sinceMs: number): Loss => ({ sinceMs, good: 0, lost: 1, share: 1, isLasting: true });

export class Job {
  private readonly state: JobState;
  private readonly cycle: LifeCycle;
  private learned: LearnedSchedule | undefined;
  /** Since this time, the job has been watched without a break. */
  private watchedFromUnixMs: number;
  private runningAtUnixMs = -Infinity;
  /** No run has ended since the one that began at this time. A scheduler may start further ones beside it. */
  private unendedFromUnixMs = Infinity;
  /** True while the due time is only the next one by the schedule, because earlier ones were not watched. */
  private isDueAssumed = false;

  constructor({ isMissed, learned, ...state }: StoredJob) {
    this.state = state;
    this.cycle = new LifeCycle(isMissed ? 'open' : 'calm');
    this.learned = learned && new LearnedSchedule(learned);
    this.watchedFromUnixMs = state.seenAtUnixMs;
  }

  get stored(): StoredJob {
    return { ...this.state, isMissed: this.cycle.isOpen, learned: this.learned?.stored };
  }

  get seenAtUnixMs(): number {
    return this.state.seenAtUnixMs;
  }

  get status(): JobStatus {
    const { name, startedAtUnixMs, ended, dueAtUnixMs } = this.state;
    const learnedSchedule = dueAtUnixMs === undefined ? 'unknown' : 'learned';
    return {
      name,
      schedule: this.learned === undefined ? 'declared' : learnedSchedule,
      startedAtUnixMs,
      isRunning: this.isRunning,
      ended,
      expectedAtUnixMs: dueAtUnixMs,
      isMissed: this.cycle.isOpen,
    };
  }

  findMiss(nowUnixMs: number): MissedJob | undefined {
    const { name, startedAtUnixMs, dueAtUnixMs } = this.state;
    if (!this.cycle.isOpen || startedAtUnixMs === undefined || dueAtUnixMs === undefined) return undefined;
    const loss = describeLoss(Math.max(0, nowUnixMs - dueAtUnixMs));
    return { ...loss, name, startedAtUnixMs, dueAtUnixMs, isDeclared: this.learned === undefined };
  }

  /** Returns the loss if a run that began at that time, and is still under way, takes far longer than any good one. */
  findHang(startUnixMs = this.isRunning ? this.unendedFromUnixMs : Infinity): MissedJob | undefined {
    const { name, goodRuns, seenAtUnixMs } = this.state;
    if (goodRuns === undefined || goodRuns.count < JOB_HANGS.runs) return undefined;
    const dueAtUnixMs = startUnixMs + JOB_HANGS.times * goodRuns.longestMs + JOB_HANGS.plusMs;
    if (seenAtUnixMs < dueAtUnixMs) return undefined;
    return {
      ...describeLoss(seenAtUnixMs - dueAtUnixMs),
      name,
      startedAtUnixMs: startUnixMs,
      dueAtUnixMs,
      isDeclared: false,
      longestRunMs: goodRuns.longestMs,
    };
  }

  /** Takes what one process says of the job. */
  take(report: JobReport, nowUnixMs: number): void {
    this.watch(nowUnixMs);
    this.takeEnd(report, nowUnixMs);
    const startUnixMs = nowUnixMs - (report.startedMs ?? Infinity);
    const isNewRun = this.isNewRun(report, startUnixMs);
    if (this.cycle.isOpen && !isNewRun) return;
    this.learned = report.schedule === undefined ? (this.learned ?? new LearnedSchedule()) : undefined;
    if (isNewRun) this.takeStart(startUnixMs, report.runs > 1 ? nowUnixMs - report.ageMs : startUnixMs);
    const hasLatestRun = startUnixMs >= (this.state.startedAtUnixMs ?? Infinity) - SAME_RUN_MS;
    if (hasLatestRun) this.takeProgress(report.isRunning === true, startUnixMs, nowUnixMs);
    if (report.schedule === undefined) this.followLearned(report, isNewRun, nowUnixMs);
    else this.followDeclared(report, report.schedule, hasLatestRun, nowUnixMs);
  }

  /** Call this only while a run would be noticed, so that a service that is down misses no job. */
  judge(nowUnixMs: number): void {
    const elapsedMs = Math.max(0, nowUnixMs - this.state.seenAtUnixMs);
    this.watch(nowUnixMs);
    this.cycle.advance(this.assess(nowUnixMs), elapsedMs);
  }

  /** Expects no further run, because no member has the job any more. */
  retire(): void {
    this.cycle.advance('explained', 0);
    this.state.dueAtUnixMs = undefined;
  }

  private get isRunning(): boolean {
    return this.state.seenAtUnixMs - this.runningAtUnixMs <= JOB_UNSEEN_MS;
  }

  /** Only a run ends a miss, so an open one is never found usual here. */
  private assess(nowUnixMs: number): Finding {
    if (this.cycle.isOpen) return 'trouble';
    const { firstStartUnixMs = Infinity, startedAtUnixMs = 0, dueAtUnixMs } = this.state;
    if (dueAtUnixMs === undefined || nowUnixMs <= dueAtUnixMs || this.isRunning) return 'usual';
    if (dueAtUnixMs - firstStartUnixMs < JOB_REGULAR_MS) return 'usual';
    const { leastMs, mostMs } = this.learned === undefined ? JOB_LATE.declared : JOB_LATE.learned;
    const allowedMs = Math.min(mostMs, Math.max(leastMs, JOB_LATE.share * (dueAtUnixMs - startedAtUnixMs)));
    const haveAllReported = nowUnixMs - this.watchedFromUnixMs >= JOB_LATE.declared.leastMs;
    return haveAllReported && nowUnixMs - dueAtUnixMs >= allowedMs ? 'trouble' : 'doubtful';
  }

  /** Drops a due time that has passed while nobody was watching. */
  private watch(nowUnixMs: number): void {
    const { state } = this;
    const wasUnseen = nowUnixMs - state.seenAtUnixMs > JOB_UNSEEN_MS;
    state.seenAtUnixMs = nowUnixMs;
    if (!wasUnseen) return;
    this.watchedFromUnixMs = nowUnixMs;
    if (this.cycle.isOpen) return;
    // A learned due time lies after the run that it stands for, so that run may be over even before that time.
    if (this.learned !== undefined) state.dueAtUnixMs = this.learned.expectAfter(nowUnixMs);
    else if ((state.dueAtUnixMs ?? 0) <= nowUnixMs) state.dueAtUnixMs = undefined;
  }

  /** A delayed heartbeat makes an old run look newer, so a miss ends only by a run that is not itself long ago. */
  private isNewRun({ schedule, isRunning }: JobReport, startUnixMs: number): boolean {
    const { startedAtUnixMs = -Infinity } = this.state;
    if (!this.cycle.isOpen) return startUnixMs > startedAtUnixMs + SAME_RUN_MS;
    const { leastMs } = JOB_LATE.declared;
    const isStillLate = !isRunning && (schedule?.dueInMs ?? 0) <= -leastMs;
    return startUnixMs >= startedAtUnixMs + leastMs && !isStillLate;
  }

  private takeStart(startUnixMs: number, firstStartUnixMs: number): void {
    const { state } = this;
    state.firstStartUnixMs ??= firstStartUnixMs;
    state.startedAtUnixMs = startUnixMs;
    state.dueAtUnixMs = undefined;
    this.learned?.take(startUnixMs);
    this.cycle.advance('usual', 0);
  }

  private takeProgress(isRunning: boolean, startUnixMs: number, nowUnixMs: number): void {
    const hasEndedSince = (this.state.ended?.atUnixMs ?? -Infinity) > this.unendedFromUnixMs;
    if (!this.isRunning || hasEndedSince) this.unendedFromUnixMs = startUnixMs;
    this.runningAtUnixMs = isRunning ? nowUnixMs : -Infinity;
  }

  private takeEnd({ ended }: JobReport, nowUnixMs: number): void {
    if (ended === undefined) return;
    const { agoMs, tookMs, isFailed } = ended;
    const atUnixMs = nowUnixMs - agoMs;
    const { state } = this;
    const sinceLastMs = atUnixMs - (state.ended?.atUnixMs ?? -Infinity);
    if (sinceLastMs > 0) state.ended = { atUnixMs, tookMs, isFailed };
    if (sinceLastMs <= SAME_RUN_MS || isFailed) return;
    const { count = 0, longestMs = 0, longestAtUnixMs = atUnixMs } = state.goodRuns ?? {};
    const isLongest = tookMs >= longestMs || atUnixMs - longestAtUnixMs > JOB_KEPT_MS;
    const longest = isLongest ? { longestMs: tookMs, longestAtUnixMs: atUnixMs } : { longestMs, longestAtUnixMs };
    state.goodRuns = { count: count + 1, ...longest };
  }

  /**
   * The latest due time of any process counts. A member that leaves the job to another one reports a time long past,
   * and a new process brings the schedule of the new release.
   */
  private followDeclared(
    { ageMs }: JobReport,
    { dueInMs, nextInMs, isInterval }: NonNullable<JobReport['schedule']>,
    hasLatestRun: boolean,
    nowUnixMs: number,
  ): void {
    const { state } = this;
    const [known, reported] = [state.dueAtUnixMs, nowUnixMs + dueInMs];
    if (known === undefined || (this.isDueAssumed && hasLatestRun)) {
      // Only the process that has run the job last can tell that it has not run it since.
      this.isDueAssumed = !hasLatestRun;
      state.dueAtUnixMs = hasLatestRun ? reported : nowUnixMs + nextInMs;
      return;
    }
    const hasFallenIntoRestart = !hasLatestRun && !isInterval && nowUnixMs - ageMs > known;
    const isLost = hasFallenIntoRestart && reported - known > JOB_CATCH_UP_MS + SAME_RUN_MS;
    if (!isLost) state.dueAtUnixMs = Math.max(known, reported);
  }

  /** The pause may count from the end of a run, or from the start of a process. */
  private followLearned({ ageMs, runs, ended }: JobReport, isNewRun: boolean, nowUnixMs: number): void {
    const { state, learned } = this;
    const isRecent = (agoMs = Infinity): boolean => agoMs <= JOB_UNSEEN_MS;
    const hasChanged = isNewRun || isRecent(ended?.agoMs) || (runs === 0 && isRecent(ageMs));
    if (!hasChanged) return;
    const scheduledAtUnixMs = runs === 0 ? nowUnixMs - ageMs : 0;
    const { startedAtUnixMs = 0, ended: latest } = state;
    const afterUnixMs = Math.max(startedAtUnixMs, latest?.atUnixMs ?? 0, scheduledAtUnixMs, this.watchedFromUnixMs);
    state.dueAtUnixMs = learned?.expectAfter(afterUnixMs);
  }
}
