import { RefusalPace } from './refusal-pace.js';

function refuse(count: number) {
  const wakeUps: (() => void)[] = [];
  const pace = new RefusalPace({ wakeAfter: (_, wake) => (wakeUps.push(wake), { cancel() {} }) });
  const sent: number[] = [];
  for (let at = 0; at < count; at++) pace.send(() => sent.push(at));
  return { pace, sent, wakeUps };
}

test.each([
  [1, 1],
  [100, 100],
  [1000, 100],
  [10_200, 200],
])('of %i refusals in one period, %i are sent at once, and all others at its end', (count, atOnce) => {
  const { sent, wakeUps } = refuse(count);
  expect([sent.length, wakeUps.length]).toEqual([atOnce, 1]);
  wakeUps[0]!();
  expect([sent.length, new Set(sent).size]).toEqual([count, count]);
});

test('the first refusal of the next period is sent at once', () => {
  const { pace, sent, wakeUps } = refuse(1000);
  wakeUps[0]!();
  pace.send(() => sent.push(-1));
  expect(sent.at(-1)).toBe(-1);
});
