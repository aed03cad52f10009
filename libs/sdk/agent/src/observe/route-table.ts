/** The results of each route, handler and job, and how long its answers may take. */
import { FAILING_ROUTES_MAX, type Failures, type RouteReport, TRAFFIC_WINDOW_MS } from '@muster/contracts';
import { originOf } from '../runtime/frames.js';
import { safely } from '../hooks/guards.js';
import { selectBusiest, sumByName } from './busiest.js';
import { CallTable } from './call-table.js';
import { hasContext } from './context.js';
import { ErrorTable } from './error-table.js';
import { ErrorTally } from './error-tally.js';
import type { Failure } from './failure.js';
import { FlowTable } from './flow-table.js';
import { handledBy, withFileError } from './handled-errors.js';
import { type Histogram, Histograms } from './histograms.js';
import { Quotation } from './quotation.js';
import { ResultWindow } from './result-window.js';
import type { Target } from './target.js';
import { blameThrottling } from './throttling.js';
import { HistogramNames, shownWork } from './work-names.js';
import { linked, type Work } from './work.js';

const ROUTES_MAX = 256;
/** A failure with no later request is reported for this long. */
export const KEPT_MS = 600_000;
/** A route that is not known yet may be a long poll, which rarely lasts beyond a minute. */
const HUNG_MS = { known: 10_000, unknown: 65_000 };
const KNOWN_FROM_ANSWERS = 20;
/** A route that idles this long for this share of its answers waits for events, and those may pause. */
const LONG_POLL = { ms: 500, share: 0.1 };
const ABANDONED_MS = 1000;
/** After this many quick answers in a row, an earlier slow one no longer counts as normal for the route. */
const FORGETTING_ANSWERS = 200;
/** It takes so many slow answers to show that a known route is meant to be slow. */
const HABIT_ANSWERS = 3;
/** A route may do without a target only for a while, as when it has a cache. */
const OPTIONAL_MS = 60_000;
/** One task may be a rare long one, so it takes this long to show that its consumer stands still. */
const STUCK = { leastMs: 60_000, timesLongest: 4 };
/** Clients subscribe again by themselves within this time. */
const RESUBSCRIBE_MS = 15_000;
/** A job keeps failing after so many runs in a row, if they have lasted this long. */
const FAILED_RUNS = { count: 3, lastingMs: 20_000 };
/** A schedule runs again, but a queue may never get another job. */
const QUIET_QUEUE_MS = 7_200_000;

interface Route {
  /** The name that `shown` gave it when its histogram was chosen. */
  shownName: string;
  durations: Histogram;
  readonly errors: ErrorTally;
  /** When the newest work began that has succeeded. */
  newestMs: number;
  stuckAtMs: number;
  /** When a message or job of it was last seen under way. */
  runningAtMs: number;
  /** Of its latest failure. It is reported for as long as the route is stuck. */
  target?: Target | undefined;
  readonly results: ResultWindow;
  quotation?: Quotation;
  answers: number;
  idleAnswers: number;
  /** The durations of its slowest answers, the longest first. */
  slowest: number[];
  /** When it has last succeeded although its call to that target had failed. */
  survivedAtMs?: WeakMap<Target, number>;
  quickInARow: number;
}

/** A queue that hangs has no new results, and must not be forgotten for that. */
const usedAtMsOf = ({ results, runningAtMs }: Route): number => Math.max(results.usedAtMs, runningAtMs);
const isJob = (name: string): boolean => name.startsWith('job ');
const keepsFailing = (name: string, { code, streak, streakMs, lastMs }: Failures): boolean =>
  (isJob(name) || (name.startsWith('handler of queue ') && lastMs < QUIET_QUEUE_MS)) &&
  code !== 'hung' &&
  streak >= FAILED_RUNS.count &&
  streakMs - lastMs >= FAILED_RUNS.lastingMs;

export class RouteTable {
  private readonly routes = new Map<string, Route>();
  private readonly histogramNames = new HistogramNames();
  /** These routes were the busiest at the last review, and are not forgotten for new ones. */
  private busiest = new Set<Route>();
  private reviewedAtMs = -Infinity;

  /** A job keeps its histogram, because it matters however rarely it runs. */
  readonly durations = new Histograms({ countMax: ROUTES_MAX, others: 'other routes', everyMs: 5000, isKept: isJob });
  readonly errors: ErrorTable;

  /** `shown` gives the name under which the durations of a route may leave the process. */
  constructor(
    private readonly hasMessages: boolean,
    private readonly shown = (name: string): string => name,
  ) {
    this.errors = new ErrorTable(hasMessages);
  }

  /** The name that a route has in its histogram, and in the counts of errors and flows. */
  readonly show = (name: string): string => this.histogramNames.of(this.shown(name));

  /** From now on, each route is counted under the name that `shown` gives it at present. */
  renameHistograms(): void {
    for (const [name, route] of this.routes) route.shownName = this.shown(name);
    this.chooseHistograms();
  }

  /** Once in each window, gives the busiest routes the places of idle ones. */
  keepBusiest(nowMs: number): void {
    if (nowMs - this.reviewedAtMs < TRAFFIC_WINDOW_MS) return;
    this.reviewedAtMs = nowMs;
    const counts = new Map(Array.from(this.routes.values(), (route) => [route, route.results.countAt(nowMs)]));
    this.busiest = new Set(selectBusiest(counts, ROUTES_MAX));
    const hasNewNames = this.histogramNames.keepBusiest(sumByName(counts, ({ shownName }) => shownName));
    const byHistogram = sumByName(counts, ({ shownName }) => this.histogramNames.of(shownName));
    if (this.durations.keepBusiest(byHistogram) || hasNewNames) this.chooseHistograms();
  }

  has(name: string): boolean {
    return this.routes.has(name);
  }

  succeeded(name: string, nowMs: number, work?: Work, status = 200): void {
    const route = this.route(name);
    route.results.add(nowMs, nowMs - (work?.startedMs ?? nowMs));
    if (work === undefined) return;
    work.name = name;
    route.durations.addWork(work, nowMs, false);
    route.durations.statuses.add(status);
    this.errors.addWork(route.errors, work, status, nowMs);
    FlowTable.current?.addWork(name, work, status < 400);
    route.newestMs = Math.max(route.newestMs, work.startedMs);
    for (const { target, failure, hasRecovered } of work.uses)
      if (failure !== undefined && !hasRecovered) (route.survivedAtMs ??= new WeakMap()).set(target, nowMs);
  }

  failed(name: string, nowMs: number, work: Work, given: Failure): void {
    const failure = withFileError(given, work);
    const { results, durations, survivedAtMs } = this.route(name);
    if (failure.class !== 'timeout') work.isTimed = false;
    work.name = name;
    durations.addWork(work, nowMs, true);
    this.errors.addFailedWork(work, nowMs);
    FlowTable.current?.addWork(name, work, false);
    const isOptional = (target: Target): boolean => nowMs - (survivedAtMs?.get(target) ?? -Infinity) < OPTIONAL_MS;
    const origin =
      safely(() => blameThrottling(failure.error, nowMs) ?? work.originOf(failure, nowMs, isOptional)) ??
      (work.mayHaveTimedOut(failure, nowMs) ? CallTable.current?.blameSilent(nowMs) : undefined);
    if (origin?.failure.class === 'auth' || origin?.failure.class === 'overload') origin.target.refusals.confirm();
    this.route(name).target = origin?.target;
    const handled = origin === undefined ? safely(() => handledBy(work, failure, nowMs)) : undefined;
    (this.route(name).quotation ??= new Quotation(this.hasMessages)).add(failure, handled, nowMs);
    const own = { ...failure, via: hasContext() ? '' : undefined };
    results.add(nowMs, nowMs - work.startedMs, origin === undefined ? own : linked(failure, origin));
  }

  /** Learns from a good answer, also from one that came too late to count. */
  answered(name: string, durationMs: number, request?: Work): void {
    const route = this.route(name);
    route.answers += 1;
    if (
      durationMs >= LONG_POLL.ms &&
      hasContext() &&
      request &&
      request.idleMs(request.startedMs + durationMs) > durationMs / 2
    )
      route.idleAnswers += 1;
    route.quickInARow = durationMs < ABANDONED_MS ? route.quickInARow + 1 : 0;
    // A frequent job may have real work only once a day.
    if (route.quickInARow === FORGETTING_ANSWERS && !isJob(name)) route.slowest = [];
    if (route.answers % FORGETTING_ANSWERS === 0 && name.startsWith('handler ')) route.slowest.shift();
    if (route.quickInARow === 0)
      route.slowest = [...route.slowest, durationMs].sort((a, b) => b - a).slice(0, HABIT_ANSWERS);
  }

  isHung(name: string, waitedMs: number): boolean {
    const { answers = 0, idleAnswers = 0 } = this.routes.get(name) ?? {};
    const isKnown = answers >= KNOWN_FROM_ANSWERS && idleAnswers < LONG_POLL.share * answers;
    return waitedMs >= Math.max(isKnown ? HUNG_MS.known : HUNG_MS.unknown, 2 * this.longestUsualMs(name));
  }

  isFailing(name: string): boolean {
    return (this.routes.get(name)?.results.streak ?? 0) > 0;
  }

  /** Later work has succeeded. */
  isOvertaken(name: string, { startedMs }: Work): boolean {
    return (this.routes.get(name)?.newestMs ?? -Infinity) > startedMs;
  }

  /** For a message or job. `lost`: it will hardly end, while later ones do. */
  verdictOn(
    { name, limitMs = Infinity }: { readonly name: string; readonly limitMs?: number },
    work: Work,
    nowMs: number,
  ): 'running' | 'hung' | 'stuck' | 'lost' {
    const route = this.routes.get(name);
    if (route !== undefined) route.runningAtMs = nowMs;
    const waitedMs = nowMs - work.startedMs;
    if (!this.isHung(name, waitedMs)) return 'running';
    const { answers = 0, slowest: [longestMs = 0] = [] } = route ?? {};
    if (answers === 0) return waitedMs < limitMs ? 'running' : 'stuck';
    const stuckMs = Math.max(STUCK.leastMs, STUCK.timesLongest * longestMs);
    // Later runs of a job may only have seen that this one is under way.
    if (this.isOvertaken(name, work)) return waitedMs < stuckMs + KEPT_MS ? 'running' : isJob(name) ? 'stuck' : 'lost';
    return waitedMs < stuckMs ? 'hung' : 'stuck';
  }

  /** Holds for the report of that time. */
  stuck(name: string, nowMs: number): void {
    this.route(name).stuckAtMs = nowMs;
  }

  /** Its consumer has had no subscription since then. */
  lost(name: string, nowMs: number, sinceMs: number, failure: Failure): void {
    if (nowMs - sinceMs < RESUBSCRIBE_MS) return;
    const { stuckAtMs, results } = this.route(name);
    if (stuckAtMs < sinceMs || results.streak === 0) results.add(nowMs, 0, failure);
    this.stuck(name, nowMs);
  }

  /** Whether a caller who leaves after this time could have expected an answer. */
  isAbandoned(name: string, waitedMs: number): boolean {
    return waitedMs >= Math.max(ABANDONED_MS, this.longestUsualMs(name));
  }

  /** Where `namesOf` gives several routes one name, the worst stands for them. */
  report(nowMs: number, namesOf: (routes: string[]) => string[]): RouteReport[] {
    const failing = [...this.routes]
      .flatMap(([route, { results, stuckAtMs, target, quotation }]) => {
        const { n, failures } = results.failedTotal === 0 ? { n: 0, failures: undefined } : results.figures(nowMs);
        if (failures === undefined) return [];
        const isStuck = stuckAtMs === nowMs || keepsFailing(route, failures);
        if (isStuck && target !== undefined) target.usedAtMs = nowMs;
        if (failures.lastMs > KEPT_MS && !isStuck) return [];
        return {
          route,
          n,
          total: results.failedTotal,
          ...(isStuck && { isStuck }),
          failures: quotation?.addedTo(failures) ?? failures,
        };
      })
      .sort(
        (a, b) =>
          Number(b.isStuck ?? 0) - Number(a.isStuck ?? 0) ||
          b.failures.failed - a.failures.failed ||
          b.failures.streak - a.failures.streak,
      );
    const names = namesOf(failing.map(({ route }) => route));
    const byName = new Map<string, RouteReport>();
    for (const [at, report] of failing.entries()) {
      const route = shownWork(names[at] ?? '');
      const worse = byName.get(route);
      byName.set(route, { ...(worse ?? report), route, total: report.total + (worse?.total ?? 0) });
    }
    return [...byName.values()].slice(0, FAILING_ROUTES_MAX);
  }

  private longestUsualMs(name: string): number {
    const { answers = 0, slowest = [] } = this.routes.get(name) ?? {};
    return slowest[answers < KNOWN_FROM_ANSWERS ? 0 : HABIT_ANSWERS - 1] ?? 0;
  }

  private chooseHistograms(): void {
    for (const route of this.routes.values())
      route.durations = this.durations.of(this.histogramNames.of(route.shownName));
  }

  private route(name: string): Route {
    const known = this.routes.get(name);
    if (known !== undefined) return known;
    if (this.routes.size >= ROUTES_MAX) {
      const byAge = [...this.routes]
        .filter(([, route]) => !this.busiest.has(route))
        .sort(([, a], [, b]) => usedAtMsOf(a) - usedAtMsOf(b));
      for (const [oldest] of byAge.slice(0, ROUTES_MAX / 4)) this.routes.delete(oldest);
    }
    const shownName = this.shown(name);
    const route = {
      shownName,
      results: new ResultWindow(this.hasMessages, (error) => safely(() => originOf(error))),
      durations: this.durations.of(this.histogramNames.of(shownName)),
      errors: new ErrorTally(name),
      newestMs: -Infinity,
      stuckAtMs: -Infinity,
      runningAtMs: -Infinity,
      answers: 0,
      idleAnswers: 0,
      slowest: [],
      quickInARow: 0,
    };
    this.routes.set(name, route);
    return route;
  }
}
