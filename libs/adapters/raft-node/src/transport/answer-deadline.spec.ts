/** When a connection without answers is given up. */
import { AnswerDeadline } from './answer-deadline.js';

const ask = { kind: 'heartbeat' } as const;

test('a connection is given up when the first question was not answered for two seconds, however many followed', () => {
  const patience = new AnswerDeadline();
  for (let nowMs = 1000; nowMs < 3000; nowMs += 50) {
    patience.sent(ask, nowMs);
    expect(patience.isOver(nowMs)).toBe(false);
  }
  expect(patience.isOver(3000)).toBe(true);
});

test('one that is answered, was asked nothing, or only gave answers is kept', () => {
  const patience = new AnswerDeadline();
  expect(patience.isOver(60_000)).toBe(false);
  patience.sent({ kind: 'heartbeat-reply' }, 60_000);
  patience.sent({ kind: 'vote-reply' }, 60_000);
  expect(patience.isOver(120_000)).toBe(false);
  patience.sent(ask, 120_000);
  patience.heard(121_000);
  expect(patience.isOver(180_000)).toBe(false);
  patience.sent(ask, 180_000);
  expect([patience.isOver(181_999), patience.isOver(182_000)]).toEqual([false, true]);
});

test('a slow peer is given time until its answer arrives, and a quick one no more than before', () => {
  const patience = new AnswerDeadline();
  const limitFrom = (nowMs: number): number => {
    patience.sent(ask, nowMs);
    let limitMs = 0;
    while (!patience.isOver(nowMs + limitMs)) limitMs += 500;
    return limitMs;
  };
  const limits: number[] = [];
  for (let round = 0; round < 6; round++) {
    limits.push(limitFrom(round * 100_000));
    patience.closed(true);
  }
  expect(limits).toEqual([2000, 4000, 8000, 16_000, 30_000, 30_000]);
  patience.sent(ask, 700_000);
  patience.heard(707_000);
  expect(limitFrom(800_000)).toBe(14_000);
  patience.closed(false);
  expect(limitFrom(900_000)).toBe(14_000);
  patience.heard(900_020);
  expect(limitFrom(1_000_000)).toBe(2000);
});
