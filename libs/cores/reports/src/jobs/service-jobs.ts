/**
 * This file holds the scheduled jobs of one service. A job inside a process is judged only when a member reports it, so
 * neither a service that is down nor a release without the job misses a run.
 */
import type { JobReport, JobStatus } from '@muster/contracts';
import { JOB_KEPT_MS, JOB_UNSEEN_MS, SINCE_START_MS } from '../policy/index.js';
import { Job, type MissedJob, type StoredJob } from './job.js';

/** Further jobs of a service are not watched. */
const JOBS_MAX = 100;

export class ServiceJobs {
  private readonly jobs = new Map<string, Job>();
  /** No member declares these any more. What is known of them is kept, in case their member returns. */
  private readonly removed = new Set<Job>();
  /** This is the latest time in which the service has had a running member without a break. */
  private running = { fromUnixMs: -Infinity, untilUnixMs: -Infinity };

  constructor(private readonly onFull: () => void = () => undefined) {}

  get size(): number {
    return this.jobs.size;
  }

  get stored(): StoredJob[] | undefined {
    return this.size === 0 ? undefined : Array.from(this.jobs.values(), (job) => job.stored);
  }

  restore(stored: readonly StoredJob[]): void {
    for (const job of stored.slice(0, JOBS_MAX)) this.jobs.set(job.name, new Job(job));
  }

  list(): JobStatus[] {
    return [...this.jobs.values()].flatMap((job) => (this.removed.has(job) ? [] : job.status));
  }

  listMissed(nowUnixMs: number): MissedJob[] {
    return this.size === 0 ? [] : [...this.jobs.values()].flatMap((job) => this.findLoss(job, nowUnixMs) ?? []);
  }

  /** Takes the jobs in a heartbeat, which may have none. A process that starts or stops only tells of its runs. */
  takeBeat(reports: readonly JobReport[], isRunning: boolean, nowUnixMs: number): void {
    for (const report of reports) {
      const job = this.take(report, nowUnixMs);
      if (isRunning) job?.judge(nowUnixMs);
    }
    if (isRunning && this.size > 0) this.retireUndeclared(nowUnixMs);
  }

  /** Takes one report, and returns its job unless the service has too many. */
  take(report: JobReport, nowUnixMs: number): Job | undefined {
    const job = this.jobs.get(report.of) ?? this.add(report.of, nowUnixMs);
    if (job === undefined) return undefined;
    this.removed.delete(job);
    job.take(report, nowUnixMs);
    return job;
  }

  private findLoss(job: Job, nowUnixMs: number): MissedJob | undefined {
    return this.removed.has(job) ? undefined : (job.findMiss(nowUnixMs) ?? job.findHang());
  }

  private add(name: string, nowUnixMs: number): Job | undefined {
    const [replaced] = this.removed;
    if (this.size >= JOBS_MAX && replaced !== undefined) this.forget(replaced);
    if (this.size >= JOBS_MAX) {
      this.onFull();
      return undefined;
    }
    const job = new Job({ name, seenAtUnixMs: nowUnixMs, isMissed: false });
    this.jobs.set(name, job);
    return job;
  }

  private forget(job: Job): void {
    this.jobs.delete(job.status.name);
    this.removed.delete(job);
  }

  private retireUndeclared(nowUnixMs: number): void {
    const { running } = this;
    if (nowUnixMs - running.untilUnixMs > JOB_UNSEEN_MS) running.fromUnixMs = nowUnixMs;
    running.untilUnixMs = nowUnixMs;
    for (const job of this.jobs.values()) {
      if (nowUnixMs - Math.max(job.seenAtUnixMs, running.fromUnixMs) < SINCE_START_MS) continue;
      job.retire();
      this.removed.add(job);
      if (nowUnixMs - job.seenAtUnixMs > JOB_KEPT_MS) this.forget(job);
    }
  }
}
