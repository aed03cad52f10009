import fc from 'fast-check';
import { CountedTarget } from '../calls/counted-target.js';
import type { ErrorReader, Failure } from '../failure.js';
import { BUCKETS } from '../limits.js';
import { Histogram } from './histogram.js';
import { Sampler } from './sampler.js';

const ERRORS = {
  readClass: () => 'Error',
  describeFailure: ({ code }: Failure) => ({ code }),
} as unknown as ErrorReader;
const REFUSED: Failure = { class: 'connect', code: 'ECONNREFUSED' };

/** Plays calls at an even rate, where null is a failure. Without a sampler, each call is timed in full. */
function play(durationsMs: readonly (number | null)[], perSecond: number, sampler?: Sampler) {
  const target = new CountedTarget('postgres', 'db:5432', false, ERRORS);
  target.durations = new Histogram();
  for (const [at, durationMs] of durationsMs.entries()) {
    const nowMs = (1000 * at) / perSecond;
    if (durationMs === null) target.add(nowMs, 1, REFUSED);
    else if (sampler?.takes(nowMs) === false) target.addUnsampled(nowMs, durationMs);
    else target.add(nowMs, durationMs);
  }
  const { from, n, ...sums } = target.durations.encode('db');
  const buckets = [...Array.from({ length: from }, () => 0), ...n.split(',').map(Number)];
  return { report: target.report((1000 * durationsMs.length) / perSecond), buckets, sums };
}

const sum = (counts: readonly number[]): number => counts.reduce((all, count) => all + count, 0);
const repeat = <T>(pattern: readonly T[], count: number): T[] =>
  Array.from({ length: count }, (_, at) => pattern[at % pattern.length]!);
const bucketOf = (ms: number): number => Math.ceil(BUCKETS.perDoubling * Math.log2(ms / BUCKETS.firstMs));
const quick = fc.double({ min: 0.1, max: 50, noNaN: true });

test('up to a thousand calls a second, each one is timed in full', () => {
  const calls = repeat([1, 30, null, 4, 700], 5000);
  expect(play(calls, 1000, new Sampler())).toEqual(play(calls, 1000));
});

test('far above that rate, about a tenth of the calls is, and a calm second has all of them again', () => {
  const sampler = new Sampler();
  const countTaken = (fromMs: number, count: number): number =>
    sum(Array.from({ length: count }, (_, at) => +sampler.takes(fromMs + at / 20)));
  expect(countTaken(0, 20_000)).toBe(2118);
  expect(countTaken(1000, 900)).toBe(900);
});

test('at any rate, the outcomes, the sum of the durations and the long durations are exact', () => {
  const call = fc.oneof(quick, fc.constantFrom(null, 200, 3000));
  fc.assert(
    fc.property(fc.array(call, { maxLength: 40 }), fc.integer({ min: 1000, max: 50_000 }), (pattern, perSecond) => {
      const calls = repeat([1, ...pattern], 3000);
      const [sampled, exact] = [play(calls, perSecond, new Sampler()), play(calls, perSecond)];
      expect([sampled.report, sampled.sums]).toEqual([exact.report, exact.sums]);
      expect(sum(sampled.buckets)).toBe(calls.length);
      expect(sampled.buckets.slice(bucketOf(200))).toEqual(exact.buckets.slice(bucketOf(200)));
    }),
    { numRuns: 30 },
  );
});

test('the sample keeps the share of each bucket, also when a program repeats the same calls', () => {
  fc.assert(
    fc.property(fc.array(quick, { minLength: 1, maxLength: 16 }), (pattern) => {
      const calls = repeat(pattern, 10_000);
      const [sampled, exact] = [play(calls, 10_000, new Sampler()), play(calls, 10_000)];
      for (const [at, count] of exact.buckets.entries())
        expect(Math.abs((sampled.buckets[at] ?? 0) - count)).toBeLessThan(0.02 * calls.length);
    }),
    { numRuns: 30 },
  );
});
