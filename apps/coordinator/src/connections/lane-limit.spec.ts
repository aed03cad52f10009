import { laneLimit } from './lane-limit.js';

test.each([
  [Infinity, 10_000],
  [12_000, 10_000],
  [8192, 6192],
  [1024, 512],
])('with %d open files there are %d lanes, and a lowered limit is explained', (filesMax, lanesMax) => {
  const warnings: unknown[] = [];
  const limit = laneLimit(10_000, { warn: (_, text) => void warnings.push(text) }, filesMax);
  expect(limit.lanesMax).toBe(lanesMax);
  expect(String(warnings).includes(`from ${filesMax} to 12000`)).toBe(lanesMax < 10_000);
});
