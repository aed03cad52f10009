/** This file turns the usage reports of one process into samples of its service's load. */
import type { Beat, CallReport, Usage } from '@muster/contracts';
import { WINDOW_MS } from '../ledger/window.js';
import { CLEAR_SHARE, LOAD_SAMPLE } from '../policy/index.js';
import type { ServiceBaselines } from './service-baselines.js';
import type { Source } from './slow-periods.js';
import type { TimedWork } from './timed-work.js';
import { computeIncrease, noTotals, type Totals } from './totals.js';

/** `failed` counts the requests that the process had failed when it reported the usage. */
type UsageWithFailures = Usage & { readonly failed: number };

export interface UsageSource extends Source {
  firstWorkMs: number;
  readonly baselines: ServiceBaselines;
  usage: UsageWithFailures | undefined;
  /** This stands in for the usage of a process that does not observe its own time. */
  readonly timedWork: TimedWork | undefined;
}

export function takeUsage(source: UsageSource, { results, vitals }: Beat, nowMs: number): void {
  const calls = results?.calls ?? [];
  const reported = source.timedWork === undefined ? results?.usage : source.timedWork.takeUsage(nowMs);
  const usage = reported && { ...reported, failed: results?.failed ?? 0 };
  const lastUsage = source.usage;
  if (lastUsage === undefined) {
    // The time of the first request, message or job is set to now until the process reports its usage. An earlier
    // heartbeat does not mark that time, because a process may make calls long before it handles anything.
    if (source.firstWorkMs > -Infinity) source.firstWorkMs = nowMs;
    source.usage = usage;
    return;
  }
  const isNewer = usage !== undefined && usage.upMs > lastUsage.upMs;
  if (!isNewer) return;
  source.usage = usage;
  const isFailing = calls.some(({ overdue }) => overdue) || vitals.errorRate > CLEAR_SHARE;
  const mayBeLearned = !isFailing && usage.upMs - lastUsage.upMs < LOAD_SAMPLE.spanMaxMs;
  const totals = subtractUsages(usage, lastUsage, calls);
  source.baselines.load.take({ source, atMs: nowMs, totals, isPending: mayBeLearned });
}

/**
 * Returns the load of a process between two of its usage reports. The result includes all calls of the process, also
 * background calls. Their numbers are estimated from the sliding window in `calls`.
 *
 * Failed requests are not timed, so their share of the process's time is left out too. Otherwise the few requests that
 * succeed during an outage would seem to cost all of its CPU.
 */
function subtractUsages(current: UsageWithFailures, previous: UsageWithFailures, calls: readonly CallReport[]): Totals {
  const increaseOf = (field: Exclude<keyof UsageWithFailures, 'busiest'>): number =>
    computeIncrease(current[field], previous[field]);
  const n = increaseOf('n');
  const timedShare = n === 0 ? 1 : n / (n + increaseOf('failed'));
  const totals: Totals = {
    ...noTotals(),
    n,
    ms: increaseOf('ms'),
    busyMs: increaseOf('busyMs'),
    spanMs: timedShare * increaseOf('upMs'),
    cpuMs: timedShare * increaseOf('cpuMs'),
    runQueueMs: timedShare * increaseOf('runQueueMs'),
    gcMs: timedShare * increaseOf('gcMs'),
  };
  const windowShare = Math.min(1, totals.spanMs / WINDOW_MS);
  totals.uses = calls
    .filter(({ to, n }) => n > 0 && !to.startsWith('tcp:'))
    .map(({ to, n: countInWindow, ms, poolMs = 0 }) => {
      const n = countInWindow * windowShare;
      return {
        to,
        n,
        ms: computeIncrease(n * ms),
        poolMs: computeIncrease(n * poolMs),
        waitMs: computeIncrease(n * (ms + poolMs)),
      };
    });
  return totals;
}
