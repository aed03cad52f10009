import { noTotals, type Target, type Totals } from '@muster/reports';
import { analyzeAddedTime } from './added-time.js';
import { findSlowOperation } from './operations.js';

const STOCK = { key: 'service/stock' } as Target;

/** Returns the figures of 100 requests, which spend nearly all their time on calls. */
function measure(callsPerRequest: number, callMs: number): Totals {
  const [n, ms] = [100 * callsPerRequest, 100 * callsPerRequest * callMs];
  const uses = [{ to: 'http://stock:80', n, ms, poolMs: 0, waitMs: ms }];
  return { ...noTotals(), n: 100, ms: ms + 100, spanMs: 10_000, uses };
}

test.each([
  ['all work', 0.9, 400, 'unknown'],
  ['all work', 0.9, 1200, 'target'],
  ['all work', 20, 400, 'calls'],
  ['one route', 0.9, 400, 'calls'],
])('%s that makes %d calls of %i ms, usually 0.2 of 400 ms, has the fault %s', (scope, calls, callMs, fault) => {
  const load = { now: measure(calls, callMs), usual: measure(0.2, 400) };
  const slow = scope === 'all work' ? load : { ...load };
  expect(analyzeAddedTime([slow], load, { now: 0.01, usual: 0.01 }, () => STOCK).fault).toBe(fault);
});

test.each([
  [6, undefined],
  [60, 'SELECT rooms'],
])('a query that takes %i ms instead of 3 makes this the slow one: %s', (ms, slow) => {
  const operations = [
    { service: 'orders', of: 'SELECT rooms', n: 100, ms: 100 * ms, usualMs: 3 },
    { service: 'orders', of: 'SELECT users', n: 100, ms: 100, usualMs: undefined },
  ];
  expect(findSlowOperation(operations, 4, [])?.slow.of).toBe(slow);
});
