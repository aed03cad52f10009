import type { OperationRow, PerformanceRow } from '@muster/contracts';
import { listUnsentOperations } from './performance.js';

test.each([
  ['no query got a connection', 40, 0, [40]],
  ['the queries themselves failed', 40, 36, []],
  ['nothing failed', 0, 0, []],
])('where %s, the calls that no operation counts are %j', (_, failedCalls, failed, counts) => {
  const peers = [{ name: 'db', count: 100, failed: failedCalls, perSecond: 10 }] as PerformanceRow[];
  const operations = [{ name: 'SELECT notes', peer: 'db', count: 60, failed }] as OperationRow[];
  expect(listUnsentOperations(peers, operations).map((row) => row.failed)).toEqual(counts);
});
