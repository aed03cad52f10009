import type { Beat } from '@muster/contracts';
import { Reports } from '../index.js';

/** Returns the load of 5 s in which a process has used 500 ms of CPU for 100 requests. */
function measureLoad(failed: number) {
  const reports = new Reports();
  const idle = { upMs: 60_000, n: 0, ms: 0, busyMs: 0, cpuMs: 0, runQueueMs: 0, gcMs: 0 };
  const who = { nodeId: 'a', service: 'shop', incarnation: 1, state: 'running', tags: {}, intervalMs: 1000 };
  [
    { count: 0, failed: 0, usage: idle },
    { count: 100, failed, usage: { ...idle, upMs: 65_000, n: 100 - failed, cpuMs: 500 } },
  ].forEach((results, at) =>
    reports.takeBeat({ ...who, seq: at + 1, mainLagMs: 0, vitals: {}, results } as unknown as Beat, 5000 * at),
  );
  return reports.baselines.services.get('shop')!.load.sumSince(0);
}

test.each([0, 50, 99])('a request costs the same CPU time when %i of 100 fail', (failed) => {
  const { n, cpuMs, spanMs } = measureLoad(failed);
  expect(cpuMs / n).toBeCloseTo(5);
  expect(cpuMs / spanMs).toBeCloseTo(0.1);
  expect((1000 * n) / spanMs).toBeCloseTo(20);
});
