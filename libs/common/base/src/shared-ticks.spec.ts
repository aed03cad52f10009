import { untilTickMs } from './shared-ticks.js';
import { systemTimers } from './timers.js';

const { jest } = import.meta as unknown as { jest: typeof globalThis.jest };

test.each([
  ['in the middle of a period', 1040.6, 60],
  ['on a tick', 1100, 100],
  ['a timer that fired a little early does not fire again for the same tick', 1099.2, 101],
  ['ticks that were slept through are left out', 5555, 45],
])('%s', (_name, nowMs, delayMs) => {
  expect(untilTickMs(100, nowMs)).toBe(delayMs);
});

describe('periodic timers', () => {
  beforeEach(() => void jest.useFakeTimers());
  afterEach(() => void jest.useRealTimers());

  test('share their wake-ups, whenever they were started', () => {
    const wokenAtMs: number[] = [];
    for (const periodMs of [100, 200, 1000]) {
      jest.advanceTimersByTime(17);
      systemTimers.every(periodMs, () => wokenAtMs.push(systemTimers.nowMs()));
    }
    jest.advanceTimersByTime(1000);
    expect(wokenAtMs).toHaveLength(16);
    expect(new Set(wokenAtMs).size).toBe(10);
  });

  test('can be cancelled from their own call', () => {
    let calls = 0;
    const timer = systemTimers.every(100, () => ++calls === 2 && timer.cancel());
    jest.advanceTimersByTime(1000);
    expect([calls, jest.getTimerCount()]).toEqual([2, 0]);
  });
});

test('a periodic timer outlives the fake timers of a test', async () => {
  let ticked = Promise.withResolvers<void>();
  const timer = systemTimers.every(10, () => ticked.resolve());
  jest.useFakeTimers();
  await ticked.promise;
  expect(jest.getTimerCount()).toBe(0);
  jest.useRealTimers();
  ticked = Promise.withResolvers<void>();
  await ticked.promise;
  timer.cancel();
});
