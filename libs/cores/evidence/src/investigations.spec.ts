import { Investigations } from './investigations.js';

function many(count: number): Investigations {
  const questions = new Investigations();
  for (let at = 0; at < count; at++) questions.begin(`n${at}`, 1, 0);
  for (const nodeId of questions.startReview(0)) {
    const investigation = questions.get(nodeId);
    if (investigation !== undefined) questions.reviewed(investigation, 5000, 0);
  }
  return questions;
}

test('of a few questions all are thought about at each look, of thousands only those whose time has come', () => {
  expect(many(32).startReview(10)).toHaveLength(32);
  const questions = many(5000);
  expect(questions.startReview(999)).toEqual([]);
  const one = questions.get('n7');
  if (one !== undefined) questions.reviewed(one, 600, 500);
  expect(questions.startReview(600)).toEqual(['n7']);
  expect(questions.startReview(1000)).toHaveLength(5000);
});

test('who is proven gone is thought about at each look, because they wait for each other', () => {
  const questions = many(5000);
  const one = questions.get('n7');
  if (one !== undefined) one.provenGoneAtMs = 5;
  expect(questions.startReview(10)).toEqual(['n7']);
});

test('with thousands of questions looks are a quarter of a second apart, whatever comes in between', () => {
  const questions = many(5000);
  questions.startReview(1000);
  for (let nowMs = 1001; nowMs < 1255; nowMs += 10) {
    questions.noLaterThan(nowMs);
    expect(questions.nextMs(Infinity, nowMs)).toBe(1255);
  }
  expect(questions.nextMs(Infinity, 1300)).toBe(1300);
});

test('each tick reviews the investigations, and every second one if there are ten thousand', () => {
  expect([0, 1, 4000].map((count) => many(count).isReviewedAtTick(1))).toEqual([false, true, true]);
  expect([250, 500].map((nowMs) => many(10_000).isReviewedAtTick(nowMs))).toEqual([false, true]);
});

test('with one question a deadline is kept to the millisecond', () => {
  const questions = many(1);
  expect(questions.nextMs(Infinity, 10)).toBe(5000);
  expect(questions.nextMs(40, 10)).toBe(40);
});

test('a question about a new life closes that about the old one', () => {
  const questions = many(1);
  const before = questions.get('n0');
  expect(questions.begin('n0', 1, 10)).toBe(before);
  expect(questions.begin('n0', 2, 10)).not.toBe(before);
  expect(before?.isClosed).toBe(true);
});

test('thousands that are late because we are behind slow reviews down, so that we can catch up', () => {
  const investigations = new Investigations();
  investigations.startReview(1000, 5000);
  expect(investigations.nextMs(1010, 1001)).toBe(1255);
  investigations.startReview(1255);
  expect(investigations.nextMs(1265, 1256)).toBe(1265);
});
