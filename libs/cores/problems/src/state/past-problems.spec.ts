import type { Problem } from '@muster/contracts';
import { buildHistoryEdits, problemHistory } from './past-problems.js';
import { edited, EMPTY_PROBLEM_STATE, type ProblemState } from './problem-state.js';

const QUERY = { days: 30, limit: 2 };
const problemAt = (at: number): Problem => ({
  key: at % 3 === 0 ? 'service/a' : 'service/b',
  kind: 'failing',
  severity: 'warning',
  title: `problem ${at}`,
  reason: '',
  advice: '',
  nodeIds: [],
  memberCount: 0,
  openedAtUnixMs: at,
  closedAtUnixMs: at + 1,
});

function stateWith(count: number): ProblemState {
  let state = EMPTY_PROBLEM_STATE;
  for (let at = 0; at < count; at++) state = edited(state, buildHistoryEdits(state, [problemAt(at)], at));
  return state;
}

test('the history lists the latest problems, and counts all problems for its noisiest sources', () => {
  expect(problemHistory(stateWith(90), QUERY, 100)).toMatchObject({
    problems: [{ title: 'problem 89' }, { title: 'problem 88' }],
    omittedCount: 88,
    noisiest: [
      { key: 'service/b', count: 60, openMs: 60 },
      { key: 'service/a', count: 30 },
    ],
  });
  expect(problemHistory(stateWith(90), { ...QUERY, key: 'service/a' }, 100).omittedCount).toBe(28);
});

test('a full history loses its oldest problems, and says since when it is complete', () => {
  expect(problemHistory(stateWith(2100), QUERY, 3000)).toMatchObject({ sinceUnixMs: 101, omittedCount: 1998 });
});

test('nothing is written while nothing closes, and nothing is kept after 30 days', () => {
  const state = stateWith(90);
  expect(buildHistoryEdits(state, [], 30 * 86_400_000)).toEqual([]);
  expect(edited(state, buildHistoryEdits(state, [], 31 * 86_400_000)).history).toEqual([]);
});
