import { until } from '@muster/testing';
import { HostLimits } from './host-limits.js';
import { LoopDelay } from './loop-delay.js';
import { ProcessVitals } from './process-vitals.js';

function burn(durationMs: number): void {
  const endMs = performance.now() + durationMs;
  while (performance.now() < endMs);
}

async function pause(durationMs: number): Promise<void> {
  const endMs = performance.now() + durationMs;
  await until('the pause is over', () => performance.now() >= endMs);
}

test('A6: an event loop that was held up is seen as late', async () => {
  const delay = new LoopDelay();
  // The first sample only starts the measurement, and may be late on a busy machine: earlier delays are missed.
  await until('it was held up for more than 100 ms', async () => {
    burn(300);
    await pause(60);
    return delay.take(0) > 100;
  });
  expect(delay.take(700)).toBeGreaterThanOrEqual(700);
  delay.close();
});

test('a block that ends with the reading is in that reading, although no tick has seen it', async () => {
  let ticks = 0;
  const delay = new LoopDelay(() => ticks++);
  await until('the measurement has begun', () => ticks > 0);
  burn(300);
  expect(delay.take(0)).toBeGreaterThanOrEqual(245);
  delay.close();
});

test('A6: the CPU share of the process is what it really spent', async () => {
  const limits = new HostLimits();
  const probe = new ProcessVitals(limits);
  burn(20);
  // Two simultaneous measurements; retry if the machine stalled between them.
  await until('both see the same', () => {
    probe.read();
    const [cpuBefore, wallBefore] = [process.cpuUsage(), performance.now()];
    burn(300);
    const spent = process.cpuUsage(cpuBefore);
    const expected = (spent.user + spent.system) / 1000 / (performance.now() - wallBefore) / limits.cores;
    return Math.abs(probe.read().cpuProcess - Math.min(1, expected)) < 0.05;
  });
});

test('every reading lies in its range', () => {
  const probe = new ProcessVitals(new HostLimits());
  burn(20);
  const shares = probe.read();
  for (const share of Object.values(shares)) {
    expect(share).toBeGreaterThanOrEqual(0);
    expect(share).toBeLessThanOrEqual(1);
  }
  expect(shares.memory).toBeGreaterThan(0);
});
