import { TurnLimit } from './turn-limit.js';

test('the first tasks run at once, the others some per turn and in order', () => {
  const turns: (() => void)[] = [];
  const limit = new TurnLimit(2, { immediately: (run) => turns.push(run) });
  let done = '';
  for (const name of 'abcde') limit.run(() => (done += name));
  for (const turn of turns) {
    done += '|';
    turn();
  }
  limit.run(() => (done += 'f'));
  expect(done).toBe('ab|cd|e|f');
});
