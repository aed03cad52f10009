/** The heartbeats of a member whose requests each wait for one query. */
import { type Beat, BUCKETS, type Histogram } from '@muster/contracts';
import type { Watched } from '@muster/problems';
import { beatOf } from '../shop/generated-inputs.js';

/** Durations lie around their mean by these factors. */
const SPREAD = [0.6, 0.8, 0.9, 1.1, 1.6];
/** Of each route, the sum of its durations follows its buckets. */
const STRIDE = BUCKETS.count + 1;

export class TimedMember {
  private readonly totals: Float64Array;
  private readonly usage = { n: 0, ms: 0, busyMs: 0, cpuMs: 0, runQueueMs: 0, gcMs: 0 };
  private turn = 0;

  constructor(
    readonly member: Watched,
    private readonly routeCount: number,
    private readonly database: string,
  ) {
    this.totals = new Float64Array(STRIDE * routeCount);
  }

  /** After requests to its next routes. Without a duration there were none. */
  beat(second: number, meanMs: number, routeCount: number): Beat {
    const { usage, database: to } = this;
    const durations = Array.from({ length: meanMs > 0 ? routeCount : 0 }, () => this.serve(meanMs));
    const calls = [{ to, n: 2 * durations.length * SPREAD.length, ms: meanMs }];
    const results = { count: usage.n, failed: 0, calls, durations, usage: { ...usage, upMs: 1000 * second } };
    return { ...beatOf(this.member, second), results };
  }

  private serve(meanMs: number): Histogram {
    const route = this.turn++ % this.routeCount;
    const counts = this.totals.subarray(route * STRIDE, route * STRIDE + BUCKETS.count);
    for (const factor of SPREAD) {
      const at = Math.ceil(BUCKETS.perDoubling * Math.log2((factor * meanMs) / BUCKETS.firstMs));
      counts[Math.max(0, Math.min(BUCKETS.count - 1, at))]! += 1;
    }
    const ms = (this.totals[route * STRIDE + BUCKETS.count]! += SPREAD.length * meanMs);
    this.usage.n += SPREAD.length;
    this.usage.ms += SPREAD.length * meanMs;
    const from = counts.findIndex(Boolean);
    const n = counts.subarray(from, counts.findLastIndex(Boolean) + 1).join();
    const count = counts.reduce((a, b) => a + b);
    return {
      of: `GET /route-${route}/:id`,
      from,
      n,
      ms,
      ...(route % 5 === 4 && { refused: Math.floor(count / 10), status: 404 }),
      uses: [{ to: this.database, n: count, ms }],
    };
  }
}
