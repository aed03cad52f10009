/**
 * Counts the calls to one target, learns how quick the target usually is, and judges which calls are slow or overdue.
 * A target is a server, or a queue or pattern to which messages are sent. Its memory is bounded.
 */
import type { CallReport, CallStep } from '@muster/contracts';
import type { ErrorReader, Failure } from '../failure.js';
import type { Histogram } from '../figures/histogram.js';
import { ResultWindow } from '../figures/result-window.js';
import { TRAFFIC_WINDOW_MS } from '../limits.js';
import type { OperationTable } from './operation-table.js';
import { Refusals } from './refusals.js';

/** Counts the calls that are under way in one phase. Only the shell knows them. */
export interface Waits {
  readonly count: number;
  olderThan(ageMs: number, nowMs: number): number;
}

const NO_WAITS: Waits = { count: 0, olderThan: () => 0 };

/** A call by HTTP is overdue later than other calls, because the usual long poll lasts 20 s. */
const HTTP_OVERDUE_MS = 30_000;
const OVERDUE_MS = 5000;
const OVERDUE_TIMES_USUAL = 4;
/** The weight of one call in the usual duration. */
const WEIGHT = 0.1;
/** Slow calls raise the baseline only by elapsed time, so that an incident does not become the norm within seconds. */
const SLOW = { leastMs: 500, timesBaseline: 5, learningMs: 3_600_000 };
/** A server is as quick as ever if it takes at most `times` the mean duration of its last `calls` calls. */
const AS_EVER = { calls: 10_000, times: 2 };
/** A reply is late after this time, provided that this is also many times the baseline. */
const LATE_MS = 100;
/** The figures of a target are marked as old if no call has ended for this long. */
const OLD_MS = 4000;
/** A target that has not been called for this long is no longer reported. */
const KEPT_MS = 600_000;
/** The code of a call that has given up waiting for a connection of its pool. */
export const POOL_TIMEOUT = 'pool-timeout';

const hasNeverReachedServer = ({ class: name }: Failure): boolean =>
  name === 'local' || name === 'pool' || name === 'starved';

export class CountedTarget {
  readonly url: string;
  /** A call may first wait for a connection of an exhausted pool, and then waits for the server. */
  readonly atPool: Waits = NO_WAITS;
  readonly atServer: Waits = NO_WAITS;
  readonly refusals = new Refusals();
  durations: Histogram | undefined;
  /** Only a database has a table of operations. */
  operations: OperationTable | undefined;
  /** Names the pattern or topic. The field is set only if the messages to this target await a reply. */
  destination: CallReport['destination'];
  /** Returns the broker of this queue if the broker has been in trouble since that time. It is then blamed instead. */
  troubledBroker: ((sinceMs: number) => CountedTarget | undefined) | undefined;
  answeredAtMs = -Infinity;
  usedAtMs = 0;
  /** True if a request, message or job has called the target, and not only code in the background. */
  isUsedByWork = false;
  private readonly results: ResultWindow;
  /** Counts the calls that fail without reaching the server. The window is made at the first such call. */
  private localResults: ResultWindow | undefined;
  private readonly poolWaits = new ResultWindow();
  private readonly slowPoolWaits = new ResultWindow();
  private readonly slowCalls = new ResultWindow();
  private serverFailedAtMs = -Infinity;
  /** The usual duration follows all successful calls, while the baseline hardly follows the slow ones. */
  private usualMs = 0;
  private baselineMs = 0;
  /** Holds the mean duration of the calls that ended while no call waited for the pool. */
  private readonly unqueued = { count: 0, meanMs: 0 };

  /** An ignored target is counted, but never reported. */
  constructor(
    readonly scheme: string,
    readonly address: string,
    readonly isIgnored: boolean,
    private readonly errors: ErrorReader,
  ) {
    this.url = `${scheme}://${address}`;
    this.results = new ResultWindow(errors);
  }

  /** Counts a call that has ended. The call is a success unless `failure` is given. */
  add(nowMs: number, durationMs: number, failure?: Failure): void {
    this.usedAtMs = nowMs;
    if (failure !== undefined && hasNeverReachedServer(failure))
      return (this.localResults ??= new ResultWindow(this.errors)).add(nowMs, durationMs, failure);
    if (failure === undefined) this.learn(nowMs, durationMs);
    else if (failure.code !== POOL_TIMEOUT) this.serverFailedAtMs = nowMs;
    this.durations?.add(durationMs, failure !== undefined);
    this.results.add(nowMs, durationMs, failure);
    this.localResults?.add(nowMs, durationMs);
  }

  /** Counts a successful call that is not in the sample. It teaches nothing about the usual duration, unless it is slow. */
  addUnsampled(nowMs: number, durationMs: number): void {
    if (durationMs >= this.slowFromMs) return this.add(nowMs, durationMs);
    this.usedAtMs = this.answeredAtMs = nowMs;
    this.durations?.addUnsampled(durationMs);
    this.results.add(nowMs, durationMs);
    this.localResults?.add(nowMs, durationMs);
  }

  /** Counts a successful call whose duration says nothing about the server, such as a stream or a blocking read. */
  addUntimed(nowMs: number): void {
    this.usedAtMs = nowMs;
    this.results.add(nowMs, this.usualMs);
    this.localResults?.add(nowMs, 0);
  }

  addPoolWait(nowMs: number, durationMs: number): void {
    this.poolWaits.add(nowMs, durationMs);
    if (durationMs >= this.slowFromMs) this.slowPoolWaits.add(nowMs, 0);
  }

  /** Returns the number of calls that have ended in the window. */
  countAt(nowMs: number): number {
    return this.results.countAt(nowMs);
  }

  /** True if the latest call has failed. */
  get isFailing(): boolean {
    return this.results.streak > 0;
  }

  /** A call that takes this long or longer is slow. */
  get slowFromMs(): number {
    return Math.max(SLOW.leastMs, SLOW.timesBaseline * this.baselineMs);
  }

  /** True if a reply after that time is late. No reply is late before a call has shown how quick the target is. */
  isLate(waitedMs: number): boolean {
    return this.answeredAtMs > -Infinity && waitedMs >= Math.max(LATE_MS, SLOW.timesBaseline * this.baselineMs);
  }

  hasAnsweredSince(sinceMs: number): boolean {
    return !this.isFailing && this.results.usedAtMs > sinceMs;
  }

  hasFailedSince(sinceMs: number): boolean {
    return this.serverFailedAtMs >= sinceMs;
  }

  isTroubledSince(sinceMs: number, nowMs: number): boolean {
    return this.hasFailedSince(sinceMs) || this.atServer.olderThan(this.slowFromMs, nowMs) > 0;
  }

  isInUse(nowMs: number): boolean {
    return this.atServer.count > 0 || nowMs - this.usedAtMs < KEPT_MS;
  }

  /**
   * True if no call fails or is slow at the server, and the server either answers as quickly as ever or has so little
   * to do that it does not keep even one connection busy.
   */
  isServerWell(nowMs: number): boolean {
    const { n, ms } = this.results.figures(nowMs);
    const hasFailedLately = nowMs - this.serverFailedAtMs < TRAFFIC_WINDOW_MS;
    if (hasFailedLately || this.countSlowAtServer(nowMs) > 0) return false;
    const isAsQuickAsEver = ms <= AS_EVER.times * this.unqueued.meanMs;
    const isMostlyIdle = n * ms < TRAFFIC_WINDOW_MS / 2;
    return isAsQuickAsEver || isMostlyIdle;
  }

  /** True if calls wait for the pool although the server is well, which makes the wait the caller's fault. */
  isPoolExhausted(nowMs: number): boolean {
    return this.atPool.olderThan(0, nowMs) > 0 && this.isServerWell(nowMs);
  }

  report(nowMs: number): CallReport {
    const figures = this.results.figures(nowMs);
    const poolWaits = this.poolWaits.figures(nowMs);
    const poolMs = Math.round((poolWaits.n * poolWaits.ms) / Math.max(1, poolWaits.n, figures.n));
    const { overdue, slow, localOverdue } = this.countWaits(nowMs);
    const queued = overdue === 0 ? 0 : this.atPool.count;
    const local = this.reportLocal(localOverdue, nowMs);
    const step = this.findStepOfMost(figures.failures?.failed, nowMs);
    const isTroubled = overdue > 0 || (figures.failures ?? local?.failures) !== undefined;
    const isOld = figures.n > 0 && nowMs - this.results.usedAtMs >= OLD_MS;
    return {
      to: this.url,
      ...(isTroubled && this.destination && { destination: this.destination }),
      ...figures,
      ...(isOld && { old: true }),
      ...(poolMs > 0 && { poolMs }),
      ...(overdue > 0 && { overdue }),
      ...(slow > 0 && { slow }),
      ...(queued > 0 && { queued }),
      ...(step && { step }),
      ...(local && { local }),
    };
  }

  /** Returns the step before the answer at which most of the slow calls wait. Only a shell that sees sockets knows it. */
  protected findStepOfSlowCalls(_slowCount: number, _nowMs: number): CallStep | undefined {
    return undefined;
  }

  /** Calls that wait for the pool count against the server only if the server is not well. */
  private countWaits(nowMs: number): Record<'overdue' | 'slow' | 'localOverdue', number> {
    const { atPool, atServer } = this;
    const leastMs = this.scheme.startsWith('http') ? HTTP_OVERDUE_MS : OVERDUE_MS;
    const overdueFromMs = Math.max(leastMs, OVERDUE_TIMES_USUAL * this.usualMs);
    const overdueAtPool = atPool.olderThan(overdueFromMs, nowMs);
    const slowAtPool = atPool.olderThan(this.slowFromMs, nowMs) + this.slowPoolWaits.figures(nowMs).n;
    const overdue = atServer.olderThan(overdueFromMs, nowMs);
    const slow = this.countSlowAtServer(nowMs);
    const isServerAtFault = slowAtPool > 0 && !this.isServerWell(nowMs);
    return isServerAtFault
      ? { overdue: overdue + overdueAtPool, slow: slow + slowAtPool, localOverdue: 0 }
      : { overdue, slow, localOverdue: overdueAtPool };
  }

  /** Reports the trouble for which the calling process is at fault. */
  private reportLocal(overdue: number, nowMs: number): CallReport['local'] {
    const failures = this.localResults?.figures(nowMs).failures;
    if (overdue === 0 && failures === undefined) return undefined;
    return { ...(overdue > 0 && { overdue }), ...(failures && { failures }) };
  }

  private findStepOfMost(failedCount: number | undefined, nowMs: number): CallStep | undefined {
    const slowCount = this.countSlowAtServer(nowMs);
    if (failedCount !== undefined && failedCount >= slowCount) return this.results.step(nowMs);
    return slowCount === 0 ? undefined : this.findStepOfSlowCalls(slowCount, nowMs);
  }

  private countSlowAtServer(nowMs: number): number {
    return this.atServer.olderThan(this.slowFromMs, nowMs) + this.slowCalls.figures(nowMs).n;
  }

  private learn(nowMs: number, durationMs: number): void {
    this.answeredAtMs = nowMs;
    if (this.usualMs === 0) this.usualMs = this.baselineMs = durationMs;
    const isSlow = durationMs >= this.slowFromMs;
    if (isSlow) this.slowCalls.add(nowMs, 0);
    const weight = isSlow ? Math.min(WEIGHT, (nowMs - this.results.usedAtMs) / SLOW.learningMs) : WEIGHT;
    this.baselineMs += (durationMs - this.baselineMs) * weight;
    this.usualMs += (durationMs - this.usualMs) * WEIGHT;
    const { unqueued } = this;
    if (isSlow || this.atPool.count > 0) return;
    unqueued.meanMs += (durationMs - unqueued.meanMs) / Math.min(AS_EVER.calls, ++unqueued.count);
  }
}
