/** Models one member, whose heartbeats say what the agent would say about routes, handlers, calls and waiting work. */
import {
  type Beat,
  CALL_TARGETS_MAX,
  type CallReport,
  DESTINATION,
  FAILING_ROUTES_MAX,
  type Results,
  type RouteReport,
  type Waiting,
  WAITING_ROUTES_MAX,
} from '@muster/contracts';
import type { Watched } from '@muster/problems';
import { Process } from '../incidents/process.js';
import type { SeededRandom } from '../seeded-random.js';
import { type Period, unixMsOf } from '../week/calendar.js';
import { Histograms } from '../week/histograms.js';
import type { Failure } from '../week/services.js';
import { Window } from '../week/window.js';
import { type MetError, MetErrors } from './met-errors.js';

export interface Call {
  readonly to: string;
  readonly ms: number;
  readonly failure?: Failure | undefined;
}

/** How a piece of work ends in one hop. */
export interface Ending {
  readonly series: string;
  /** A status below 500, or a failure. The error reply of a handler has a status too. */
  readonly answer: number | Failure;
  readonly ms: number;
  readonly call?: Call | undefined;
  readonly met?: MetError | undefined;
}

interface Pending {
  readonly ending: Ending;
  readonly count: number;
  readonly startedAt: number;
}

const SECONDS = { waiting: 3, usage: 5, ofWork: 5, ofCalls: 10, failureKept: 600 };
/** Work that takes this long may end in a later step. */
const SLOW_MS = 500;
const BUSY_MS = 0.2;
/** A heartbeat lists only this many message patterns whose calls neither fail nor wait. */
const CALM_PATTERNS_MAX = 8;

export class Agent {
  record: Watched;
  subscriptions = '';
  private seq = 0;
  private pending: Pending[] = [];
  private readonly routes = new Map<string, Window>();
  private readonly targets = new Map<string, Window>();
  private readonly ofWork = new Histograms(SECONDS.ofWork);
  private readonly ofCalls = new Histograms(SECONDS.ofCalls);
  private readonly errors: MetErrors;
  private readonly totals = { count: 0, failed: 0, redirected: 0, refused: 0, unmatched: 0, timed: 0, ms: 0 };
  private readonly sent = { count: 0, failed: 0, timed: 0, usageAt: -Infinity };
  private failedStatus: number | undefined;

  constructor(
    names: Readonly<Record<'service' | 'nodeId' | 'version', string>>,
    private readonly startedAt: number,
    private readonly random: SeededRandom,
  ) {
    const { record } = new Process(names.service, names.nodeId, { version: names.version });
    this.record = { ...record, incarnation: unixMsOf(startedAt), changedAtUnixMs: unixMsOf(startedAt) };
    this.errors = new MetErrors(startedAt);
  }

  /** Takes work that begins in that step. Work is counted when it ends. */
  begin(ending: Ending, count: number, { from, until }: Period): void {
    if (ending.ms < SLOW_MS) this.end(ending, count, until);
    else this.pending.push({ ending, count, startedAt: (from + until) / 2 });
  }

  countUnmatched(count: number): void {
    this.totals.count += count;
    this.totals.refused += count;
    this.totals.unmatched += count;
  }

  beat(step: Period, state: Beat['state'] = 'running'): Beat {
    const isOver = ({ ending, startedAt }: Pending): boolean => startedAt + ending.ms / 1000 <= step.until;
    for (const { ending, count } of this.pending.filter(isOver)) this.end(ending, count, step.until);
    this.pending = this.pending.filter((pending) => !isOver(pending));
    const { nodeId, incarnation, service, zone, tags, resources, httpUrl, probeUrl } = this.record;
    const { totals, sent } = this;
    const errorRate = (totals.failed - sent.failed) / Math.max(1, totals.count - sent.count);
    [sent.count, sent.failed] = [totals.count, totals.failed];
    return {
      v: 1,
      nodeId,
      incarnation,
      service,
      zone,
      tags,
      resources,
      httpUrl,
      probeUrl,
      state,
      seq: ++this.seq,
      sentMonoMs: 1000 * (step.until - this.startedAt),
      sentUnixMs: unixMsOf(step.until),
      intervalMs: 1000 * (step.until - step.from),
      mainLagMs: 0,
      vitals: { cpuProcess: 0.1, cpuHost: 0.2, memory: 0.3, eventLoopDelayMs: 2, errorRate, checks: [] },
      results: this.takeResults(step),
    };
  }

  private end({ series, answer, ms, call, met }: Ending, count: number, now: number): void {
    const { totals } = this;
    const failure = typeof answer === 'object' ? answer : undefined;
    const histogram = this.ofWork.of(series);
    if (call !== undefined) this.endCall(call, count, now);
    this.findWindow(this.routes, series, now).add(count, 0, failure);
    totals.count += count;
    if (typeof answer === 'number') {
      this.errors.add(series, count, answer, met);
      if (answer >= 300) {
        const outcome = answer < 400 ? 'redirected' : 'refused';
        totals[outcome] += count;
        histogram.count(outcome, count);
        histogram.vote(answer, count);
      }
    } else {
      totals.failed += count;
      this.failedStatus = Number(answer.code) || undefined;
      histogram.count('failed', count);
      if (answer.class !== 'timeout') return histogram.count('untimed', count);
    }
    const sumMs = histogram.time(count, ms, ms < SLOW_MS ? this.random.next() : undefined);
    histogram.count('busyMs', count * BUSY_MS);
    if (call !== undefined) histogram.use(call.to, count, (sumMs * call.ms) / ms, now);
    totals.timed += count;
    totals.ms += sumMs;
  }

  private endCall({ to, ms, failure }: Call, count: number, now: number): void {
    const histogram = this.ofCalls.of(to);
    const sumMs = histogram.time(count, ms, failure ? undefined : this.random.next());
    this.findWindow(this.targets, to, now).add(count, sumMs, failure);
    if (failure) histogram.count('failed', count);
  }

  private findWindow(windows: Map<string, Window>, name: string, now: number): Window {
    return windows.get(name) ?? windows.set(name, new Window(this.random, now)).get(name)!;
  }

  private takeResults(step: Period): Results {
    const { count, failed, redirected, refused, unmatched, timed, ms } = this.totals;
    const [now, seconds] = [step.until, step.until - step.from];
    const results: Results = { count, failed };
    const [calls, routes, waiting] = [this.listCalls(step), this.listFailingRoutes(step), this.listWaiting(now)];
    const durations = this.ofWork.take(now, seconds).concat(this.ofCalls.take(now, seconds));
    const errors = this.errors.take(now);
    if (calls.length > 0) results.calls = calls;
    if (routes.length > 0) results.routes = routes;
    if (waiting.length > 0) results.waiting = waiting;
    if (durations.length > 0) results.durations = durations;
    if (errors !== undefined) results.errors = errors;
    if (this.subscriptions !== '') results.subscriptions = this.subscriptions;
    if (this.failedStatus !== undefined) results.status = this.failedStatus;
    if (redirected > 0) results.redirected = redirected;
    if (refused > 0) results.refused = refused;
    if (unmatched > 0) results.unmatched = unmatched;
    if (timed === this.sent.timed || now - this.sent.usageAt < SECONDS.usage) return results;
    [this.sent.timed, this.sent.usageAt] = [timed, now];
    const [upMs, busyMs] = [1000 * (now - this.startedAt), timed * BUSY_MS];
    results.usage = { upMs, n: timed, ms: Math.round(ms), busyMs, cpuMs: busyMs, runQueueMs: 0, gcMs: 0 };
    return results;
  }

  private listCalls(step: Period): CallReport[] {
    const calls = Array.from(this.targets, ([to, window]): CallReport => ({ to, ...window.close(step) }));
    for (const { ending, count } of this.pending) {
      const call = calls.find(({ to }) => to === ending.call?.to);
      if (call !== undefined) call.slow = (call.slow ?? 0) + count;
    }
    const rank = ({ failures }: CallReport): number => Math.max(failures?.failed ?? 0, failures?.streak ?? 0);
    const isCalmPattern = ({ to, slow, failures }: CallReport): boolean =>
      to.startsWith(DESTINATION) && !slow && !failures;
    let calmCount = 0;
    return calls
      .sort((a, b) => rank(b) - rank(a) || b.n - a.n)
      .filter((call) => !isCalmPattern(call) || ++calmCount <= CALM_PATTERNS_MAX)
      .slice(0, CALL_TARGETS_MAX);
  }

  private listFailingRoutes(step: Period): RouteReport[] {
    const routes: RouteReport[] = [];
    for (const [route, window] of this.routes) {
      const { n, failures } = window.close(step);
      if (failures !== undefined && failures.lastMs <= 1000 * SECONDS.failureKept)
        routes.push({ route, n, total: window.failedTotal, failures });
    }
    return routes.sort((a, b) => b.failures.failed - a.failures.failed).slice(0, FAILING_ROUTES_MAX);
  }

  private listWaiting(now: number): Waiting[] {
    const byRoute = new Map<string, Waiting & { n: number }>();
    for (const { ending, count, startedAt } of this.pending) {
      if (now - startedAt < SECONDS.waiting) continue;
      const { series: route, call } = ending;
      const waiting = byRoute.get(route) ?? { route, via: call?.to ?? '', n: 0, ms: 1000 * (now - startedAt) };
      waiting.n += count;
      byRoute.set(route, waiting);
    }
    return [...byRoute.values()].slice(0, WAITING_ROUTES_MAX);
  }
}
