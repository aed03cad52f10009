import { performance } from 'node:perf_hooks';
import { noteAction, noteWoken, type SelfTimed } from './self-time.js';

const loop = { nowMs: 0, idleMs: 0, readings: 0 };
const ORIGINAL = Object.getOwnPropertyDescriptor(performance.nodeTiming, 'idleTime')!;

beforeAll(() =>
  Object.defineProperty(performance.nodeTiming, 'idleTime', { get: () => (loop.readings++, loop.idleMs) }),
);
afterAll(() => Object.defineProperty(performance.nodeTiming, 'idleTime', ORIGINAL));

/** The work is woken, computes, and makes a call. The loop then has nothing to do. */
function run(work: SelfTimed, busyMs: number, idleMs: number): void {
  noteWoken(work, loop.nowMs);
  noteAction(work, (loop.nowMs += busyMs));
  loop.nowMs += idleMs;
  loop.idleMs += idleMs;
}

test('at an ordinary rate, work is charged exactly the time that it has computed', () => {
  const work = { selfMs: 0 };
  for (let turn = 0; turn < 1000; turn++) run(work, 0.25, 4);
  expect(work.selfMs).toBe(250);
});

test('at a high rate, the idle time is seldom read, and rare work that blocks the loop is still measured', () => {
  const [common, rare] = [{ selfMs: 0 }, { selfMs: 0 }];
  loop.readings = 0;
  for (let turn = 1; turn <= 100_000; turn++) {
    run(common, 0.04, 0.02);
    if (turn % 9973 === 0) run(rare, 50, 0);
  }
  expect(loop.readings).toBeLessThan(20_000);
  expect(rare.selfMs / 500).toBeCloseTo(1, 1);
  expect(Math.abs(common.selfMs / 4000 - 1)).toBeLessThan(0.15);
});
