import { until } from '@muster/testing';
import { HostLimits } from './host-limits.js';
import { LoopDelay } from './loop-delay.js';
import { ProcessVitals } from './process-vitals.js';

function burn(durationMs: number): void {
  const endMs = performance.now() + durationMs;
  while (performance.now() < endMs);
}

test('a blocked event loop is reported with a delay', async () => {
  let ticks = 0;
  const delay = new LoopDelay(() => ticks++);
  await until('the measurement has begun', () => ticks > 0);
  burn(300);
  const ticksBefore = ticks;
  await until('a tick has seen the stall', () => ticks > ticksBefore);
  expect(delay.take(0)).toBeGreaterThan(100);
  expect(delay.take(700)).toBeGreaterThanOrEqual(700);
  delay.close();
});

test('a stall that ends just as the delay is read is included in that reading, although no tick has seen it yet', async () => {
  let ticks = 0;
  const delay = new LoopDelay(() => ticks++);
  await until('the measurement has begun', () => ticks > 0);
  burn(300);
  expect(delay.take(0)).toBeGreaterThanOrEqual(245);
  delay.close();
});

test('the reported CPU share matches the CPU time that the process really used', async () => {
  const limits = new HostLimits();
  const probe = new ProcessVitals(limits);
  burn(20);
  // Both measurements are taken together, and are repeated if the machine has stalled between them.
  await until('both see the same', () => {
    probe.read();
    const [cpuBefore, wallBefore] = [process.cpuUsage(), performance.now()];
    burn(300);
    const spent = process.cpuUsage(cpuBefore);
    const expected = (spent.user + spent.system) / 1000 / (performance.now() - wallBefore) / limits.cores;
    return Math.abs(probe.read().cpuProcess - Math.min(1, expected)) < 0.05;
  });
});

test("every reading of the process's vitals lies within its valid range", () => {
  const probe = new ProcessVitals(new HostLimits());
  burn(20);
  const shares = probe.read();
  for (const share of Object.values(shares)) {
    expect(share).toBeGreaterThanOrEqual(0);
    expect(share).toBeLessThanOrEqual(1);
  }
  expect(shares.memory).toBeGreaterThan(0);
});
