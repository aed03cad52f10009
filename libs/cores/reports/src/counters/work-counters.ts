/** The work and the calls of each service since this coordinator started, with few enough labels for Prometheus. */
import type { Increment } from '../baselines/baselines.js';
import { BUCKETS } from '../durations.js';
import { splitTime } from '../performance/time-split.js';
import { resolver, type TargetFacts } from '../targets.js';
import { LabelTable } from './label-table.js';

/** Each is the end of one of the agents' buckets, so no count is estimated. */
export const BOUNDS_MS = [1, 4, 8, 16, 32, 64, 128, 256, 512, 1024, 2048, 4096, 16_384, 65_536, Infinity];
const PLACES = Array.from({ length: BUCKETS.count }, (_, at) =>
  BOUNDS_MS.findIndex((ms) => ms >= BUCKETS.firstMs * 2 ** (at / BUCKETS.perDoubling)),
);
const ROWS_MAX = { routes: 800, calls: 400, waits: 2000 };
const [OTHER_ROUTES, OTHER_TARGETS] = ['other routes', 'other targets'];
/** Finding the owners of addresses visits all members. */
const RESOLVED_MS = 5000;
const BARE_ADDRESS = /^dependency\/(?:[\d.]+|\[.*\])(?=:\d+$)/;

export interface Counters {
  /** With the work that is not timed. */
  count: number;
  failed: number;
  ms: number;
  /** By `BOUNDS_MS`, not cumulative. */
  readonly buckets: number[];
  /** Undefined where calls are not followed. */
  partsMs?: Record<'calls' | 'pool' | 'event-loop' | 'other', number>;
}

const noCounters = (): Counters => ({ count: 0, failed: 0, ms: 0, buckets: BOUNDS_MS.map(() => 0) });

export class WorkCounters {
  readonly routes = new LabelTable(ROWS_MAX.routes, { route: OTHER_ROUTES }, noCounters);
  readonly calls = new LabelTable(ROWS_MAX.calls, { target: OTHER_TARGETS }, noCounters);
  readonly waits = new LabelTable(ROWS_MAX.waits, { route: OTHER_ROUTES, target: OTHER_TARGETS }, () => ({ ms: 0 }));
  private resolved: { readonly atMs: number; readonly resolve: ReturnType<typeof resolver> } | undefined;

  constructor(private readonly facts: () => Pick<TargetFacts, 'members' | 'reports'>) {}

  take(increment: Increment, service: string, nowMs: number): void {
    const { name, isTarget, totals } = increment;
    if (isTarget) return add(this.calls.countersOf(service, { target: this.targetOf(name, nowMs) }, nowMs), increment);
    // Names that differ only in lone surrogates are one label in UTF-8.
    const route = name.toWellFormed();
    const counters = this.routes.countersOf(service, { route }, nowMs);
    add(counters, increment);
    if (totals.uses === undefined) return;
    const parts = (counters.partsMs ??= { calls: 0, pool: 0, 'event-loop': 0, other: 0 });
    const { targets, eventLoopMs, otherMs } = splitTime(totals);
    for (const { to, callsMs, poolMs } of targets) {
      parts.calls += callsMs;
      parts.pool += poolMs;
      if (callsMs + poolMs > 0)
        this.waits.countersOf(service, { route, target: this.targetOf(to, nowMs) }, nowMs).ms += callsMs + poolMs;
    }
    parts['event-loop'] += eventLoopMs;
    parts.other += otherMs;
  }

  private targetOf(url: string, nowMs: number): string {
    if (this.resolved === undefined || nowMs - this.resolved.atMs >= RESOLVED_MS) {
      const { members, reports } = this.facts();
      this.resolved = { atMs: nowMs, resolve: resolver(members, reports, new Map()) };
    }
    const key = this.resolved.resolve(url)?.target.key ?? OTHER_TARGETS;
    // Pods that are not members, or not yet or no longer, would each get a label.
    return /^(?:https?|grpc):/.test(url) ? key.replace(BARE_ADDRESS, 'dependency/*') : key;
  }
}

function add(counters: Counters, { totals, failed, untimed }: Increment): void {
  counters.count += totals.n + untimed;
  counters.failed += Math.min(failed, totals.n + untimed);
  counters.ms += totals.ms;
  PLACES.forEach((place, at) => (counters.buckets[place] = (counters.buckets[place] ?? 0) + (totals.counts[at] ?? 0)));
}
