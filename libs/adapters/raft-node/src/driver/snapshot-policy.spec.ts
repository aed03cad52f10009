/** Snapshots keep up with the log, and take a bounded share of the time. */
import { SnapshotPolicy } from './snapshot-policy.js';

test('one is due after so many entries, whoever made the last one', () => {
  const policy = new SnapshotPolicy({ entries: 100, bytes: 1000 });
  expect([99, 100].map((index) => policy.isDue(index, 0))).toEqual([false, true]);
  policy.made(100, 0, 0, 0);
  policy.received(150, 0);
  expect([249, 250].map((index) => policy.isDue(index, 0))).toEqual([false, true]);
});

test('one is due after so many bytes too, or as many as the state has that was saved last, counted from when that was begun', () => {
  const policy = new SnapshotPolicy({ entries: 100, bytes: 1000 });
  const after = (bytes: number): boolean => {
    policy.applied(bytes);
    return policy.isDue(7, 0);
  };
  expect([after(999), after(1)]).toEqual([false, true]);
  policy.begun();
  policy.applied(500);
  policy.made(7, 1500, 0, 0);
  expect([after(999), after(1)]).toEqual([false, true]);
  policy.received(7, 1200);
  expect([after(1199), after(1)]).toEqual([false, true]);
});

test('one that took long puts off the next, so that a twentieth of all time goes into them at most', () => {
  const policy = new SnapshotPolicy({ entries: 10, bytes: 1000 });
  let spentMs = 0;
  for (let nowMs = 0; nowMs < 60_000; nowMs += 10) {
    if (!policy.isDue(nowMs, nowMs)) continue;
    spentMs += 200;
    policy.made(nowMs, 0, 200, nowMs + 200);
  }
  expect(spentMs).toBeGreaterThanOrEqual(2600);
  expect(spentMs).toBeLessThanOrEqual(3200);
});
