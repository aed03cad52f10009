/** The promised figures, in virtual time; `npm run bench -- gossip` has larger clusters. */
import { coordinateErrors, propagation, quietBytesPerSecond } from './scenarios.js';

test.each([
  { members: 10, limitMs: 500 },
  { members: 100, limitMs: 1500 },
])('A9: a change reaches all of $members members within $limitMs ms', ({ members, limitMs }) => {
  expect(Math.max(...propagation({ members, seed: 1 }, 5).timesMs)).toBeLessThan(limitMs);
});

test('a quiet member sends less than 500 bytes a second', () => {
  expect(quietBytesPerSecond({ members: 32, seed: 1 }, 60)).toBeLessThan(500);
});

test('A7: a fanout of 5 is faster than one of 2, and takes more bandwidth meanwhile', () => {
  const at = (fanout: number) => propagation({ members: 50, seed: 1, settings: { fanout } }, 5);
  const [two, five] = [at(2), at(5)];
  const sum = (times: readonly number[]): number => times.reduce((all, ms) => all + ms, 0);
  expect(sum(five.timesMs)).toBeLessThan(sum(two.timesMs));
  expect(five.burstBytesPerSecond).toBeGreaterThan(two.burstBytesPerSecond);
});

test('network coordinates estimate most round-trip times within 10 %', () => {
  const errors = coordinateErrors({ members: 12, seed: 1 }, 120);
  expect(errors.filter((error) => error < 0.1).length).toBeGreaterThan(0.7 * errors.length);
});
