import type { Candidate } from './candidate.js';
import { RetryBudget } from './retry-budget.js';
import { Router } from './router.js';
import { Tries } from './tries.js';

const random = { nextInt: () => 0 };
const now = { nowMs: 0, isViewStale: false, viewAgeMs: 0 };
const verdict = { isFault: false, fault: 'it became SUSPECT' };
const sent = { wasSent: true, isBodyUsed: false };
const neverSent = { wasSent: false, isBodyUsed: false };

const member = (nodeId: string, status: Candidate['status'] = 'HEALTHY'): Candidate => ({
  nodeId,
  incarnation: 1,
  status,
  healthScore: 100,
  zone: 'zone-a',
  marks: [],
});

function triesOf(members: readonly Candidate[], method = 'GET', retries = 10, retryOn: number[] = []): Tries {
  const router = new Router();
  router.update(members);
  const budget = new RetryBudget({ share: 0, retryCountMin: retries, windowMs: 10_000 });
  return new Tries({ router, budget, random, method, zone: null, policy: { retryOn } }, 0);
}

test('each member is tried once, and at most four are', () => {
  const tries = triesOf(['a', 'b', 'c', 'd', 'e'].map((nodeId) => member(nodeId)));
  const tried = Array.from({ length: 5 }, () => tries.next(now)?.nodeId);
  expect(new Set(tried.slice(0, 4)).size).toBe(4);
  expect(tried[4]).toBeUndefined();
});

test('what may have been acted on is repeated only by idempotent methods, and at the price of a retry', () => {
  expect(triesOf([member('a')], 'POST').mayGoOn(sent, 0)).toBe(false);
  const tries = triesOf([member('a')], 'GET', 1);
  expect([tries.mayGoOn(sent, 0), tries.mayGoOn(sent, 0), tries.mayGoOn(neverSent, 0)]).toEqual([true, false, true]);
});

test('a member that keeps a request waiting is left only for one that is no worse', () => {
  const tries = triesOf([member('a'), member('b', 'SUSPECT')]);
  expect(tries.next(now)?.nodeId).toBe('a');
  expect(tries.mayCallOff(sent, verdict, 'damped', now)).toBe(false);
  expect(tries.mayCallOff(sent, verdict, 'suspect', now)).toBe(true);
});

test('a request that may not be repeated stays where it is, and costs no retry', () => {
  const tries = triesOf([member('a'), member('b')], 'POST', 1);
  tries.next(now);
  expect(tries.mayCallOff(sent, verdict, 'suspect', now)).toBe(false);
  expect(tries.mayCallOff(neverSent, verdict, 'suspect', now)).toBe(true);
});

const FOUR = ['a', 'b', 'c', 'd'].map((nodeId) => member(nodeId));

test.each([
  ['two crashes', (tries: Tries) => tries.mayGoOn(sent, 0)],
  ['two freezes', (tries: Tries) => tries.mayCallOff(sent, verdict, 'damped', now)],
])('a request that was present at %s may be their cause, and goes to no third member', (_, mayResend) => {
  const tries = triesOf(FOUR);
  tries.next(now);
  expect(mayResend(tries)).toBe(true);
  tries.next(now);
  expect(mayResend(tries)).toBe(false);
  expect(tries.mayGoOn(neverSent, 0)).toBe(true);
});

test.each([
  ['before the block began stays', 1500, sent, false],
  ['just after the reported start stays, because that time is not exact', 900, sent, false],
  ['well after the block began is resent', 500, sent, true],
  ['before the block began, but never sent, goes elsewhere', 1500, neverSent, true],
])('at a blocked event loop, a request from %s', (_, ageMs, waiting, isResent) => {
  const tries = triesOf(FOUR);
  tries.next(now);
  const blocked = { ...verdict, eventLoopBlockedMs: 1000 };
  expect(tries.mayCallOff(waiting, blocked, 'damped', { ...now, nowMs: ageMs })).toBe(isResent);
});

test('a status in retryOn is tried at several members, but a 401 or 403 at none', () => {
  const tries = triesOf(FOUR, 'GET', 10, [401, 403, 404]);
  tries.next(now);
  expect([401, 403, 404].map((status) => tries.mayRepeat(status, false, now))).toEqual([false, false, true]);
  tries.next(now);
  expect(tries.mayRepeat(404, false, now)).toBe(true);
});
