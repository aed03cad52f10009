/** The calls to one target: their results, and how long those under way have been waiting. Its memory is bounded. */
import type { CallReport } from '@muster/contracts';
import { type Failure, ResultWindow } from '../vitals/result-window.js';

/** The calls that began at about the same time, and have not ended. */
export interface Pending {
  readonly atMs: number;
  count: number;
  queued: number;
}

/** Above the 20 s of the usual long poll. */
const HTTP_OVERDUE_MS = 30_000;
const OVERDUE_MS = 5000;
const TIMES_USUAL = 4;
/** Weight of one call in the usual duration. */
const WEIGHT = 0.1;
/** Slow calls raise the baseline by elapsed time, so that an incident does not become the norm within seconds. */
const SLOW = { leastMs: 500, timesBaseline: 5, learningMs: 3_600_000 };
const OLD_MS = 4000;
const GRAIN_MS = 500;
/** After this time an unused target is no longer reported, and a call that never ended is forgotten. */
const KEPT_MS = 600_000;

export class Target {
  usedAtMs = 0;
  openSockets = 0;
  /** The Kafka topic of the latest call. */
  topic: string | undefined;
  private readonly results: ResultWindow;
  private readonly poolWaits = new ResultWindow(false);
  private readonly slowCalls = new ResultWindow(false);
  private pending: Pending[] = [];
  private usualMs = 0;
  private baselineMs = 0;

  constructor(
    readonly scheme: string,
    readonly address: string,
    readonly isIgnored: boolean,
    hasMessages: boolean,
  ) {
    this.results = new ResultWindow(hasMessages);
  }

  pendingAt(nowMs: number): Pending {
    const newest = this.pending.at(-1);
    if (newest !== undefined && nowMs - newest.atMs < GRAIN_MS) return newest;
    const next = { atMs: nowMs, count: 0, queued: 0 };
    this.pending = [...this.pending.filter(({ count, atMs }) => count > 0 && nowMs - atMs < KEPT_MS), next];
    return next;
  }

  add(nowMs: number, durationMs: number, failure?: Failure): void {
    this.usedAtMs = nowMs;
    if (failure === undefined) this.learn(nowMs, durationMs);
    this.results.add(nowMs, durationMs, failure);
  }

  private get slowFromMs(): number {
    return Math.max(SLOW.leastMs, SLOW.timesBaseline * this.baselineMs);
  }

  private learn(nowMs: number, durationMs: number): void {
    if (this.usualMs === 0) this.usualMs = this.baselineMs = durationMs;
    const isSlow = durationMs >= this.slowFromMs;
    if (isSlow) this.slowCalls.add(nowMs, 0);
    const weight = isSlow ? Math.min(WEIGHT, (nowMs - this.results.usedAtMs) / SLOW.learningMs) : WEIGHT;
    this.baselineMs += (durationMs - this.baselineMs) * weight;
    this.usualMs += (durationMs - this.usualMs) * WEIGHT;
  }

  addPoolWait(nowMs: number, durationMs: number): void {
    this.poolWaits.add(nowMs, durationMs);
    if (durationMs >= this.slowFromMs) this.slowCalls.add(nowMs, 0);
  }

  isInUse(nowMs: number): boolean {
    return this.openSockets > 0 || nowMs - this.usedAtMs < KEPT_MS;
  }

  report(nowMs: number): CallReport {
    const figures = this.results.figures(nowMs);
    const waits = this.poolWaits.figures(nowMs);
    const poolMs = Math.round((waits.n * waits.ms) / Math.max(1, waits.n, figures.n));
    const limitMs = Math.max(this.scheme.startsWith('http') ? HTTP_OVERDUE_MS : OVERDUE_MS, TIMES_USUAL * this.usualMs);
    const olderThan = (ms: number): number =>
      this.pending.reduce((sum, { atMs, count }) => sum + (nowMs - atMs >= ms + GRAIN_MS ? count : 0), 0);
    const overdue = olderThan(limitMs);
    const slow = olderThan(this.slowFromMs) + this.slowCalls.figures(nowMs).n;
    const queued = overdue === 0 ? 0 : this.pending.reduce((sum, one) => sum + one.queued, 0);
    return {
      to: `${this.scheme}://${this.address}`,
      ...figures,
      ...(figures.n > 0 && nowMs - this.results.usedAtMs >= OLD_MS && { old: true }),
      ...(poolMs > 0 && { poolMs }),
      ...(overdue > 0 && { overdue }),
      ...(slow > 0 && { slow }),
      ...(queued > 0 && { queued }),
    };
  }
}
