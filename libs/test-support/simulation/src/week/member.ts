/** A process of the week, whose heartbeats say what the agent would. */
import { type Beat, CALL_TARGETS_MAX, type CallReport, type Results, type RouteReport } from '@muster/contracts';
import type { Watched } from '@muster/problems';
import { Process } from '../incidents/process.js';
import type { SeededRandom } from '../seeded-random.js';
import { type Period, unixMsOf } from './calendar.js';
import { Histogram, Histograms } from './histograms.js';
import { type Answer, type Failure, isInTotals, isMessage, isRequest, type MetError } from './services.js';
import { Window } from './window.js';

/** Work or calls with the same fate. */
export interface Batch {
  readonly count: number;
  readonly ms: number;
  readonly answer: Answer;
  readonly uses: readonly { readonly to: string; readonly ms: number }[];
  /** An incident has changed its fate. */
  readonly isHarmed: boolean;
  readonly met?: MetError | undefined;
  /** Replaces the topic to which the work sends. Null: it sends nothing. */
  readonly sendsTo?: string | null | undefined;
}

export const failureIn = ({ answer }: Batch): Failure | undefined => (typeof answer === 'object' ? answer : undefined);

const TARGETS_MAX = 64;
const KEPT_SECONDS = 600;
const BUSY_MS = 2;
const UNSENT = new Histogram('');
const rankOf = ({ to, failures }: CallReport): number =>
  to.startsWith('postgres') ? 1e9 : Math.max(failures?.failed ?? 0, failures?.streak ?? 0);

export class Member {
  record: Watched;
  isServing = true;
  hasIgnoredStop = false;
  private seq = 0;
  private readonly routes = new Map<string, Window>();
  /** The least recently used first. */
  private readonly targets = new Map<string, { readonly window: Window; baselineMs: number }>();
  private readonly ofWork = new Histograms(5);
  private readonly ofCalls = new Histograms(10);
  private readonly totals = { count: 0, failed: 0, redirected: 0, refused: 0, unmatched: 0, timed: 0, ms: 0 };
  private readonly sent = { count: 0, failed: 0, timed: 0, usageAt: -Infinity };

  constructor(
    service: string,
    nodeId: string,
    readonly version: string,
    readonly startedAt: number,
    private readonly random: SeededRandom,
  ) {
    const atUnixMs = unixMsOf(startedAt);
    this.record = {
      ...new Process(service, nodeId, { version }).record,
      incarnation: atUnixMs,
      changedAtUnixMs: atUnixMs,
    };
  }

  get isGone(): boolean {
    return this.record.status === 'DOWN' || this.record.status === 'LEFT';
  }

  called(to: string, batch: Batch, now: number): void {
    const { targets, random } = this;
    const { count, ms } = batch;
    const failure = failureIn(batch);
    const target = targets.get(to) ?? { window: new Window(random, now), baselineMs: 0 };
    if (targets.size >= TARGETS_MAX && !targets.delete(to)) targets.delete(targets.keys().next().value!);
    targets.set(to, target);
    // The agent sends no histogram for the pattern of a message.
    const histogram = isMessage(to) ? UNSENT : this.ofCalls.of(to);
    const isSlow = target.baselineMs > 0 && ms >= Math.max(500, 5 * target.baselineMs);
    target.window.add(count, histogram.time(count, ms, failure ? undefined : random.next()), failure, isSlow);
    if (failure) return histogram.count('failed', count);
    const weight = isSlow ? Math.min(0.1, (now - target.window.usedAt) / 3600) : 1 - 0.9 ** count;
    target.baselineMs += (ms - target.baselineMs) * (target.baselineMs === 0 ? 1 : weight);
  }

  worked(name: string, batch: Batch, now: number): void {
    const { routes, totals, random } = this;
    const { count, ms, answer } = batch;
    const failure = failureIn(batch);
    if (isInTotals(name)) {
      totals.count += count;
      if (failure) totals.failed += count;
    }
    const status = answer === 'unmatched' ? 404 : typeof answer === 'number' && answer !== 304 ? answer : 200;
    const outcome = status < 400 ? 'redirected' : 'refused';
    if (status >= 300) totals[outcome] += count;
    if (answer === 'unmatched' || (answer === 404 && isRequest(name) && !routes.has(name)))
      return void (totals.unmatched += count);
    if (!routes.has(name)) routes.set(name, new Window(random, now));
    routes.get(name)!.add(count, 0, failure);
    const histogram = this.ofWork.of(name);
    if (status >= 300) {
      histogram.count(outcome, count);
      histogram.vote(status, count);
    }
    if (failure) histogram.count('failed', count);
    if (failure && failure.class !== 'timeout') return histogram.count('untimed', count);
    const sumMs = histogram.time(count, ms, failure ? undefined : random.next());
    histogram.count('busyMs', count * BUSY_MS);
    for (const use of batch.uses) histogram.use(use.to, count, (sumMs * use.ms) / ms, now);
    totals.timed += count;
    totals.ms += sumMs;
  }

  beat(step: Period, state: Beat['state'] = 'running'): Beat {
    const { nodeId, incarnation, service, zone, tags, resources, httpUrl, probeUrl } = this.record;
    const { totals, sent, hasIgnoredStop } = this;
    const errorRate = (totals.failed - sent.failed) / Math.max(1, totals.count - sent.count);
    sent.count = totals.count;
    sent.failed = totals.failed;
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
      hasIgnoredStop,
      seq: ++this.seq,
      sentMonoMs: 1000 * step.until,
      sentUnixMs: unixMsOf(step.until),
      intervalMs: 1000 * (step.until - step.from),
      mainLagMs: 0,
      vitals: { cpuProcess: 0.1, cpuHost: 0.2, memory: 0.3, eventLoopDelayMs: 2, errorRate, checks: [] },
      results: this.routes.size + totals.count > 0 ? this.results(step) : undefined,
    };
  }

  private results(step: Period): Results {
    const { count, failed, redirected, refused, unmatched, timed, ms } = this.totals;
    const { sent } = this;
    const now = step.until;
    const calls = this.calls(step);
    const routes = this.failingRoutes(step, calls);
    const durations = this.ofWork.take(now, now - step.from).concat(this.ofCalls.take(now, now - step.from));
    const results: Results = { count, failed };
    if (calls.length > 0) results.calls = calls;
    if (routes.length > 0) results.routes = routes;
    if (durations.length > 0) results.durations = durations;
    if (failed > 0) results.status = 500;
    if (redirected > 0) results.redirected = redirected;
    if (refused > 0) results.refused = refused;
    if (unmatched > 0) results.unmatched = unmatched;
    if (timed === sent.timed || now - sent.usageAt < 5) return results;
    [sent.timed, sent.usageAt] = [timed, now];
    const busyMs = timed * BUSY_MS;
    results.usage = {
      upMs: 1000 * (now - this.startedAt),
      n: timed,
      ms: Math.round(ms),
      busyMs,
      cpuMs: busyMs,
      runQueueMs: 0,
      gcMs: 0,
    };
    return results;
  }

  private calls(step: Period): CallReport[] {
    const calls: CallReport[] = [];
    for (const [to, { window }] of this.targets) {
      const figures = window.close(step);
      if (step.until - window.usedAt < KEPT_SECONDS) calls.push({ to, ...figures });
    }
    return calls.sort((a, b) => rankOf(b) - rankOf(a) || b.n - a.n).slice(0, CALL_TARGETS_MAX);
  }

  private failingRoutes(step: Period, calls: readonly CallReport[]): RouteReport[] {
    const routes: RouteReport[] = [];
    for (const [route, window] of this.routes) {
      const { n, failures } = window.close(step);
      if (failures === undefined) continue;
      const isStuck = !isInTotals(route) && failures.streak >= 3 && failures.streakMs - failures.lastMs >= 20_000;
      if (failures.via && !calls.some(({ to }) => to === failures.via)) delete failures.via;
      if (!isRequest(route)) failures.code = failures.class === 'bug' ? 'TypeError' : 'Error';
      if (isStuck || failures.lastMs <= 1000 * KEPT_SECONDS)
        routes.push({ route, n, total: window.failedTotal, ...(isStuck && { isStuck }), failures });
    }
    return routes.sort((a, b) => b.failures.failed - a.failures.failed);
  }
}
