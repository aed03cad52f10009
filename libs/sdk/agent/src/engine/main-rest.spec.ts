import { MainRest } from './main-rest.js';
import { markAt } from './main-watch.js';

test.each([
  ['runs only the timers of the agent', 500, 498, true],
  ['serves a few requests', 500, 470, false],
  ['is saturated', 500, 0, false],
  ['has not moved', 0, 0, false],
])('a loop rests only if it moves and is idle: one that %s', (_, elapsedMs, idleMs, isResting) => {
  // The marks wrap around between the two polls.
  const [rest, fromMs] = [new MainRest(), 2 ** 31 - 100];
  rest.poll(markAt(fromMs), markAt(fromMs));
  expect(rest.poll(markAt(fromMs + elapsedMs), markAt(fromMs + idleMs))).toBe(isResting);
});
