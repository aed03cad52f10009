/**
 * This file gives a bug its own figures when it follows the outage of a called server. An agent counts one streak of
 * failures for a route, whatever their errors are, and describes the commonest recent error. The bug would therefore
 * inherit the count and the beginning of the outage.
 */
import type { Results, RouteReport } from '@muster/contracts';
import { classifyFailure } from '../ledger/failure-class.js';
import { STOPPED } from '../policy/index.js';

/** Describes the part of a route's streak that came before its bug. */
interface EarlierPart {
  readonly count: number;
  readonly ms: number;
  /** This is the whole streak in the latest heartbeat. A shorter streak is a new one. */
  readonly streak: number;
}

export class OwnStreaks {
  /** Holds the failing routes of the latest heartbeat, without the failures that came before a bug. */
  routes: readonly RouteReport[] = [];
  private earlierParts = new Map<string, EarlierPart>();

  take({ routes = [], calls = [] }: Results): void {
    const earlierParts = new Map<string, EarlierPart>();
    this.routes = routes.map((report) => {
      const { route, failures } = report;
      if (failures.via || classifyFailure(failures) !== 'bug') return report;
      const earlier = this.earlierParts.get(route) ?? this.findEarlierPart(report, calls);
      if (earlier === undefined || failures.streak < earlier.streak) return report;
      earlierParts.set(route, { ...earlier, streak: failures.streak });
      return omitEarlierPart(report, earlier);
    });
    this.earlierParts = earlierParts;
  }

  /** Returns undefined unless the route has failed on a call until now, and that call has stopped failing. */
  private findEarlierPart(
    { route, failures }: RouteReport,
    calls: NonNullable<Results['calls']>,
  ): EarlierPart | undefined {
    const before = this.routes.find((report) => report.route === route)?.failures;
    const ofCalls = calls.find(({ to }) => to === before?.via)?.failures;
    if (ofCalls === undefined || ofCalls.lastMs < STOPPED.leastMs || ofCalls.lastMs >= failures.streakMs)
      return undefined;
    // One request may fail on several calls. The bug has at least half of the recent failures, as it is the commonest.
    const ownCount = Math.max(Math.ceil(failures.failed / 2), failures.failed - ofCalls.failed);
    const { streak, streakMs } = failures;
    return { count: Math.max(0, streak - ownCount), ms: streakMs - ofCalls.lastMs, streak };
  }
}

function omitEarlierPart(report: RouteReport, earlier: EarlierPart): RouteReport {
  const { n, failures } = report;
  const streak = failures.streak - earlier.count;
  const own = {
    streak,
    failed: Math.min(failures.failed, streak),
    streakMs: Math.max(0, failures.streakMs - earlier.ms),
  };
  return { ...report, n: Math.min(n, streak), failures: { ...failures, ...own } };
}
