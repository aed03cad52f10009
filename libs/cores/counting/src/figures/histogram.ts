/** Sums up the durations of one route, handler, job or target since the start of the process. */
import type { Histogram as Encoded } from '@muster/contracts';
import { RecentClients } from '../clients/recent-clients.js';
import { BUCKETS, USES_MAX } from '../limits.js';
import { Statuses } from './statuses.js';

/** A target that the work has not called for this long makes room for another target. */
const USE_KEPT_MS = 60_000;
/** A duration is slow from `alwaysMs` on. From `leastMs` on, it is slow if it is several times the usual duration. */
const SLOW = { alwaysMs: 500, leastMs: 100, timesUsual: 2, usualFromCount: 5, weight: 0.02 };

/** Sums up the calls that the work of one histogram has made to one target. */
type UseTotals = Record<'n' | 'ms' | 'poolMs' | 'waitMs' | 'usedAtMs', number> & { readonly to: string };

/** The time that one piece of work has spent on its calls to one target. */
export interface TimedUse {
  readonly target: { readonly scheme: string; readonly url: string };
  readonly count: number;
  readonly serverMs: number;
  readonly poolMs: number;
  readonly isPending: boolean;
  waitedMs(nowMs: number): number;
}

/** The times of one piece of work. `CountedWork` explains the fields. */
export interface TimedWork {
  readonly isTimed: boolean;
  readonly selfMs: number;
  readonly busyMs: number;
  readonly uses: readonly TimedUse[];
  durationMs(nowMs: number): number;
}

/** Work of one of Muster's own services, which measure their times themselves. */
interface MeasuredWork {
  readonly ms: number;
  readonly busyMs: number;
  readonly calls: readonly { readonly to: string; readonly ms: number }[];
}

export class Histogram {
  /** True if something was added since the histogram was last encoded. */
  isChanged = false;
  count = 0;
  slowCount = 0;
  /** Counts the work whose outcome is not known. */
  unknown = 0;
  sumMs = 0;
  busyMs = 0;
  /** Counts the work since the last report of usage, and the time for which that work has run its own code. */
  readonly self = { n: 0, ms: 0 };
  /** Records when the histogram was last sent, and the totals that it had then. */
  sent = { atMs: -Infinity, sumMs: 0, statusCount: 0 };
  readonly statuses = new Statuses();
  private readonly counts: number[] = Array.from({ length: BUCKETS.count }, () => 0);
  private failed = 0;
  private retried = 0;
  private untimed = 0;
  /** The mean of the recent durations that were not slow. */
  private usualMs = 0;
  /** The bucket of the latest quick success. */
  private quickAt = 0;
  private uses: UseTotals[] | undefined;
  private served: RecentClients | undefined;

  add(durationMs: number, hasFailed = false): void {
    const { firstMs, perDoubling, count } = BUCKETS;
    const at = durationMs > firstMs ? Math.min(count - 1, Math.ceil(perDoubling * Math.log2(durationMs / firstMs))) : 0;
    this.counts[at] = (this.counts[at] ?? 0) + 1;
    this.count += 1;
    this.sumMs += Math.max(0, durationMs);
    if (hasFailed) this.failed += 1;
    else if (durationMs < SLOW.leastMs) this.quickAt = at;
    this.isChanged = true;
    if (this.isSlow(durationMs)) this.slowCount += 1;
    else this.usualMs += (durationMs - this.usualMs) * Math.max(SLOW.weight, 1 / (this.count - this.slowCount));
  }

  /**
   * Adds a success that is not in the sample. If it was quick, it goes into the bucket of the latest quick success. The
   * count, the sum and the buckets of long durations stay exact.
   */
  addUnsampled(durationMs: number): void {
    if (durationMs >= SLOW.leastMs) return this.add(durationMs);
    this.counts[this.quickAt] = (this.counts[this.quickAt] ?? 0) + 1;
    this.count += 1;
    this.sumMs += Math.max(0, durationMs);
    this.isChanged = true;
  }

  /** The calls of the work are added only with `areCallsKnown`, because an empty list would claim that it made none. */
  addWork(work: TimedWork, nowMs: number, hasFailed: boolean, areCallsKnown: boolean): void {
    this.isChanged = true;
    if (hasFailed) this.failed += 1;
    this.self.n += 1;
    this.self.ms += work.selfMs;
    if (!work.isTimed) return void (this.untimed += 1);
    this.add(work.durationMs(nowMs));
    this.busyMs += work.busyMs;
    if (!areCallsKnown) return;
    this.uses ??= [];
    for (const use of work.uses) addUse(this.uses, use, nowMs);
  }

  addRetried(count: number): void {
    this.retried += count;
    this.isChanged = true;
  }

  addServed(client: number, nowMs: number): void {
    (this.served ??= new RecentClients(nowMs)).add(client, nowMs);
  }

  /** Adds work that has measured its own times, and that always calls the same targets. */
  addMeasured({ ms, busyMs, calls }: MeasuredWork, hasFailed: boolean): void {
    this.isChanged = true;
    if (hasFailed) {
      this.failed += 1;
      this.untimed += 1;
      return;
    }
    this.add(ms);
    this.busyMs += busyMs;
    this.uses ??= [];
    for (const call of calls) {
      const totals = findOrAddUse(this.uses, call.to, 0);
      if (totals === undefined) continue;
      totals.n += 1;
      totals.waitMs = totals.ms += call.ms;
    }
  }

  encode(of: string): Encoded {
    const { counts, failed, unknown, retried, untimed, busyMs, uses, statuses, served } = this;
    const from = Math.max(0, counts.findIndex(Boolean));
    this.isChanged = false;
    return {
      of,
      ms: Math.round(this.sumMs),
      from,
      n: counts.slice(from, counts.findLastIndex(Boolean) + 1).join(),
      ...(failed > 0 && { failed }),
      ...(unknown > 0 && { unknown }),
      ...(retried > 0 && { retried }),
      ...(statuses.count > 0 && { ...statuses.totals(), status: statuses.leading }),
      ...(served && { clients: served.count }),
      ...(untimed > 0 && { untimed }),
      ...(busyMs >= 1 && { busyMs: Math.round(busyMs) }),
      ...(uses && { uses: uses.map(encodeUse) }),
    };
  }

  private isSlow(durationMs: number): boolean {
    if (durationMs < SLOW.leastMs) return false;
    const isUnusual = this.count > SLOW.usualFromCount && durationMs >= SLOW.timesUsual * this.usualMs;
    return isUnusual || durationMs >= SLOW.alwaysMs;
  }
}

function addUse(all: UseTotals[], use: TimedUse, nowMs: number): void {
  const { scheme, url } = use.target;
  // A plain socket is left out, because only the time to connect is known, and not the time of its calls.
  const totals = scheme === 'tcp' ? undefined : findOrAddUse(all, url, nowMs);
  if (totals === undefined) return;
  totals.n += use.count;
  totals.ms += use.serverMs;
  totals.poolMs += use.poolMs;
  // A call that is still under way counts with its time so far. That happens if the work has not awaited the call.
  totals.waitMs += use.isPending ? use.waitedMs(nowMs) : Math.min(use.waitedMs(nowMs), use.serverMs + use.poolMs);
  totals.usedAtMs = nowMs;
}

/** Returns undefined if the list is full of targets that were called recently. */
function findOrAddUse(all: UseTotals[], to: string, nowMs: number): UseTotals | undefined {
  for (const totals of all) if (totals.to === to) return totals;
  const at = all.length < USES_MAX ? all.length : all.findIndex(({ usedAtMs }) => nowMs - usedAtMs > USE_KEPT_MS);
  return at < 0 ? undefined : (all[at] = { to, n: 0, ms: 0, poolMs: 0, waitMs: 0, usedAtMs: nowMs });
}

const encodeUse = ({ to, n, ms, poolMs, waitMs }: UseTotals): NonNullable<Encoded['uses']>[number] => ({
  to,
  n,
  ms: Math.round(ms),
  ...(poolMs >= 1 && { poolMs: Math.round(poolMs) }),
  ...(Math.abs(ms + poolMs - waitMs) >= 1 && { waitMs: Math.round(waitMs) }),
});
