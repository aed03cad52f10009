import type { Candidate } from './candidate.js';
import { RetryBudget } from './retry-budget.js';
import { Router } from './router.js';
import { Tries } from './tries.js';

const random = { nextInt: () => 0 };
const now = { nowMs: 0, isViewStale: false };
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

function triesOf(members: readonly Candidate[], method = 'GET', retries = 10): Tries {
  const router = new Router();
  router.update(members);
  const budget = new RetryBudget({ share: 0, retryCountMin: retries, windowMs: 10_000 });
  return new Tries({ router, budget, random, method, zone: null }, 0);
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
  expect(tries.mayLeave(sent, 'damped', now)).toBe(false);
  expect(tries.mayLeave(sent, 'suspect', now)).toBe(true);
});

test('a request that may not be repeated stays where it is, and costs no retry', () => {
  const tries = triesOf([member('a'), member('b')], 'POST', 1);
  tries.next(now);
  expect(tries.mayLeave(sent, 'suspect', now)).toBe(false);
  expect(tries.mayLeave(neverSent, 'suspect', now)).toBe(true);
});
