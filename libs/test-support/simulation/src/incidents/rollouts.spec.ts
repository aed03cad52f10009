/** @slow */
import { measureNamingSeconds, simulateRollout } from './rollouts.js';

const SEEDS = Array.from({ length: 100 }, (_, at) => at + 1);

describe('a new version that fails 8% on two of four members, at 50 requests a second', () => {
  test.each([
    ['from its start', 0],
    ['12 s after its start', 12],
    ['two minutes after its start', 120],
  ])('is named within a minute in 9 of 10 runs if it fails at random %s', (_, faultAfterSeconds) => {
    const inTime = SEEDS.filter((seed) => measureNamingSeconds(seed, faultAfterSeconds) <= 60);
    expect(inTime.length).toBeGreaterThanOrEqual(90);
  });

  test('is named within 50 s in 9 of 10 runs without the help of a cluster of failures', () => {
    const inTime = SEEDS.filter((seed) => measureNamingSeconds(seed, 0, 'evenly') <= 50);
    expect(inTime.length).toBeGreaterThanOrEqual(90);
  });

  test('is named within a minute if it begins to fail after half an hour of good work', () => {
    const late = SEEDS.slice(0, 10).filter((seed) => measureNamingSeconds(seed, 1800, 'evenly') > 60);
    expect(late).toEqual([]);
  });
});

test('a good version is not blamed for cold starts, bursts and one sick member', () => {
  expect(SEEDS.filter((seed) => simulateRollout(seed, 0) !== null)).toEqual([]);
});
