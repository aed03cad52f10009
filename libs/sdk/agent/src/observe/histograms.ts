/** The durations of work and calls since the start. Heartbeats carry them in turn. */
import { BUCKETS, type Histogram as Encoded, HISTOGRAMS_MAX, type Usage, USES_MAX } from '@muster/contracts';
import { busyMsAt } from '../runtime/stalls.js';
import { Busiest } from './busiest.js';
import { hasContext } from './context.js';
import { noteAction } from './self-time.js';
import { Statuses } from './statuses.js';
import type { Use } from './use.js';
import type { Work } from './work.js';

/** So many are sent each second, or this share of all if that is more. */
const PER_SECOND = { least: 1.25, share: 1 / 40 };
/** Every third turn goes to the one that has taken the most time, so that a slowdown shows within seconds. */
const URGENT_EVERY = 3;
/** A redirect or refusal takes no time, and may be an outage all the same. It counts as this much. */
const STATUS_MS = 100;
/** After this time without a call, a target makes room for another. */
const USE_KEPT_MS = 60_000;

/**
 * A histogram that takes the place of another is first sent empty, in so many heartbeats. Its name may have had a
 * histogram before, and coordinators subtract the last one that they got under that name.
 */
const EMPTY_TIMES = 3;

/** Of the elapsed time. A route that keeps the event loop less busy is not named. */
const BUSIEST_SHARE_MIN = 0.1;

/** A duration is slow from `alwaysMs` on, or from `leastMs` on if it is several times the usual one. */
const SLOW = { alwaysMs: 500, leastMs: 100, timesUsual: 2, usualFromCount: 5, weight: 0.02 };

type UseTotals = Record<'n' | 'ms' | 'poolMs' | 'waitMs' | 'usedAtMs', number> & { readonly to: string };

interface Measured {
  readonly ms: number;
  readonly busyMs: number;
  readonly calls: readonly { readonly to: string; readonly ms: number }[];
}

export class Histogram {
  isChanged = false;
  count = 0;
  slowCount = 0;
  sumMs = 0;
  busyMs = 0;
  /** The work since the last usage, and the time of its own code. */
  readonly self = { n: 0, ms: 0 };
  sent = { atMs: -Infinity, sumMs: 0, statusCount: 0 };
  readonly statuses = new Statuses();
  private readonly counts: number[] = Array.from({ length: BUCKETS.count }, () => 0);
  private failed = 0;
  private untimed = 0;
  /** The mean of the recent durations that were not slow. */
  private usualMs = 0;
  private uses: UseTotals[] | undefined;

  add(durationMs: number, hasFailed = false): void {
    const { firstMs, perDoubling, count } = BUCKETS;
    const at = durationMs > firstMs ? Math.min(count - 1, Math.ceil(perDoubling * Math.log2(durationMs / firstMs))) : 0;
    this.counts[at] = (this.counts[at] ?? 0) + 1;
    this.count += 1;
    this.sumMs += Math.max(0, durationMs);
    if (hasFailed) this.failed += 1;
    this.isChanged = true;
    if (this.isSlow(durationMs)) this.slowCount += 1;
    else this.usualMs += (durationMs - this.usualMs) * Math.max(SLOW.weight, 1 / (this.count - this.slowCount));
  }

  addWork(work: Work, nowMs: number, hasFailed: boolean): void {
    this.isChanged = true;
    if (hasFailed) this.failed += 1;
    noteAction(work, nowMs);
    this.self.n += 1;
    this.self.ms += work.selfMs;
    if (!work.isTimed) return void (this.untimed += 1);
    this.add(work.durationMs(nowMs));
    this.busyMs += work.busyMs(nowMs);
    if (!hasContext()) return;
    this.uses ??= [];
    for (const use of work.uses) addUse(this.uses, use, nowMs);
  }

  /** For work that has timed itself, and whose targets never change. */
  addMeasured({ ms, busyMs, calls }: Measured, hasFailed: boolean): void {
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
      const totals = this.uses.find(({ to }) => to === call.to) ?? newUse(this.uses, call.to, 0);
      if (totals === undefined) continue;
      totals.n += 1;
      totals.waitMs = totals.ms += call.ms;
    }
  }

  encode(of: string): Encoded {
    const { counts, failed, untimed, busyMs, uses, statuses } = this;
    const from = Math.max(0, counts.findIndex(Boolean));
    this.isChanged = false;
    return {
      of,
      ms: Math.round(this.sumMs),
      from,
      n: counts.slice(from, counts.findLastIndex(Boolean) + 1).join(),
      ...(failed > 0 && { failed }),
      ...(statuses.count > 0 && { ...statuses.totals(), status: statuses.leading }),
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

function addUse(all: UseTotals[], use: Use, nowMs: number): void {
  const { scheme, url } = use.target;
  // Of a plain socket, only the connecting is seen.
  const totals = scheme === 'tcp' ? undefined : (all.find(({ to }) => to === url) ?? newUse(all, url, nowMs));
  if (totals === undefined) return;
  totals.n += use.count;
  totals.ms += use.serverMs;
  totals.poolMs += use.poolMs;
  // Work that does not await its call, or gives up on it, ends before it.
  totals.waitMs += use.isPending ? use.waitedMs(nowMs) : Math.min(use.waitedMs(nowMs), use.serverMs + use.poolMs);
  totals.usedAtMs = nowMs;
}

function newUse(all: UseTotals[], to: string, nowMs: number): UseTotals | undefined {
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

export interface HistogramsOptions {
  /** So many of the busiest names have a histogram. Further names share the histogram `others`. */
  readonly countMax: number;
  readonly others: string;
  /** None is sent more often. */
  readonly everyMs: number;
  /** Such a name keeps its histogram, however idle it is. */
  readonly isKept?: (name: string) => boolean;
}

export class Histograms {
  private readonly byName = new Map<string, Histogram>();
  private takenAtMs: number | undefined;
  private due = 0;
  private turn = 0;
  private busiestTaken = { atMs: 0, busyMs: 0 };

  private readonly places: Busiest;
  /** The sums of the histograms that were dropped. They stay in the totals, which must never fall. */
  private readonly dropped = { count: 0, slowCount: 0, sumMs: 0, busyMs: 0 };
  /** These are sent out of turn, each so many more times. */
  private outOfTurn: { readonly encoded: Encoded; times: number }[] = [];

  constructor(private readonly options: HistogramsOptions) {
    this.places = new Busiest(options.countMax, options.isKept);
  }

  of(given: string): Histogram {
    const name = this.places.admit(given) ? given : this.options.others;
    const histogram = this.byName.get(name) ?? new Histogram();
    this.byName.set(name, histogram);
    return histogram;
  }

  /**
   * Gives the histograms of idle names to busy ones. `counts` are the uses of each name in the last window. Returns
   * whether anything has changed; whoever holds a histogram must then ask for it again.
   */
  keepBusiest(counts: ReadonlyMap<string, number>): boolean {
    const changes = this.places.review(counts);
    for (const { dropped, admitted } of changes) {
      this.drop(dropped);
      this.outOfTurn.push({ encoded: new Histogram().encode(admitted), times: EMPTY_TIMES });
    }
    return changes.length > 0;
  }

  totals(): Pick<Usage, 'n' | 'ms' | 'busyMs'> {
    const sumOf = (field: 'count' | 'sumMs' | 'busyMs'): number =>
      Math.round([...this.byName.values()].reduce((sum, one) => sum + one[field], this.dropped[field]));
    return { n: sumOf('count'), ms: sumOf('sumMs'), busyMs: sumOf('busyMs') };
  }

  counts(): { endedCount: number; slowCount: number } {
    const counts = { endedCount: this.dropped.count, slowCount: this.dropped.slowCount };
    for (const { count, slowCount } of this.byName.values()) {
      counts.endedCount += count;
      counts.slowCount += slowCount;
    }
    return counts;
  }

  /** Since the last call. Without a context, calls do not show whose code runs. */
  takeBusiest(nowMs: number): Pick<Usage, 'busiest'> {
    const last = this.busiestTaken;
    this.busiestTaken = { atMs: nowMs, busyMs: busyMsAt(nowMs) };
    const busyMs = Math.max(0, Math.round(this.busiestTaken.busyMs - last.busyMs));
    let busiest: Usage['busiest'];
    for (const [route, { self }] of this.byName) {
      if (self.ms > (busiest?.ms ?? BUSIEST_SHARE_MIN * (nowMs - last.atMs)))
        busiest = { route, n: self.n, ms: Math.round(self.ms), busyMs };
      self.n = self.ms = 0;
    }
    return busiest !== undefined && hasContext() ? { busiest } : {};
  }

  /** At most half of what a heartbeat holds, because work and calls share it. */
  take(nowMs: number): Encoded[] {
    const seconds = (nowMs - (this.takenAtMs ?? nowMs)) / 1000;
    this.takenAtMs = nowMs;
    this.due += seconds * Math.max(PER_SECOND.least, PER_SECOND.share * this.byName.size);
    const first = this.outOfTurn.slice(0, HISTOGRAMS_MAX / 4);
    const count = Math.min(HISTOGRAMS_MAX / 2 - first.length, Math.floor(this.due));
    this.due %= 1;
    const inTurn = Array.from({ length: count }, () => this.takeNext(nowMs) ?? []).flat();
    for (const entry of first) entry.times -= 1;
    this.outOfTurn = this.outOfTurn.filter(({ times }) => times > 0);
    return [...first.map(({ encoded }) => encoded), ...inTurn];
  }

  /** What the histogram has counted since its last turn is still sent. */
  private drop(name: string): void {
    const histogram = this.byName.get(name);
    if (histogram === undefined) return;
    this.byName.delete(name);
    for (const field of ['count', 'slowCount', 'sumMs', 'busyMs'] as const) this.dropped[field] += histogram[field];
    this.outOfTurn = this.outOfTurn.filter(({ encoded }) => encoded.of !== name);
    if (histogram.isChanged) this.outOfTurn.push({ encoded: histogram.encode(name), times: 1 });
  }

  private isSentOutOfTurn(name: string): boolean {
    return this.outOfTurn.some(({ encoded }) => encoded.of === name);
  }

  private takeNext(nowMs: number): Encoded | undefined {
    const isUrgent = ++this.turn % URGENT_EVERY === 0;
    const rankOf = ({ sumMs, statuses, sent }: Histogram): number =>
      isUrgent ? sumMs - sent.sumMs + STATUS_MS * (statuses.count - sent.statusCount) : nowMs - sent.atMs;
    let next: readonly [string, Histogram] | undefined;
    for (const entry of this.byName) {
      const [name, one] = entry;
      const isReady = one.isChanged && nowMs - one.sent.atMs >= this.options.everyMs && !this.isSentOutOfTurn(name);
      if (isReady && (next === undefined || rankOf(one) > rankOf(next[1]))) next = entry;
    }
    if (next === undefined) return undefined;
    const [name, histogram] = next;
    histogram.sent = { atMs: nowMs, sumMs: histogram.sumMs, statusCount: histogram.statuses.count };
    return histogram.encode(name);
  }
}
