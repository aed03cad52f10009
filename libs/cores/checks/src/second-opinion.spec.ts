import type { CheckOutcome } from '@muster/contracts';
import { memberOf, registered } from '../testing/members.js';
import { CheckWatch } from './index.js';

type Result = CheckOutcome['result'];
const checks = [{ url: 'tcp://host:1', intervalMs: 1000, timeoutMs: 2000 }];
const other = (result: Result | null, ageMs = 0, name = 'tcp') => ({
  coordinatorId: 'coordinator-2',
  checks: [{ name, url: 'tcp://host:1', everyMs: 1000, result, detail: `is ${result}`, ageMs }],
});

function run(watch: CheckWatch, result: Result, nowMs: number): void {
  for (const task of watch.start(nowMs, 100)) watch.finish(task, { result, detail: `is ${result}` }, nowMs);
}

/** The members passed their check, which then times out at 10 s. */
function timedOut(nodeIds = ['a']): CheckWatch {
  const watch = new CheckWatch();
  for (const nodeId of nodeIds) watch.follow(nodeId, memberOf(registered(nodeId, { checks })), 0);
  run(watch, 'passing', 0);
  run(watch, 'silent', 10_000);
  return watch;
}

function receive(watch: CheckWatch, opinions: Parameters<CheckWatch['receive']>[1], nowMs: number) {
  const [question] = watch.ask(nowMs, 1);
  watch.receive(question!, opinions, nowMs);
  return watch.read('a', nowMs)!;
}

test.each([
  ['passes', [other('passing')], 'answers', true],
  ['passes at one of two', [other('silent'), other('passing', 4000)], 'answers', true],
  ['fails', [other('failing')], 'answers', false],
  ['times out too', [other('silent'), other('stalled')], 'silent', false],
  ['is refused', [other('refused')], 'silent', false],
  ['has no result', [other(null)], 'silent', false],
  ['passed too long ago', [other('passing', 4001)], 'silent', false],
  ['is another check', [other('passing', 0, 'http')], 'silent', false],
  ['is run by nobody', [], 'silent', false],
])('a timeout of a check that elsewhere %s', (_, opinions, contact, isReady) => {
  expect(receive(timedOut(), opinions, 10_010)).toMatchObject({ contact, isReady });
});

test('a timeout counts after 3 s in which the others were not asked, or said nothing', () => {
  const waiting = timedOut();
  expect([12_999, 13_000].map((nowMs) => waiting.read('a', nowMs)?.contact)).toEqual(['answers', 'silent']);
  const watch = timedOut();
  receive(watch, [other('passing')], 11_000);
  expect([12_000, 13_400, 14_000].map((nowMs) => receive(watch, null, nowMs).contact)).toEqual([
    'answers',
    'answers',
    'silent',
  ]);
});

test('the others are asked twice a second while they get an answer, and else every 5 s', () => {
  const watch = timedOut();
  receive(watch, [other('passing')], 10_000);
  expect(watch.ask(10_499, 9)).toEqual([]);
  expect(receive(watch, [other('silent')], 10_500).sinceMs).toBe(10_500);
  run(watch, 'silent', 13_000);
  expect(watch.ask(15_499, 9)).toEqual([]);
  expect(receive(watch, [other('passing')], 15_500).contact).toBe('answers');
});

test('what a coordinator shows is its own result, so that two cannot keep a dead member alive for each other', () => {
  const watch = timedOut();
  receive(watch, [other('passing')], 10_000);
  expect(watch.seen('a', 10_000)).toMatchObject([
    { result: 'silent', detail: 'is silent, but coordinator-2 gets an answer' },
  ]);
});

test('its own answer ends the questions, and one under way changes nothing', () => {
  const watch = timedOut();
  const [question] = watch.ask(10_000, 9);
  run(watch, 'failing', 12_000);
  watch.receive(question!, [other('passing')], 12_100);
  expect([watch.read('a', 12_100)?.isReady, watch.ask(60_000, 9)]).toEqual([false, []]);
});

test('with little room every member gets its turn, and none is asked about twice at once', () => {
  const watch = timedOut(['a', 'b', 'c']);
  receive(watch, [other('passing')], 10_000);
  const asked = (countMax: number) => watch.ask(20_000, countMax).map(({ nodeId }) => nodeId);
  expect([asked(0), asked(2), asked(9), asked(9)]).toEqual([[], ['b', 'c'], ['a'], []]);
});
