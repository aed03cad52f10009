import type { CheckOutcome } from '@muster/contracts';
import { checkOf } from '../testing/members.js';
import { CheckState } from './check-state.js';

type Result = CheckOutcome['result'];
const stateOf = (given: object = {}, { phase = 0, isNew = false } = {}): CheckState =>
  new CheckState(checkOf({ url: 'tcp://host:1', ...given }), phase, isNew, 0);

/** Runs the check whenever it is due. Each run takes 10 ms. */
function run(state: CheckState, results: string): { counted: string; startsMs: number[] } {
  const startsMs: number[] = [];
  const counted = results.split(' ').map((result) => {
    const nowMs = state.dueMs;
    startsMs.push(nowMs);
    state.start(nowMs);
    state.finish(result === '?' ? null : { result: result as Result, detail: '' }, nowMs + 10);
    return state.outcome?.result ?? '-';
  });
  return { counted: counted.join(' '), startsMs };
}

test.each([
  ['one result decides', {}, 'passing failing passing silent', 'passing failing passing silent'],
  ['only a second refusal counts', {}, 'passing refused refused', 'passing passing refused'],
  ['a reopened port is no failure', {}, 'passing refused passing refused', 'passing passing passing passing'],
  ['a run that says nothing changes nothing', {}, '? passing ?', '- passing passing'],
  [
    'failures must be in a row',
    { failuresMin: 2 },
    'passing failing passing failing',
    'passing passing passing passing',
  ],
  ['failures of any kind add up', { failuresMin: 2 }, 'passing failing stalled', 'passing passing stalled'],
  ['passes must be in a row', { passesMin: 2 }, 'passing failing passing warning', '- failing failing warning'],
  ['a warning shows at once', { passesMin: 2, failuresMin: 2 }, 'passing passing warning', '- passing warning'],
])('%s', (_, given, results, counted) => {
  expect(run(stateOf(given), results).counted).toBe(counted);
});

test.each([
  ['once per interval, from start to start', {}, {}, 'passing failing passing', [0, 5000, 10_000]],
  ['earlier by its phase, once', {}, { phase: 0.25 }, 'passing passing passing', [0, 3750, 8750]],
  ['again at once after the first refusal', {}, {}, 'passing refused refused refused', [0, 5000, 5010, 10_010]],
  ['at its interval where refusals are counted', { failuresMin: 2 }, {}, 'passing refused refused', [0, 5000, 10_000]],
  ['again at once after a run that says nothing', {}, {}, '? passing passing', [0, 10, 5010]],
  [
    'every second until it first passes',
    {},
    { isNew: true },
    'failing passing failing failing',
    [0, 1000, 6000, 11_000],
  ],
  ['every second after contact is lost', {}, {}, 'passing silent passing passing', [0, 5000, 6000, 11_000]],
])('a check runs %s', (_, given, start, results, startsMs) => {
  expect(run(stateOf(given, start), results).startsMs).toEqual(startsMs);
});

test('a check that never passes returns to its interval after a minute', () => {
  const { startsMs } = run(stateOf({}, { isNew: true }), `${'silent '.repeat(61)}silent`);
  expect(startsMs.slice(-3)).toEqual([59_000, 60_000, 65_000]);
});

test.each([
  [true, true, 'passing'],
  [true, false, undefined],
  [false, true, undefined],
])('a TTL check with isPassing %s, new: %s, begins as %s', (isPassing, isNew, result) => {
  const state = new CheckState(checkOf({ ttlMs: 3000, isPassing }), 0.5, isNew, 100);
  expect([state.outcome?.result, state.dueMs]).toEqual([result, 3100]);
});
