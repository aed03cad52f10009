/** The results of each route, and how long its answers may take. */
import { FAILING_ROUTES_MAX, ROUTE_LENGTH_MAX, type RouteReport } from '@muster/contracts';
import { originOf } from '../engine/frames.js';
import { safely } from '../hooks/guards.js';
import { type Failure, ResultWindow } from '../vitals/result-window.js';

const ROUTES_MAX = 256;
/** A failure with no later request is reported for this long. */
const KEPT_MS = 600_000;
/** A route that is not known yet may be a long poll, which rarely lasts beyond a minute. */
const HUNG_MS = { known: 10_000, unknown: 65_000 };
const KNOWN_FROM_ANSWERS = 20;
const ABANDONED_MS = 1000;
/** After this many quick answers in a row, an earlier slow one no longer counts as normal for the route. */
const FORGETTING_ANSWERS = 200;

interface Route {
  readonly results: ResultWindow;
  answers: number;
  slowestMs: number;
  quickInARow: number;
}

export class RouteTable {
  private readonly routes = new Map<string, Route>();

  constructor(private readonly hasMessages: boolean) {}

  has(name: string): boolean {
    return this.routes.has(name);
  }

  add(name: string, nowMs: number, failure?: Failure): void {
    this.route(name).results.add(nowMs, 0, failure);
  }

  /** Learns from a good answer, also from one that came too late to count. */
  answered(name: string, durationMs: number): void {
    const route = this.route(name);
    route.answers += 1;
    route.quickInARow = durationMs < ABANDONED_MS ? route.quickInARow + 1 : 0;
    route.slowestMs = route.quickInARow >= FORGETTING_ANSWERS ? 0 : Math.max(route.slowestMs, durationMs);
  }

  isHung(name: string, waitedMs: number): boolean {
    const { answers = 0, slowestMs = 0 } = this.routes.get(name) ?? {};
    return waitedMs >= Math.max(answers >= KNOWN_FROM_ANSWERS ? HUNG_MS.known : HUNG_MS.unknown, 2 * slowestMs);
  }

  /** Whether a caller who leaves after this time could have expected an answer. */
  isAbandoned(name: string, waitedMs: number): boolean {
    return waitedMs >= Math.max(ABANDONED_MS, this.routes.get(name)?.slowestMs ?? 0);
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
      slowestMs: 0,
      quickInARow: 0,
    };
    this.routes.set(name, route);
    return route;
  }
}
