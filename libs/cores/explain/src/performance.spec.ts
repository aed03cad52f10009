import type { OperationRow, PerformanceRow } from '@muster/contracts';
import { formatFailedShare, formatOperationErrors, formatStatuses } from './performance.js';

const DATABASE = 'PostgreSQL at db:5432';

const callsOf = (failed: number): PerformanceRow => ({
  name: DATABASE,
  count: 120,
  failed,
  perSecond: 2,
  meanMs: 1,
  p50Ms: 1,
  p95Ms: 2,
  usual: null,
  isSlow: false,
  parts: [],
});

const operationOf = (name: string, failed: number, peer = DATABASE): OperationRow => ({
  name,
  peer,
  count: 60,
  failed,
  perSecond: 1,
  meanMs: 1,
  share: 0.5,
});

test('after a bad migration, calls without a failure say how many operations get an error', () => {
  const operations = [operationOf('SELECT orders', 60), operationOf('INSERT orders', 40)];
  expect(formatOperationErrors(callsOf(0), operations)).toBe(
    '83% of operations get an error; only server faults count as failed',
  );
});

test.each([
  ['nothing fails', 0, [operationOf('SELECT orders', 0)]],
  ['the calls fail about as often', 100, [operationOf('SELECT orders', 60)]],
  ['the errors are those of another server', 0, [operationOf('GET', 60, 'Redis at cache:6379')]],
  ['the coordinator reports no operations', 0, undefined],
])('calls have no note if %s', (_, failed, operations) => {
  expect(formatOperationErrors(callsOf(failed), operations)).toBe('');
});

test.each([
  [0, 100, 'unknown', '100% with an unknown outcome'],
  [0, 40, 'none seen', '40% with an unknown outcome'],
  [10, 40, '≥10%', '40% with an unknown outcome'],
  [0, 0, '0%', ''],
])('of 100, %i failed and %i unknown read "%s" and "%s"', (failed, unknown, share, note) => {
  const figures = { count: 100, failed, unknown, meanMs: null, p50Ms: null, p95Ms: null };
  expect([formatFailedShare(figures), formatStatuses(figures)]).toEqual([share, note]);
});
