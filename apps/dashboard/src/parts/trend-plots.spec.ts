import type { Trends } from '@muster/contracts';
import { firstStepOf, marksOf, outlineOf, plotsOf } from './trend-plots.js';

const EMPTY: Trends = { fromUnixMs: 0, stepMs: 10_000, steps: 3, isOverLimit: false, groups: [], events: [] };

test('a gap interrupts the line, a zero does not, and a single reading has a width', () => {
  expect(outlineOf([10, 0, null, 5], 10)).toEqual({
    line: 'M0 0L0.5 0L1.5 100H2M3 50L3.5 50H4',
    area: 'M0 0L0.5 0L1.5 100H2V100H0ZM3 50L3.5 50H4V100H3Z',
  });
});

test('a step without requests has no share of failures, and a rare failure does not read as none', () => {
  const [plot] = plotsOf({ ...EMPTY, requests: [10_000, null, 4], failedRequests: [1, null, 4] }, 'member');
  expect(plot?.values.map((value) => value && plot.format(value))).toEqual(['0.01%', null, '100%']);
});

test('plots begin with the first reading or mark, and span two minutes at least', () => {
  const young = plotsOf({ ...EMPTY, score: [1, 1, 1] }, 'member');
  expect(firstStepOf(young, [], 3)).toBe(-9);
  const event = { atUnixMs: 405_000, nodeId: 'a', from: null, to: 'JOINING', reason: '' } as const;
  const score = Array.from({ length: 360 }, (_, step) => (step < 50 ? null : 90));
  const old = { ...EMPTY, steps: 360, score, events: [event] };
  expect(firstStepOf(plotsOf(old, 'member'), [], 360)).toBe(50);
  expect(firstStepOf(plotsOf(old, 'member'), marksOf(old), 360)).toBe(40);
});
