import { EvaluationPace } from './evaluation-pace.js';

test.each([
  [20, [true, true, true, true]],
  [300, [true, false, true, false]],
  [60_000, [true, false, true, false]],
])('evaluations of %i ms take these ticks: %j', (ms, expected) => {
  const pace = new EvaluationPace();
  const turns = expected.map(() => {
    const isTaken = pace.takeTurn();
    if (isTaken) pace.noteDuration(ms);
    return isTaken;
  });
  expect(turns).toEqual(expected);
});
