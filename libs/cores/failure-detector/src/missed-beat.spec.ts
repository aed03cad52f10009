import { detectorConfig } from './config.js';
import { DetectorSet } from './detector-set.js';

test('a beat is missed when it is late, not counting the time that was not observed', () => {
  const set = new DetectorSet(detectorConfig({ phiThreshold: 8, failureTimeoutMs: 15_000 }));
  set.watch('a', { intervalMs: 1000, nowMs: 5000 });
  const lateAtMs = 5000 + (set.rhythm('a')?.lateAfterMs ?? Number.NaN);
  expect([set.missedAtMs('a'), set.missedAtMs('nobody')]).toEqual([lateAtMs, Infinity]);
  set.excuse(5900, 800, 500);
  expect(set.missedAtMs('a')).toBeCloseTo(lateAtMs + 800);
});
