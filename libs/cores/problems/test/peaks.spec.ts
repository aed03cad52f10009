/** A closed problem has the figures of its height, and one duration. */
import type { Problem } from '@muster/contracts';
import { listTimeline, measurePeriod } from '@muster/explain';
import { listed } from '../src/index.js';
import { CallingWorld } from '../testing/calling-world.js';

const DB = 'postgres://db:5432';
const REFUSED = { class: 'connect', code: 'ECONNREFUSED' } as const;

let world: CallingWorld;

function play(perSecond: number, isFailing: boolean, seconds: number): void {
  world.behaviours['shop'] = {
    perSecond,
    calls: () => [{ to: DB, ms: 2, ...(isFailing && world.random() < 0.95 && { failure: REFUSED }) }],
  };
  world.run(seconds);
}

const countFailed = ({ affected }: Problem): number => parseInt(affected?.[0]?.evidence ?? '');
const readClosed = (): Problem => listed(world.current, world.nowUnixMs).closed[0]!;

beforeEach(() => {
  world = new CallingWorld();
  world.deploy('shop', '1.0.0', { count: 1 });
  play(20, false, 60);
});

test('a closed problem has the highest figures that it showed while it was open', () => {
  const shown: number[] = [];
  for (const perSecond of [20, 20, 40, 40, 20])
    for (let second = 0; second < 8; second++) {
      play(perSecond, true, 1);
      shown.push(...world.open.map(countFailed));
    }
  play(20, false, 150);
  expect(Math.max(...shown)).toBeGreaterThan(3 * shown[0]!);
  expect(countFailed(readClosed())).toBe(Math.max(...shown));
});

test('a new leader keeps the peak, and rising figures cost few writes', () => {
  const stored = new Set<unknown>();
  for (let second = 0; second < 100; second++) {
    play(second < 50 ? 40 : 10, true, 1);
    stored.add(world.state.open[0]?.peakVolume);
  }
  world.elect();
  play(10, true, 20);
  play(10, false, 150);
  expect(countFailed(readClosed())).toBeGreaterThan(320);
  expect(stored.size).toBeLessThanOrEqual(4);
});

test('its start and end are its duration apart, and the timeline has both', () => {
  const fromUnixMs = world.nowUnixMs;
  play(20, true, 43);
  play(20, false, 150);
  const closed = readClosed();
  const { startedAtUnixMs, endedAtUnixMs } = measurePeriod(closed);
  expect(endedAtUnixMs - startedAtUnixMs).toBe(closed.lastedMs);
  expect(Math.abs(endedAtUnixMs - fromUnixMs - 43_000)).toBeLessThanOrEqual(5000);
  const seconds = listTimeline(closed).map(({ atUnixMs }) => Math.floor(atUnixMs / 1000));
  expect(seconds).toEqual(expect.arrayContaining([startedAtUnixMs, endedAtUnixMs].map((at) => Math.floor(at / 1000))));
});
