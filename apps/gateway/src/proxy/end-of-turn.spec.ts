import { setImmediate as nextTurn } from 'node:timers/promises';
import { atEndOfTurn } from './end-of-turn.js';

test('work runs in order at the end of its turn, and work that it adds runs a turn later', async () => {
  const done: string[] = [];
  atEndOfTurn(() => done.push('first'));
  atEndOfTurn(() => atEndOfTurn(() => done.push('added')));
  atEndOfTurn(() => done.push('second'));
  expect(done).toEqual([]);
  await nextTurn();
  expect(done).toEqual(['first', 'second']);
  await nextTurn();
  expect(done).toEqual(['first', 'second', 'added']);
});
