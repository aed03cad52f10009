import { type ErrorCount, errorCountSchema } from '@muster/contracts';
import { createPlainSight } from '../../testing/plain-sight.js';
import { CountedWork, Counter, type MetError, UNCOUNTED_WORK } from '../index.js';

const LOGGED: MetError = { source: 'log', error: 'TypeError: no room' };
const FAILING_CALL = {
  to: 'redis://cache:6379',
  n: 1,
  ms: 1,
  failures: { failed: 1, streak: 1, streakMs: 0, lastMs: 0, code: 'EPIPE' },
};

/** Returns what the heartbeats of two minutes say about uncounted work. `act` runs in each second of the second minute. */
function play(
  act: (counter: Counter, nowMs: number) => void,
  { hasContext = true, seesLogs = true, isCallFailing = false } = {},
): ErrorCount[] {
  const counter = new Counter({ ...createPlainSight(hasContext), seesLogs }, 0);
  const observed = { routes: [], calls: isCallFailing ? [FAILING_CALL] : [], callDurations: [] };
  const counts: ErrorCount[] = [];
  for (let nowMs = 0; nowMs <= 120_000; nowMs += 1000) {
    if (nowMs > 60_000) act(counter, nowMs - 500);
    counts.push(...(counter.takeResults(observed, nowMs).errors?.counts ?? []));
  }
  return counts.filter(({ of }) => of === UNCOUNTED_WORK).map((count) => errorCountSchema.parse(count));
}

const log = (met: MetError) => (counter: Counter, nowMs: number) => counter.errors.addError(met, undefined, nowMs);
const CLEAN = [{ of: UNCOUNTED_WORK, n: 5, earlier: 25 }];

test.each([true, false])(
  'with context %s, an error outside of all work counts for the seconds of its interval',
  (hasContext) => {
    const [clean, first, ...later] = play(log(LOGGED), { hasContext });
    expect([clean]).toEqual(CLEAN);
    expect(first).toMatchObject({ n: 5, earlier: 30, errors: [{ source: 'log', name: 'TypeError', n: 5 }] });
    expect(later).toHaveLength(11);
  },
);

test('a process without such errors reports its clean time once, so that a later error is known to be new', () => {
  expect(play(() => undefined)).toEqual(CLEAN);
});

test('warnings, the errors of calls, errors inside work, and errors beside a failing call do not count', () => {
  expect(play(log({ ...LOGGED, isWarning: true }))).toEqual(CLEAN);
  expect(play(log({ ...LOGGED, source: 'call' }))).toEqual(CLEAN);
  expect(play((counter, nowMs) => counter.errors.addError(LOGGED, new CountedWork(nowMs), nowMs))).toEqual(CLEAN);
  expect(play(log(LOGGED), { isCallFailing: true })).toEqual(CLEAN);
});

test('a timer that a refused request has started counts like any other, once that request is long over', () => {
  const logAfter = (afterMs: number) => (counter: Counter, nowMs: number) => {
    const work = new CountedWork(nowMs - afterMs);
    counter.routes.count('GET /list', nowMs - afterMs, work, { is: 'succeeded', status: 422 });
    work.end();
    counter.errors.addError(LOGGED, work, nowMs);
  };
  expect(play(logAfter(100))).toEqual(CLEAN);
  expect(play(logAfter(10_000))).toEqual(play(log(LOGGED)));
});

test('a shell that does not see logs reports no clean time', () => {
  expect(play(log(LOGGED), { seesLogs: false })).toEqual([]);
});

describe.each(['failed', 'refused'])('beside work that has %s', (end) => {
  function listLogged(counted: string): unknown[] {
    const counts = play((counter, nowMs) => {
      const [work, name] = [new CountedWork(nowMs - 1), 'handler Rooms.find'];
      counter.errors.addError({ source: 'thrown', error: counted }, work, nowMs);
      if (end === 'failed')
        counter.routes.count(name, nowMs, work, {
          is: 'failed',
          failure: { class: 'bug', code: '500', error: counted },
        });
      else counter.routes.count(name, nowMs, work, { is: 'succeeded', status: 400 });
      log(LOGGED)(counter, nowMs);
    });
    return counts.flatMap(({ errors = [] }) => errors);
  }

  test('the log line of its error is left out', () => expect(listLogged('TypeError: no room')).toEqual([]));
  test('that of another error counts', () => expect(listLogged('TypeError: no rate')).toHaveLength(12));
});
