import type { Beat, Histogram } from '@muster/contracts';
import { BASELINE_LIMITS, Baselines } from './baselines.js';

const IDLE_ROUTES = Array.from({ length: BASELINE_LIMITS.ofService }, (_, at) => `GET /${at}`);
const histogramOf = (of: string, count: number, failed?: number): Histogram => ({
  of,
  ms: 4 * count,
  from: 8,
  n: String(count),
  failed,
});

let baselines: Baselines;
let counted: Map<string, number>;
beforeEach(() => {
  baselines = new Baselines();
  counted = new Map();
  baselines.listeners.push(({ name, totals, failed }) =>
    counted.set(name, (counted.get(name) ?? 0) + totals.n + failed),
  );
});

/** The process starts at second 0. */
function report(second: number, durations: Histogram[]): void {
  const beat = {
    nodeId: 'shop-1',
    incarnation: 1,
    seq: 1 + second,
    service: 'shop',
    tags: {},
    state: 'running',
    sentMonoMs: 1000 * second,
    sentUnixMs: 1000 * second,
    intervalMs: 1000,
    mainLagMs: 0,
    results: { count: 0, failed: 0, durations },
  };
  baselines.take(beat as unknown as Beat, 1000 * second, 1000 * second);
}

/** Each idle route has one request in 30 s. The late route begins after a minute, and is reported every 10 s. */
function play(latePerSecond: number): void {
  for (let second = 0; second <= 300; second += 10) {
    const idle = second % 30 === 0 ? IDLE_ROUTES.map((name) => histogramOf(name, 1 + second / 30)) : [];
    const late = second > 60 ? [histogramOf('POST /checkout', Math.ceil(latePerSecond * (second - 60)))] : [];
    report(second, [...idle, ...late]);
  }
}

test('a busy route takes the place of an idle one, and its work from before is not counted', () => {
  play(2);
  expect(baselines.services.get('shop')?.series.size).toBe(BASELINE_LIMITS.ofService);
  expect(counted.get('POST /checkout')).toBe(2 * (300 - 80));
});

test('a route that is about as busy as the others takes no place', () => {
  play(0.1);
  expect(baselines.services.get('shop')?.series.has('POST /checkout')).toBe(false);
});

test('a histogram that was begun again is not subtracted from the old one', () => {
  report(0, [histogramOf('GET /', 100)]);
  report(10, [histogramOf('GET /', 20, 5)]);
  report(20, [histogramOf('GET /', 30, 5)]);
  expect(counted.get('GET /')).toBe(110);
});
