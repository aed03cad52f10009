/** Tracks the jobs that this process has scheduled: when each has last run, and when its scheduler should run it next. */
import { JOB_REPORTS_MAX, type JobReport, JOBS_MAX } from '@muster/contracts';
import { safely } from '../hooks/guards.js';

/** Holds what a scheduler says of one job. The same object must be returned until the schedule changes. */
export type Schedule =
  | { readonly everyMs: number }
  /** `measureNextInMs` may be slow, and may throw. By its expression, the job never pauses longer than `pauseMsMax`. */
  | { readonly measureNextInMs: () => number; readonly pauseMsMax?: number | undefined };

const REPORT_EVERY_MS = 5000;
/** The next time is not cached this soon after a run starts, because a timer may fire early, before its time has come. */
const EARLY_MS = 1000;

export class ScheduledJob {
  /** Returns undefined while the job is not scheduled, or is switched off. */
  findSchedule: () => Schedule | undefined = () => undefined;
  runs = 0;
  /** True if a run has started after a pause, which is reported at once, because the process may end soon. */
  hasNews = false;
  private schedule: Schedule | undefined;
  private scheduledAtMs = 0;
  private startedAtMs: number | undefined;
  private isRunning = false;
  private ended: { readonly atMs: number; readonly tookMs: number; readonly isFailed: boolean } | undefined;
  /** These two fields cache the scheduler's answers. They are NaN if the scheduler could not give one. */
  private dueAtMs: number | undefined;
  private nextAtMs = -Infinity;

  constructor(private readonly nowMs: () => number) {}

  /** Notes the start of a run, and returns the function that notes its end. */
  begin(): (isFailed: boolean) => void {
    const [run, startedAtMs] = [++this.runs, this.nowMs()];
    this.hasNews ||= startedAtMs - (this.startedAtMs ?? -Infinity) > REPORT_EVERY_MS;
    this.startedAtMs = startedAtMs;
    this.isRunning = true;
    this.dueAtMs = undefined;
    return (isFailed) => {
      const atMs = this.nowMs();
      this.ended = { atMs, tookMs: Math.round(atMs - startedAtMs), isFailed };
      if (run !== this.runs) return;
      this.isRunning = false;
      // The next time is asked for again after a run, because a scheduler may skip the times that pass during the run.
      this.dueAtMs = undefined;
    };
  }

  report(of: string): JobReport | undefined {
    const [schedule, nowMs] = [this.findSchedule(), this.nowMs()];
    this.hasNews = false;
    if (schedule !== this.schedule) {
      [this.schedule, this.scheduledAtMs] = [schedule, nowMs];
      [this.dueAtMs, this.nextAtMs] = [undefined, -Infinity];
    }
    if (schedule === undefined) return undefined;
    const { runs, startedAtMs, isRunning, ended } = this;
    const times =
      'everyMs' in schedule ? this.timeInterval(schedule.everyMs, nowMs) : this.timeCalendar(schedule, nowMs);
    return {
      of,
      ageMs: Math.round(nowMs - this.scheduledAtMs),
      runs,
      ...(startedAtMs !== undefined && { startedMs: Math.round(nowMs - startedAtMs) }),
      ...(isRunning && { isRunning }),
      ...(ended && {
        ended: { agoMs: Math.round(nowMs - ended.atMs), tookMs: ended.tookMs, isFailed: ended.isFailed },
      }),
      ...(Number.isFinite(times.dueInMs + times.nextInMs) && { schedule: times }),
    };
  }

  private timeInterval(everyMs: number, nowMs: number): NonNullable<JobReport['schedule']> {
    const sinceMs = nowMs - (this.startedAtMs ?? this.scheduledAtMs);
    const nextInMs = Math.round(everyMs - (sinceMs % everyMs));
    return { dueInMs: Math.round(everyMs - sinceMs), nextInMs, isInterval: true };
  }

  private timeCalendar(
    { measureNextInMs, pauseMsMax = Infinity }: Exclude<Schedule, { everyMs: number }>,
    nowMs: number,
  ): NonNullable<JobReport['schedule']> {
    const mayBeEarly = nowMs - (this.startedAtMs ?? -Infinity) < EARLY_MS;
    if (this.dueAtMs === undefined || nowMs >= this.nextAtMs) this.nextAtMs = nowMs + (safely(measureNextInMs) ?? NaN);
    // Schedulers have skipped an hour or a day when the clocks change, and called that pause due.
    const pausesFromMs = Math.max(this.scheduledAtMs, this.startedAtMs ?? 0, this.ended?.atMs ?? 0);
    const dueAtMs = this.dueAtMs ?? Math.min(this.nextAtMs, pausesFromMs + pauseMsMax);
    if (!mayBeEarly) this.dueAtMs = dueAtMs;
    return { dueInMs: Math.round(dueAtMs - nowMs), nextInMs: Math.max(0, Math.round(this.nextAtMs - nowMs)) };
  }
}

export class ScheduledJobs {
  private readonly jobs = new Map<string, ScheduledJob>();
  /** These jobs have not had their turn in the present round. */
  private readonly waiting = new Set<string>();
  private roundAtMs = -Infinity;

  constructor(private readonly nowMs: () => number) {}

  /** Jobs of one name count as one. Returns undefined beyond the limit. */
  declare(name: string): ScheduledJob | undefined {
    if (!this.jobs.has(name) && this.jobs.size < JOBS_MAX) this.jobs.set(name, new ScheduledJob(this.nowMs));
    return this.jobs.get(name);
  }

  /** Returns the reports for one heartbeat. `show` gives the name under which a job may leave the process. */
  take(show: (name: string) => string): JobReport[] {
    const { jobs, waiting } = this;
    const isNewRound = waiting.size === 0 && this.nowMs() - this.roundAtMs >= REPORT_EVERY_MS;
    if (isNewRound) this.roundAtMs = this.nowMs();
    for (const [name, { hasNews }] of jobs) if (isNewRound || hasNews) waiting.add(name);
    return [...waiting].slice(0, JOB_REPORTS_MAX).flatMap((name) => {
      waiting.delete(name);
      return safely(() => jobs.get(name)?.report(show(name))) ?? [];
    });
  }
}

/** Schedulers may start before an agent does, so the jobs belong to the process. */
export const scheduledJobs = new ScheduledJobs(() => performance.now());
