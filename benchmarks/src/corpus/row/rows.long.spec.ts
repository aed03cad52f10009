/** Replays the faults that were played in a row with today's rules, beside the same faults from calm. */
import { COMMITTED_ROWS, replayFromCalm } from './rows.js';
import { scoreRow } from './score-row.js';

test.each(['unleash', 'shop-1'])('no fault of %s loses its message or its page to the faults before it', (name) => {
  const { faults } = COMMITTED_ROWS.read().get(name)!;
  const scores = scoreRow(faults, COMMITTED_ROWS.replay(name), replayFromCalm);
  expect(scores.length).toBeGreaterThan(5);
  expect(scores.filter(({ comparison }) => comparison === 'silent' || comparison === 'no page')).toEqual([]);
});
