import { createPlainSight } from '../../testing/plain-sight.js';
import { CountedWork, Counter, SUCCEEDED, Totals, UNKNOWN, type WorkOutcome } from '../index.js';

const FAILED: WorkOutcome = { is: 'failed', failure: { class: 'bug', code: 'TypeError' } };
const QUEUE = 'handler of queue mails';

/** Counts one outcome every 10 s, and returns the results of the heartbeat after the last. */
function play(outcomes: readonly WorkOutcome[]): ReturnType<Counter['takeResults']> {
  const counter = new Counter(createPlainSight(), 0);
  const observed = { routes: [], calls: [], callDurations: [] };
  counter.takeResults(observed, 0);
  let nowMs = 0;
  for (const outcome of outcomes) {
    nowMs += 10_000;
    counter.routes.count(QUEUE, nowMs, Object.assign(new CountedWork(nowMs - 5), { client: 7 }), outcome);
  }
  return counter.takeResults({ ...observed, routes: counter.routes.report(nowMs) }, nowMs);
}

test('an unknown outcome is timed and counted apart, and hurts nobody', () => {
  expect(play([UNKNOWN, UNKNOWN])).toEqual({
    durations: [{ of: QUEUE, ms: 10, from: 9, n: '2', unknown: 2, uses: [] }],
  });
});

test('an unknown outcome is no recovery', () => {
  expect(play([FAILED, FAILED, FAILED, UNKNOWN]).routes).toMatchObject([
    { n: 1, unknown: 1, isStuck: true, failures: { streak: 3 } },
  ]);
  expect(play([FAILED, FAILED, FAILED, SUCCEEDED]).routes).toBeUndefined();
});

test('failures with unknown outcomes between them are not in a row', () => {
  const [route] = play([FAILED, UNKNOWN, FAILED, UNKNOWN, FAILED]).routes ?? [];
  expect(route).toMatchObject({ total: 3, failures: { streak: 1 } });
  expect(route?.isStuck).toBeUndefined();
});

test('unknown outcomes never raise the rate of errors', () => {
  const totals = new Totals();
  for (const outcome of ['failed', 'unknown', 'unknown', 'succeeded'] as const) totals.observe(outcome);
  expect(totals.takeErrorRate()).toBe(0.25);
  expect(totals.totals()).toEqual({ count: 4, failed: 1, unknown: 2 });
});
