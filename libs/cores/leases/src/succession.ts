/**
 * The candidates for each lease and their status, in the leader's memory: when an impaired holder should give way, and
 * which jobs keep failing. It only advises. A lease still ends by its release, so no mistake here makes two holders.
 */
import type { CandidateStatus, JobFailure, LeaseResult } from '@muster/contracts';
import { type OwnerStep, keyOf, type LeaseKey } from './lease.js';
import { isHeldBy, type LeaseTable } from './lease-table.js';
import { STAND_BY_MS } from './tenure.js';

/** Whether the membership has this node as a member of that service that takes requests. */
export type Serves = (service: string, nodeId: string) => boolean;

export interface JobView extends LeaseKey {
  /** The latest series of failed runs. Null once a holder has succeeded, and if this leader knows of none. */
  readonly failure: (JobFailure & { readonly nodeId: string }) | null;
  /** The holder's runs succeed. */
  readonly isWell: boolean;
  readonly holder: string | null;
  /** Some candidate, which may be the holder, serves and is not impaired. */
  readonly hasFitCandidate: boolean;
  /** The holder is not impaired, so it will not give way. */
  readonly isHolderStaying: boolean;
}

interface Candidate {
  readonly impairment: CandidateStatus['impairment'];
  /** Since when it has been impaired, or has not been. */
  readonly sinceMs: number;
  readonly lastSeenMs: number;
}

interface Job extends LeaseKey {
  /** By node id. */
  readonly candidates: Map<string, Candidate>;
  lastSeenMs: number;
  failure: JobView['failure'];
  isWell: boolean;
  /** The end of the head start of fit candidates; null until another one has asked for the free lease. */
  openMs: number | null;
  handOver: { readonly token: number; readonly atMs: number; readonly backOffMs: number } | null;
}

/** Members that share a database fail and recover at nearly the same time. So both states must have lasted this long. */
const SETTLED_MS = 3000;
const FRESH_MS = 2.5 * STAND_BY_MS;
export const FIT_HEAD_START_MS = 2000;
export const DEFERRED: LeaseResult = { kind: 'later', reason: 'an instance that is fit comes first', retryInMs: 250 };
/** The least time between two hand-overs of a lease. It doubles, and begins anew after twice its maximum without one. */
const BACK_OFF_MS = { first: 10_000, max: 600_000 } as const;
const FORGET_MS = 60_000;
const CANDIDATES_MAX = 100;
const JOBS_MAX = 20_000;

export class Succession {
  /** Called when a job of that service is not followed, because there are too many. */
  onFull: (service: string) => void = () => undefined;
  private readonly jobs = new Map<string, Job>();

  constructor(
    private readonly table: () => LeaseTable,
    private readonly serves: Serves,
  ) {}

  /** Call for each step, before it is applied. */
  observe(step: OwnerStep, nowMs: number): void {
    const { status, nodeId } = step;
    const job = status === undefined ? this.jobs.get(keyOf(step)) : this.jobOf(step);
    if (job === undefined) return;
    if (step.kind !== 'acquire' && isHeldBy(this.table().lease(step), step.owner)) {
      // A holder that sends no status counts as well, because it would never report a success.
      job.isWell = (status?.runs ?? 'ok') === 'ok';
      if (job.isWell) job.failure = null;
      else if (status?.failure !== undefined) job.failure = { ...status.failure, nodeId };
    }
    if (status === undefined) return;
    job.lastSeenMs = nowMs;
    const known = job.candidates.get(nodeId);
    const { impairment } = status;
    const isSame = known !== undefined && (known.impairment === null) === (impairment === null);
    if (step.kind === 'release') job.candidates.delete(nodeId);
    else if (known !== undefined || job.candidates.size < CANDIDATES_MAX)
      job.candidates.set(nodeId, { impairment, sinceMs: isSame ? known.sinceMs : nowMs, lastSeenMs: nowMs });
  }

  /** Whom the holder that has just renewed should give way to; null if it should keep the lease. */
  successorOf(step: OwnerStep, nowMs: number): string | null {
    const job = this.jobs.get(keyOf(step));
    const own = job?.candidates.get(step.nodeId);
    const token = this.table().lease(step)?.holding?.token;
    if (job === undefined || own === undefined || token === undefined || !step.status?.impairment) return null;
    if (own.impairment === null || nowMs - own.sinceMs < SETTLED_MS) return null;
    const successor = this.fitCandidate(job, nowMs, SETTLED_MS);
    const { handOver } = job;
    // No back-off for a drain, which an operator decides and which cannot loop. Nor for the same token: our earlier
    // answer was lost.
    if (successor === null || own.impairment === 'drain' || handOver?.token === token) return successor;
    const calmMs = nowMs - (handOver?.atMs ?? -Infinity);
    if (handOver !== null && calmMs < handOver.backOffMs) return null;
    const isFirst = handOver === null || calmMs > 2 * BACK_OFF_MS.max;
    const backOffMs = isFirst ? BACK_OFF_MS.first : Math.min(2 * handOver.backOffMs, BACK_OFF_MS.max);
    job.handOver = { token, atMs: nowMs, backOffMs };
    return successor;
  }

  /**
   * Whether a waiter must leave the free lease to a fit one for now. The wait is short, because the fit one may be
   * dead.
   */
  mustDefer(step: OwnerStep, nowMs: number): boolean {
    const job = this.jobs.get(keyOf(step));
    if (job === undefined || step.status === undefined) return false;
    const isFit = step.status.impairment === null && this.serves(step.service, step.nodeId);
    if (isFit || this.fitCandidate(job, nowMs, 0) === null) return false;
    job.openMs ??= nowMs + FIT_HEAD_START_MS;
    return nowMs < job.openMs;
  }

  granted(key: LeaseKey): void {
    const job = this.jobs.get(keyOf(key));
    if (job !== undefined) [job.openMs, job.isWell] = [null, false];
  }

  /** Forgets the candidates and jobs that no longer report, and lists the other jobs. */
  sweep(nowMs: number): JobView[] {
    const views: JobView[] = [];
    for (const [key, job] of this.jobs) {
      const { service, name, candidates, failure, isWell } = job;
      const holding = this.table().lease(job)?.holding;
      const holder = holding?.state === 'held' ? holding.nodeId : null;
      for (const [nodeId, { lastSeenMs }] of candidates)
        if (nodeId !== holder && nowMs - lastSeenMs > FORGET_MS) candidates.delete(nodeId);
      const hasFitCandidate = this.fitCandidate(job, nowMs, 0) !== null;
      const isHolderStaying = holder !== null && candidates.get(holder)?.impairment === null;
      if (candidates.size === 0 && nowMs - job.lastSeenMs > FORGET_MS) this.jobs.delete(key);
      else views.push({ service, name, failure, isWell, holder, hasFitCandidate, isHolderStaying });
    }
    return views;
  }

  clear(): void {
    this.jobs.clear();
  }

  private fitCandidate(job: Job, nowMs: number, forMs: number): string | null {
    const holder = this.table().lease(job)?.holding?.nodeId;
    for (const [nodeId, { impairment, sinceMs, lastSeenMs }] of job.candidates) {
      const isFresh = nodeId === holder || nowMs - lastSeenMs < FRESH_MS;
      if (impairment === null && isFresh && nowMs - sinceMs >= forMs && this.serves(job.service, nodeId)) return nodeId;
    }
    return null;
  }

  private jobOf({ service, name }: LeaseKey): Job | undefined {
    const key = keyOf({ service, name });
    if (!this.jobs.has(key) && this.jobs.size < JOBS_MAX) {
      const unknown = { lastSeenMs: -Infinity, failure: null, isWell: false, openMs: null, handOver: null };
      this.jobs.set(key, { service, name, candidates: new Map(), ...unknown });
    }
    if (!this.jobs.has(key)) this.onFull(service);
    return this.jobs.get(key);
  }
}
