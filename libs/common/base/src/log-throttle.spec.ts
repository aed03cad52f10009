import { LogThrottle } from './log-throttle.js';

test('one line of each kind passes per minute, with the count of those in between', () => {
  const throttle = new LogThrottle();
  const counts = [0, 1, 59_999, 60_000, 120_000].map((nowMs) => throttle.admit('pause', nowMs)?.suppressed);
  expect(counts).toEqual([0, undefined, undefined, 2, 0]);
  expect(throttle.admit('stall', 120_001)).toEqual({ suppressed: 0 });
});

test('beyond 1000 kinds, the one that was logged longest ago is forgotten', () => {
  const throttle = new LogThrottle();
  for (let kind = 0; kind <= 1000; kind += 1) throttle.admit(String(kind), 0);
  expect(throttle.admit('1', 1)).toBeNull();
  expect(throttle.admit('0', 1)).toEqual({ suppressed: 0 });
});
