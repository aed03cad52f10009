import { RefusalDelays } from './refusal-delays.js';

test('only a connection that asks again too soon waits, and for one refusal at a time', () => {
  const [delays, eager] = [new RefusalDelays(), {}];
  expect([0, 100, 200, 1010, 3000].map((nowMs) => delays.of(eager, nowMs))).toEqual([0, 900, 0, 990, 0]);
  expect(delays.of({}, 3000)).toBe(0);
});
