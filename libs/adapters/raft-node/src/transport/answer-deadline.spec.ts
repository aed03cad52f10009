/** When a connection without answers is given up. */
import { AnswerDeadline } from './answer-deadline.js';

const ask = { kind: 'heartbeat' } as const;

test('a connection is given up when the first question was not answered for two seconds, however many followed', () => {
  const answerDeadline = new AnswerDeadline();
  for (let nowMs = 1000; nowMs < 3000; nowMs += 50) {
    answerDeadline.sent(ask, nowMs);
    expect(answerDeadline.isOver(nowMs)).toBe(false);
  }
  expect(answerDeadline.isOver(3000)).toBe(true);
});

test('one that is answered, was asked nothing, or only gave answers is kept', () => {
  const answerDeadline = new AnswerDeadline();
  expect(answerDeadline.isOver(60_000)).toBe(false);
  answerDeadline.sent({ kind: 'heartbeat-reply' }, 60_000);
  answerDeadline.sent({ kind: 'vote-reply' }, 60_000);
  expect(answerDeadline.isOver(120_000)).toBe(false);
  answerDeadline.sent(ask, 120_000);
  answerDeadline.received(121_000);
  expect(answerDeadline.isOver(180_000)).toBe(false);
  answerDeadline.sent(ask, 180_000);
  expect([answerDeadline.isOver(181_999), answerDeadline.isOver(182_000)]).toEqual([false, true]);
});

test('a slow peer is given time until its answer arrives, and a quick one no more than before', () => {
  const answerDeadline = new AnswerDeadline();
  const limitFrom = (nowMs: number): number => {
    answerDeadline.sent(ask, nowMs);
    let limitMs = 0;
    while (!answerDeadline.isOver(nowMs + limitMs)) limitMs += 500;
    return limitMs;
  };
  const limits: number[] = [];
  for (let round = 0; round < 6; round++) {
    limits.push(limitFrom(round * 100_000));
    answerDeadline.closed(true);
  }
  expect(limits).toEqual([2000, 4000, 8000, 16_000, 30_000, 30_000]);
  answerDeadline.sent(ask, 700_000);
  answerDeadline.received(707_000);
  expect(limitFrom(800_000)).toBe(14_000);
  answerDeadline.closed(false);
  expect(limitFrom(900_000)).toBe(14_000);
  answerDeadline.received(900_020);
  expect(limitFrom(1_000_000)).toBe(2000);
});
