import { furthest, hasReached } from './progress.js';

test.each([
  ['at every offset', { 0: 5, 1: 9 }, false, true],
  ['ahead in one partition and behind in another', { 0: 500, 1: 8 }, true, false],
  ['that has not begun a partition', { 0: 5 }, false, false],
  ['that found a partition empty', { 0: 5 }, true, true],
])('whether a database %s has caught up', (_, offsets, isIdle, expected) => {
  expect(hasReached({ offsets, isIdle }, furthest([{ 0: 5, 1: 2 }, { 1: 9 }]))).toBe(expected);
});
