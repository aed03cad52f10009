/** The results of each route, and how long its answers may take. */
import { FAILING_ROUTES_MAX, ROUTE_LENGTH_MAX, type RouteReport } from '@muster/contracts';
import { originOf } from '../runtime/frames.js';
import { safely } from '../hooks/guards.js';
import { hasContext } from './context.js';
import type { Failure } from './failure.js';
import { ResultWindow } from './result-window.js';
import type { Target } from './target.js';
import { linked, type Work } from './work.js';

const ROUTES_MAX = 256;
/** A failure with no later request is reported for this long. */
export const KEPT_MS = 600_000;
/** A route that is not known yet may be a long poll, which rarely lasts beyond a minute. */
const HUNG_MS = { known: 10_000, unknown: 65_000 };
const KNOWN_FROM_ANSWERS = 20;
const ABANDONED_MS = 1000;
/** After this many quick answers in a row, an earlier slow one no longer counts as normal for the route. */
const FORGETTING_ANSWERS = 200;
/** It takes so many slow answers to show that a known route is meant to be slow. */
const HABIT_ANSWERS = 3;
/** A route may do without a target only for a while, as when it has a cache. */
const OPTIONAL_MS = 60_000;

interface Route {
  readonly results: ResultWindow;
  answers: number;
  /** The durations of its slowest answers, the longest first. */
  slowest: number[];
  /** When it has last succeeded although its call to that target had failed. */
  survivedAtMs?: WeakMap<Target, number>;
  quickInARow: number;
}

export class RouteTable {
  private readonly routes = new Map<string, Route>();

  constructor(private readonly hasMessages: boolean) {}

  has(name: string): boolean {
    return this.routes.has(name);
  }

  succeeded(name: string, nowMs: number, work?: Work): void {
    const route = this.route(name);
    route.results.add(nowMs, nowMs - (work?.startedMs ?? nowMs));
    for (const { target, failure, hasRecovered } of work?.uses ?? [])
      if (failure !== undefined && !hasRecovered) (route.survivedAtMs ??= new WeakMap()).set(target, nowMs);
  }

  failed(name: string, nowMs: number, work: Work, failure: Failure): void {
    const { results, survivedAtMs } = this.route(name);
    const isOptional = (target: Target): boolean => nowMs - (survivedAtMs?.get(target) ?? -Infinity) < OPTIONAL_MS;
    const origin = safely(() => work.originOf(failure, nowMs, isOptional));
    if (origin?.failure.class === 'auth' || origin?.failure.class === 'overload') origin.target.refusals.confirm();
    const own = { ...failure, via: hasContext() ? '' : undefined };
    results.add(nowMs, nowMs - work.startedMs, origin === undefined ? own : linked(failure, origin));
  }

  /** Learns from a good answer, also from one that came too late to count. */
  answered(name: string, durationMs: number): void {
    const route = this.route(name);
    route.answers += 1;
    route.quickInARow = durationMs < ABANDONED_MS ? route.quickInARow + 1 : 0;
    if (route.quickInARow === FORGETTING_ANSWERS) route.slowest = [];
    if (route.quickInARow === 0)
      route.slowest = [...route.slowest, durationMs].sort((a, b) => b - a).slice(0, HABIT_ANSWERS);
  }

  isHung(name: string, waitedMs: number): boolean {
    const { answers = 0 } = this.routes.get(name) ?? {};
    return (
      waitedMs >=
      Math.max(answers >= KNOWN_FROM_ANSWERS ? HUNG_MS.known : HUNG_MS.unknown, 2 * this.longestUsualMs(name))
    );
  }

  /** Whether a caller who leaves after this time could have expected an answer. */
  isAbandoned(name: string, waitedMs: number): boolean {
    return waitedMs >= Math.max(ABANDONED_MS, this.longestUsualMs(name));
  }

  /** Where `namesOf` gives several routes one name, the worst stands for them. */
  report(nowMs: number, namesOf: (routes: string[]) => string[]): RouteReport[] {
    const failing = [...this.routes]
      .flatMap(([route, { results }]) => {
        const { n, failures } = results.figures(nowMs);
        return failures === undefined || failures.lastMs > KEPT_MS
          ? []
          : { route, n, total: results.failedTotal, failures };
      })
      .sort(({ failures: a }, { failures: b }) => b.failed - a.failed || b.streak - a.streak);
    const names = namesOf(failing.map(({ route }) => route));
    const byName = new Map<string, RouteReport>();
    for (const [at, report] of failing.entries()) {
      const route = names[at]?.slice(0, ROUTE_LENGTH_MAX) ?? '';
      const worse = byName.get(route);
      byName.set(route, { ...(worse ?? report), route, total: report.total + (worse?.total ?? 0) });
    }
    return [...byName.values()].slice(0, FAILING_ROUTES_MAX);
  }

  private longestUsualMs(name: string): number {
    const { answers = 0, slowest = [] } = this.routes.get(name) ?? {};
    return slowest[answers < KNOWN_FROM_ANSWERS ? 0 : HABIT_ANSWERS - 1] ?? 0;
  }

  private route(name: string): Route {
    const known = this.routes.get(name);
    if (known !== undefined) return known;
    if (this.routes.size >= ROUTES_MAX) {
      const byAge = [...this.routes].sort(([, a], [, b]) => a.results.usedAtMs - b.results.usedAtMs);
      for (const [oldest] of byAge.slice(0, ROUTES_MAX / 4)) this.routes.delete(oldest);
    }
    const route = {
      results: new ResultWindow(this.hasMessages, (error) => safely(() => originOf(error))),
      answers: 0,
      slowest: [],
      quickInARow: 0,
    };
    this.routes.set(name, route);
    return route;
  }
}
