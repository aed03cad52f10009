/**
 * Fixed seeds, among them some that once broke a property. `npm run simulate -- twin` plays any number.
 *
 * @slow
 */
import { drawCase } from './case.js';
import { EVENT_NAMES } from './events.js';
import { playMuster, playTwin } from './play.js';
import { checkContained, checkNoWorse, checkRightService } from './properties.js';
import { simulateTwin } from './simulate-twin.js';
import type { Ending } from './types.js';

const SEEDS = [...Array.from({ length: 60 }, (_, index) => index + 1), 172, 240, 597, 856, 903];

test('the seeds cover every event and every caller', () => {
  const cases = SEEDS.map(drawCase);
  expect(new Set(cases.flatMap(({ events }) => events.map(({ kind }) => kind)))).toEqual(new Set(EVENT_NAMES));
  expect(new Set(cases.map(({ caller }) => caller)).size).toBe(5);
});

test.each(SEEDS)('Muster is never worse than its twin, with seed %i', (seed) => {
  expect(simulateTwin({ seed }).violations).toEqual([]);
});

test('a seed always gives the same run', () => {
  expect(simulateTwin({ seed: 3 })).toEqual(simulateTwin({ seed: 3 }));
});

test.each<[string, Ending, typeof checkNoWorse]>([
  ['Right service', { kind: 'answered', status: 200, service: 'admin', isCopy: false }, checkRightService],
  ['No worse', { kind: 'failed' }, checkNoWorse],
  ['Contained', { kind: 'full' }, checkContained],
])('%s notices if a fifth of the requests end wrongly', (_, wrong, check) => {
  const played = drawCase(2);
  const [muster, twin] = [playMuster(played), playTwin(played, () => false)];
  const endings = muster.endings.map((ending, index) => (index % 5 === 0 ? wrong : ending));
  expect([check({ played, muster, twin }), check({ played, muster: { ...muster, endings }, twin })]).toEqual([
    null,
    expect.any(String),
  ]);
});
