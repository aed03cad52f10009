/** Counts the results of each route, handler and job in a bounded table, and reports those that fail. */
import type { Failures, RouteReport } from '@muster/contracts';
import type { CountedTarget } from '../calls/counted-target.js';
import { HurtTable, UNWRITTEN } from '../clients/hurt-table.js';
import { deriveClientKey } from '../clients/sketch.js';
import type { ErrorTable } from './error-table.js';
import { ErrorTally } from './error-tally.js';
import type { Failure } from '../failure.js';
import { selectBusiest, sumByName } from '../figures/busiest.js';
import type { Histogram } from '../figures/histogram.js';
import { Histograms } from '../figures/histograms.js';
import { ResultWindow } from '../figures/result-window.js';
import { classifyAnswer } from '../figures/statuses.js';
import { FAILING_ROUTES_MAX, TRAFFIC_WINDOW_MS } from '../limits.js';
import { HistogramNames } from '../names/work-names.js';
import type { Sight } from '../sight.js';
import { AnswerTimes, type IdleMeter, isJob, type TaskVerdict } from './answer-times.js';
import { type Evidence, findOrigin, linkFailure } from './blame.js';
import type { CountedWork } from './counted-work.js';
import type { FlowTable } from './flow-table.js';
import type { WorkOutcome } from './outcome.js';
import { Quotation } from './quotation.js';

const ROUTES_MAX = 256;
/** A failure after which the route gets no more requests is reported for this long. */
export const FAILURE_KEPT_MS = 600_000;
/**
 * If a route succeeds although its call to a target has failed, that target is not blamed for this long. It is not
 * excused for good, because the route may have relied on a cache that expires.
 */
const OPTIONAL_MS = 60_000;
/** A lost subscription counts as a failure only after this time, because clients subscribe again by themselves. */
const RESUBSCRIBE_MS = 15_000;
/** A job or queue keeps failing once `count` runs in a row have failed, over a time of at least `lastingMs`. */
const FAILED_RUNS = { count: 3, lastingMs: 20_000 };
/** A queue stops counting as failing after this time without a job, because it may never get another one. */
const QUIET_QUEUE_MS = 7_200_000;

interface Route {
  /** The name under which the route could leave the process when its histogram was chosen. */
  shownName: string;
  durations: Histogram;
  readonly results: ResultWindow;
  readonly errors: ErrorTally;
  readonly answerTimes: AnswerTimes;
  quotation?: Quotation;
  /** The time at which the newest work began that has succeeded. */
  newestSuccessMs: number;
  /** The time of the latest report in which the route was stuck. */
  stuckAtMs: number;
  /** The time at which a message or job of the route was last seen under way. */
  runningAtMs: number;
  /** The target on which the route has last failed. The target is reported for as long as the route is stuck. */
  blamedTarget?: CountedTarget | undefined;
  /** Maps a target to the time at which the route has last succeeded although its call to the target had failed. */
  survivedAtMs?: WeakMap<CountedTarget, number>;
}

export interface RouteTableParts {
  readonly sight: Sight;
  readonly errors: ErrorTable;
  readonly flows: FlowTable;
  /** Returns the name of a route with those segments of its path masked that may be data. */
  readonly maskRoute: (name: string) => string;
}

/** Work under way counts as a use, so that a queue which hangs is not forgotten for its lack of results. */
const findLastUseMs = ({ results, runningAtMs }: Route): number => Math.max(results.usedAtMs, runningAtMs);

function keepsFailing(name: string, { code, streak, streakMs, lastMs }: Failures): boolean {
  const willRunAgain = isJob(name) || (name.startsWith('handler of queue ') && lastMs < QUIET_QUEUE_MS);
  const hasLasted = streak >= FAILED_RUNS.count && streakMs - lastMs >= FAILED_RUNS.lastingMs;
  return willRunAgain && code !== 'hung' && hasLasted;
}

type FailingRoute = RouteReport & { readonly total: number };

const compareWorstFirst = (a: RouteReport, b: RouteReport): number =>
  Number(b.isStuck ?? 0) - Number(a.isStuck ?? 0) ||
  b.failures.failed - a.failures.failed ||
  b.failures.streak - a.failures.streak;

export class RouteTable {
  /** A job always keeps its histogram, because a job matters however rarely it runs. */
  readonly durations = new Histograms({ countMax: ROUTES_MAX, others: 'other routes', everyMs: 5000, isKept: isJob });
  readonly hurt = new HurtTable();
  private readonly routes = new Map<string, Route>();
  private readonly histogramNames: HistogramNames;
  /** These routes were the busiest at the last review, so they never make room for a new route. */
  private busiest = new Set<Route>();
  private reviewedAtMs = -Infinity;

  constructor(private readonly parts: RouteTableParts) {
    this.histogramNames = new HistogramNames(parts.sight.names);
  }

  /** Returns the name that a route has in its histogram, and in the counts of errors and flows. */
  readonly show = (name: string): string => this.histogramNames.of(this.parts.maskRoute(name));

  has(name: string): boolean {
    return this.routes.has(name);
  }

  /** Counts work that has ended. */
  count(name: string, nowMs: number, work: CountedWork, outcome: WorkOutcome): void {
    work.name = name;
    switch (outcome.is) {
      case 'succeeded':
        return this.countSuccess(name, nowMs, work, outcome.status ?? 200);
      case 'failed':
        return this.countFailure(name, nowMs, work, outcome.failure, outcome.evidence ?? {});
      case 'unknown':
        return this.countUnknown(name, nowMs, work);
    }
  }

  /** Ends the route's streak of failures, when there is a sign that it works but no work to count under its name. */
  endStreak(name: string, nowMs: number): void {
    this.findOrAdd(name).results.add(nowMs, 0);
  }

  /** Counts the client of a request that was answered with 404 and belongs to no route. */
  unmatched(work: CountedWork, nowMs: number): void {
    work.lostAtMs = nowMs;
    this.hurt.add('', 'refused', work.client);
  }

  /** Learns from the duration of a good answer, even if the answer came so late that it was counted as hung. */
  answered(name: string, durationMs: number, request?: IdleMeter): void {
    this.findOrAdd(name).answerTimes.learn(durationMs, this.parts.sight.hasContext() ? request : undefined);
  }

  isHung(name: string, waitedMs: number): boolean {
    return this.findAnswerTimes(name).isHung(waitedMs);
  }

  /** True if a caller who leaves after this time could have expected an answer by then. */
  isAbandoned(name: string, waitedMs: number): boolean {
    return this.findAnswerTimes(name).isAbandoned(waitedMs);
  }

  /** True if the latest work of the route has failed. */
  isFailing(name: string): boolean {
    return (this.routes.get(name)?.results.streak ?? 0) > 0;
  }

  /** True if work of the route that began after the given work has succeeded. */
  isOvertaken(name: string, { startedMs }: CountedWork): boolean {
    return (this.routes.get(name)?.newestSuccessMs ?? -Infinity) > startedMs;
  }

  /** Judges a message or job that is under way. `limitMs` applies only to work that has never ended yet. */
  judgeTask(name: string, work: CountedWork, nowMs: number, limitMs = Infinity): TaskVerdict {
    const route = this.routes.get(name);
    if (route !== undefined) route.runningAtMs = nowMs;
    return this.findAnswerTimes(name).judgeTask(nowMs - work.startedMs, limitMs, this.isOvertaken(name, work));
  }

  /** Marks the route as stuck. The mark holds only for the report that is made at the same `nowMs`. */
  markStuck(name: string, nowMs: number): void {
    this.findOrAdd(name).stuckAtMs = nowMs;
  }

  /** Notes that the consumer of a queue has had no subscription since `sinceMs`. That counts as one failure. */
  markUnsubscribed(name: string, nowMs: number, sinceMs: number, failure: Failure): void {
    if (nowMs - sinceMs < RESUBSCRIBE_MS) return;
    const { stuckAtMs, results } = this.findOrAdd(name);
    if (stuckAtMs < sinceMs || results.streak === 0) results.add(nowMs, 0, failure);
    this.markStuck(name, nowMs);
  }

  /** From now on, counts the durations of each route under the name that `maskRoute` gives it at present. */
  renameHistograms(): void {
    for (const [name, route] of this.routes) route.shownName = this.parts.maskRoute(name);
    this.chooseHistograms();
  }

  /** Gives the busiest routes the histograms of idle ones. Call it for every heartbeat; it acts once in each window. */
  keepBusiest(nowMs: number): void {
    if (nowMs - this.reviewedAtMs < TRAFFIC_WINDOW_MS) return;
    this.reviewedAtMs = nowMs;
    const counts = new Map(Array.from(this.routes.values(), (route) => [route, route.results.countAt(nowMs)]));
    this.busiest = new Set(selectBusiest(counts, ROUTES_MAX));
    const hasNewNames = this.histogramNames.keepBusiest(sumByName(counts, ({ shownName }) => shownName));
    const byHistogram = sumByName(counts, ({ shownName }) => this.histogramNames.of(shownName));
    if (this.durations.keepBusiest(byHistogram) || hasNewNames) this.chooseHistograms();
  }

  /** Reports the failing routes, the worst first. If several routes get the same masked name, the worst stands for all. */
  report(nowMs: number): RouteReport[] {
    const failing = [...this.routes].flatMap(([name, route]) => reportRoute(name, route, nowMs) ?? []);
    const byName = new Map<string, RouteReport>();
    for (const report of failing.sort(compareWorstFirst)) {
      const route = this.parts.sight.names.showWork(this.parts.maskRoute(report.route));
      const worse = byName.get(route);
      byName.set(route, { ...(worse ?? report), route, total: report.total + (worse?.total ?? 0) });
    }
    return [...byName.values()].slice(0, FAILING_ROUTES_MAX);
  }

  private countSuccess(name: string, nowMs: number, work: CountedWork, status: number): void {
    const route = this.findOrAdd(name);
    route.results.add(nowMs, nowMs - work.startedMs);
    const { sight, errors, flows } = this.parts;
    route.durations.addWork(work, nowMs, false, sight.hasContext());
    route.durations.statuses.add(status);
    const outcome = classifyAnswer(status);
    if (outcome !== undefined) this.hurt.add(name, outcome, work.client);
    if (outcome !== 'refused' && work.client !== undefined) route.durations.addServed(work.client, nowMs);
    errors.addWork(route.errors, work, status, nowMs);
    flows.addWork(name, work, status < 400);
    route.newestSuccessMs = Math.max(route.newestSuccessMs, work.startedMs);
    for (const { target, failure, hasRecovered, retriedCount, unfinished } of work.uses) {
      if (failure !== undefined && !hasRecovered) (route.survivedAtMs ??= new WeakMap()).set(target, nowMs);
      if (retriedCount > 0) target.durations?.addRetried(retriedCount);
      // Work without a known client counts as a client of its own.
      if (unfinished?.isWrite && outcome !== 'refused')
        this.hurt.add(target.url, UNWRITTEN, work.client ?? deriveClientKey(String(work.startedMs)));
    }
  }

  /** Links the failure to the call that is to blame, if there is one. */
  private countFailure(name: string, nowMs: number, work: CountedWork, failure: Failure, evidence: Evidence): void {
    const { sight, errors, flows } = this.parts;
    const route = this.findOrAdd(name);
    // Only a timeout keeps its duration, because work that fails at once would make the route look quick.
    if (failure.class !== 'timeout') work.isTimed = false;
    route.durations.addWork(work, nowMs, true, sight.hasContext());
    this.hurt.add(name, 'failed', work.client);
    errors.addFailedWork(work, failure.error, nowMs);
    flows.addWork(name, work, false);

    const isOptional = (target: CountedTarget): boolean =>
      nowMs - (route.survivedAtMs?.get(target) ?? -Infinity) < OPTIONAL_MS;
    const origin = findOrigin(work, failure, evidence, isOptional, nowMs);
    if (origin?.failure.class === 'auth' || origin?.failure.class === 'overload') origin.target.refusals.confirm();
    route.blamedTarget = origin?.target;
    route.quotation ??= new Quotation(sight.errors);
    route.quotation.add(failure, origin ? undefined : evidence.findHandled?.(), nowMs);
    // An empty `via` says that no call was at fault, which only a shell with a context can know.
    const counted = origin
      ? linkFailure(failure, origin, evidence)
      : { ...failure, via: sight.hasContext() ? '' : undefined };
    route.results.add(nowMs, nowMs - work.startedMs, counted);
  }

  /** Such work teaches nothing but its duration: it excuses no target, and is no input that owes an output. */
  private countUnknown(name: string, nowMs: number, work: CountedWork): void {
    const { sight, errors, flows } = this.parts;
    const route = this.findOrAdd(name);
    route.results.addUnknown(nowMs, nowMs - work.startedMs);
    route.durations.addWork(work, nowMs, false, sight.hasContext());
    route.durations.unknown += 1;
    errors.addUnknownWork(work, nowMs);
    flows.addSentBy(name, work);
  }

  private findAnswerTimes(name: string): AnswerTimes {
    return this.routes.get(name)?.answerTimes ?? new AnswerTimes(name);
  }

  private chooseHistograms(): void {
    for (const route of this.routes.values())
      route.durations = this.durations.of(this.histogramNames.of(route.shownName));
  }

  private findOrAdd(name: string): Route {
    const known = this.routes.get(name);
    if (known !== undefined) return known;
    if (this.routes.size >= ROUTES_MAX) this.forgetIdlest();
    const shownName = this.parts.maskRoute(name);
    const route = {
      shownName,
      results: new ResultWindow(this.parts.sight.errors, 'work'),
      durations: this.durations.of(this.histogramNames.of(shownName)),
      errors: new ErrorTally(name),
      answerTimes: new AnswerTimes(name),
      newestSuccessMs: -Infinity,
      stuckAtMs: -Infinity,
      runningAtMs: -Infinity,
    };
    this.routes.set(name, route);
    return route;
  }

  /** Forgets a quarter of the table at once, so that a scanner's paths do not cause a sort for every request. */
  private forgetIdlest(): void {
    const idlestFirst = [...this.routes]
      .filter(([, route]) => !this.busiest.has(route))
      .sort(([, a], [, b]) => findLastUseMs(a) - findLastUseMs(b));
    for (const [name] of idlestFirst.slice(0, ROUTES_MAX / 4)) this.routes.delete(name);
  }
}

function reportRoute(name: string, route: Route, nowMs: number): FailingRoute | undefined {
  const { results, stuckAtMs, blamedTarget, quotation } = route;
  if (results.failedTotal === 0) return undefined;
  const { n, failures } = results.figures(nowMs);
  const unknown = results.countUnknownAt(nowMs);
  if (failures === undefined) return undefined;
  const isStuck = stuckAtMs === nowMs || keepsFailing(name, failures);
  if (isStuck && blamedTarget !== undefined) blamedTarget.usedAtMs = nowMs;
  if (failures.lastMs > FAILURE_KEPT_MS && !isStuck) return undefined;
  return {
    route: name,
    n,
    ...(unknown > 0 && { unknown }),
    total: results.failedTotal,
    ...(isStuck && { isStuck }),
    failures: quotation?.addTo(failures) ?? failures,
  };
}
