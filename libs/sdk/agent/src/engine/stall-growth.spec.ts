import { StallGrowth } from './stall-growth.js';

test.each([
  ['grows up to the limit is reported once', [300, 600, 800, 900], [false, false, true, false], 600],
  ['stays far below the limit is not reported', [100, 600], [false, false], undefined],
  ['was large before is not reported', [1500, 1600], [false, false], undefined],
])('a blocked process that %s', (_, sizes, news, bytes) => {
  let at = 0;
  const growth = new StallGrowth(1000, () => sizes[at++] ?? NaN);
  expect(sizes.map(() => growth.tick(true))).toEqual(news);
  expect(growth.finding?.stallGrowth?.bytes).toBe(bytes);
  expect([growth.tick(false), growth.finding, at]).toEqual([false, null, sizes.length]);
});
