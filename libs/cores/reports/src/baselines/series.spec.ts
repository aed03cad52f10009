import fc from 'fast-check';
import { BUCKETS } from '../processes/durations.js';
import { ACCEPTED_AFTER_MS } from '../policy/index.js';
import { Series } from './series.js';
import { ServiceBaselines } from './service-baselines.js';
import type { Source } from './slow-periods.js';
import { countAbove, noTotals, type Totals } from './totals.js';

const REPORT_MS = 5000;
const MINUTE_MS = 60_000;
const [USUAL_MS, SLOW_FROM_MS] = [20, 500];

interface Traffic {
  readonly members: number;
  /** This is the number of requests in each report of a member. */
  readonly count: number;
}

interface Trouble {
  readonly slowMembers: number;
  readonly slowShare: number;
  readonly slowMs: number;
}

const NO_TROUBLE: Trouble = { slowMembers: 0, slowShare: 0, slowMs: USUAL_MS };

function totalsOf(count: number, slowCount: number, slowMs: number): Totals {
  const bucketOf = (ms: number): number => Math.ceil(BUCKETS.perDoubling * Math.log2(ms / BUCKETS.firstMs));
  const counts = Array.from({ length: bucketOf(slowMs) + 1 }, () => 0);
  counts[bucketOf(USUAL_MS)] = count - slowCount;
  if (slowCount > 0) counts[bucketOf(slowMs)] = slowCount;
  const ms = (count - slowCount) * USUAL_MS + slowCount * slowMs;
  return { ...noTotals(), n: count, ms, spanMs: REPORT_MS, counts };
}

/** Returns a service that has learned five healthy minutes. Each request of its route makes one call. */
function startService({ members, count }: Traffic) {
  const service = new ServiceBaselines();
  const [route, target] = [new Series('GET /orders', 0), new Series('postgres://db:5432', 0)];
  const sources = Array.from({ length: members }, (_, at): Source => ({
    nodeId: `shop-${at}`,
    firstWorkMs: -Infinity,
    lastSeenMs: 0,
  }));
  let nowMs = 0;
  function play(ms: number, { slowMembers, slowShare, slowMs }: Trouble): void {
    for (const endMs = nowMs + ms; nowMs < endMs; nowMs += REPORT_MS) {
      for (const [at, source] of sources.entries()) {
        source.lastSeenMs = nowMs;
        const totals = totalsOf(count, at < slowMembers ? Math.ceil(slowShare * count) : 0, slowMs);
        for (const series of [route, target]) service.take(series, { source, atMs: nowMs, totals, isPending: true });
      }
      service.review(nowMs, REPORT_MS);
    }
  }
  play(5 * MINUTE_MS, NO_TROUBLE);
  const countLearnedSlow = (): number[] => [route, target].map(({ usual }) => countAbove(usual, SLOW_FROM_MS));
  return { service, route, play, countLearnedSlow };
}

const traffic = fc.record({ members: fc.integer({ min: 1, max: 4 }), count: fc.integer({ min: 10, max: 200 }) });
const slowMs = fc.integer({ min: 1000, max: 10_000 });
/** Either most requests of some members are slow, or a good part of the requests of all members. */
const trouble = fc.oneof(
  fc.record({ slowMembers: fc.integer({ min: 1, max: 4 }), slowShare: fc.constantFrom(0.6, 0.8, 1), slowMs }),
  fc.record({ slowMembers: fc.constant(4), slowShare: fc.constantFrom(0.15, 0.3), slowMs }),
);
const reports = (min: number, max: number) => fc.integer({ min, max }).map((count) => count * REPORT_MS);

test('no slow request or call of a slowdown is learned, however slowdowns and healthy times alternate', () => {
  const episodes = fc.array(fc.tuple(trouble, reports(18, 60), reports(1, 40)), { minLength: 1, maxLength: 3 });
  const property = fc.property(traffic, episodes, (load, all) => {
    const { service, play, countLearnedSlow } = startService(load);
    for (const [slowdown, troubleMs, pauseMs] of all) {
      play(troubleMs, slowdown);
      expect(service.slow).toHaveLength(1);
      play(pauseMs, NO_TROUBLE);
    }
    play(3 * MINUTE_MS, NO_TROUBLE);
    expect(service.slow).toEqual([]);
    expect(countLearnedSlow()).toEqual([0, 0]);
  });
  fc.assert(property, { numRuns: 40 });
});

test('a slowdown is learned only when it is accepted, and learning then goes on', () => {
  const property = fc.property(traffic, trouble, (load, slowdown) => {
    const { service, route, play, countLearnedSlow } = startService(load);
    play(ACCEPTED_AFTER_MS - MINUTE_MS, slowdown);
    expect(countLearnedSlow()).toEqual([0, 0]);
    play(2 * MINUTE_MS, slowdown);
    expect(service.acceptedAtMs).toBeGreaterThan(0);
    expect(countAbove(route.usual, SLOW_FROM_MS)).toBeGreaterThan(0);
    const learnedCount = route.usual.n;
    play(3 * MINUTE_MS, slowdown);
    expect(service.slow).toEqual([]);
    expect(route.usual.n).toBeGreaterThan(learnedCount);
  });
  fc.assert(property, { numRuns: 5 });
});

test('a few slow requests that no slowdown follows are held at first, and then learned', () => {
  const { play, countLearnedSlow } = startService({ members: 1, count: 4 });
  play(REPORT_MS, { slowMembers: 1, slowShare: 1, slowMs: 2000 });
  expect(countLearnedSlow()).toEqual([0, 0]);
  play(20 * MINUTE_MS, NO_TROUBLE);
  expect(countLearnedSlow().map(Math.round)).toEqual([4, 4]);
});
