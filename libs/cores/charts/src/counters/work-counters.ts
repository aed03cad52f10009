/**
 * This file counts the requests, messages, jobs and calls of each service since this coordinator started, for export to
 * Prometheus. The number of different labels is limited, so that the metrics cannot grow without bound.
 */
import {
  BUCKETS,
  createResolver,
  type Increment,
  OTHER_TARGETS,
  type Resolver,
  type TargetFacts,
  type Totals,
} from '@muster/reports';
import { splitTime } from '../performance/time-split.js';
import { LabelTable } from './label-table.js';

/**
 * These are the upper bounds of the exported histogram buckets. Each bound is also a bound of the agents' finer
 * buckets, so that no exported count has to be estimated.
 */
export const BOUNDS_MS = [1, 4, 8, 16, 32, 64, 128, 256, 512, 1024, 2048, 4096, 16_384, 65_536, Infinity];
/** For each bucket of the agents' histograms, this list holds the index of the exported bucket that contains it. */
const EXPORTED_BUCKETS = Array.from({ length: BUCKETS.count }, (_, bucket) =>
  BOUNDS_MS.findIndex((ms) => ms >= BUCKETS.firstMs * 2 ** (bucket / BUCKETS.perDoubling)),
);
const ROWS_MAX = { routes: 800, calls: 400, waits: 2000 };
const OTHER_ROUTES = 'other routes';
/** The mapping from URLs to targets is reused for this long, because building that mapping visits all members. */
const RESOLVER_KEPT_MS = 5000;
const IP_ADDRESS_KEY = /^dependency\/(?:[\d.]+|\[.*\])(?=:\d+$)/;

export interface Counters {
  /** Counts all requests, messages, jobs or calls, including untimed ones, such as streams and long polls. */
  count: number;
  failed: number;
  unknown: number;
  ms: number;
  /** This list holds one count for each bound in `BOUNDS_MS`. The counts are not cumulative. */
  readonly buckets: number[];
  /**
   * Splits the total time by where it was spent. The field is undefined if the agent cannot tell which request, message
   * or job made a call.
   */
  partsMs?: Record<'calls' | 'pool' | 'event-loop' | 'other', number>;
}

const createCounters = (): Counters => ({ count: 0, failed: 0, unknown: 0, ms: 0, buckets: BOUNDS_MS.map(() => 0) });

export class WorkCounters {
  readonly routes = new LabelTable(ROWS_MAX.routes, { route: OTHER_ROUTES }, createCounters);
  readonly calls = new LabelTable(ROWS_MAX.calls, { target: OTHER_TARGETS }, createCounters);
  readonly waits = new LabelTable(ROWS_MAX.waits, { route: OTHER_ROUTES, target: OTHER_TARGETS }, () => ({ ms: 0 }));
  private resolver: { readonly atMs: number; readonly resolve: Resolver } | undefined;

  constructor(private readonly getFacts: () => Pick<TargetFacts, 'members' | 'reports'>) {}

  take(increment: Increment, service: string, nowMs: number): void {
    const { name, isTarget, totals } = increment;
    if (isTarget) {
      const target = this.buildTargetLabel(name, nowMs);
      addIncrement(this.calls.countersOf(service, { target }, nowMs), increment);
      return;
    }
    // Lone surrogates are replaced first, because two names that differ only in those would be the same label in UTF-8.
    const route = name.toWellFormed();
    const counters = this.routes.countersOf(service, { route }, nowMs);
    addIncrement(counters, increment);
    if (totals.uses !== undefined) this.addTimeParts(counters, totals, { service, route }, nowMs);
  }

  private addTimeParts(
    counters: Counters,
    totals: Totals,
    { service, route }: Record<'service' | 'route', string>,
    nowMs: number,
  ): void {
    counters.partsMs ??= { calls: 0, pool: 0, 'event-loop': 0, other: 0 };
    const { partsMs } = counters;
    const { targets, eventLoopMs, otherMs } = splitTime(totals);
    for (const { to, callsMs, poolMs } of targets) {
      partsMs.calls += callsMs;
      partsMs.pool += poolMs;
      const waitMs = callsMs + poolMs;
      if (waitMs > 0) {
        const target = this.buildTargetLabel(to, nowMs);
        this.waits.countersOf(service, { route, target }, nowMs).ms += waitMs;
      }
    }
    partsMs['event-loop'] += eventLoopMs;
    partsMs.other += otherMs;
  }

  private buildTargetLabel(url: string, nowMs: number): string {
    if (this.resolver === undefined || nowMs - this.resolver.atMs >= RESOLVER_KEPT_MS) {
      const { members, reports } = this.getFacts();
      this.resolver = { atMs: nowMs, resolve: createResolver(members, reports, new Map()) };
    }
    const key = this.resolver.resolve(url)?.target.key ?? OTHER_TARGETS;
    // For HTTP and gRPC, an IP address is replaced by `*`. Otherwise every pod that is not a member would
    // get its own label.
    return /^(?:https?|grpc):/.test(url) ? key.replace(IP_ADDRESS_KEY, 'dependency/*') : key;
  }
}

function addIncrement(counters: Counters, { totals, failed, unknown, untimed }: Increment): void {
  const count = totals.n + untimed;
  counters.count += count;
  counters.failed += Math.min(failed, count);
  counters.unknown += Math.min(unknown, count);
  counters.ms += totals.ms;
  EXPORTED_BUCKETS.forEach((exported, bucket) => {
    counters.buckets[exported] = (counters.buckets[exported] ?? 0) + (totals.counts[bucket] ?? 0);
  });
}
