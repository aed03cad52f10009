import { NodeTable, type ReadNode } from './node-table.js';

const TIMEOUT_MS = 30_000;
const node = (version: string, ageMs: number): ReadNode<null> => ({ nodeId: 'a', version, ageMs, facts: null });

function seen(reads: readonly (readonly [atMs: number, version: string, ageMs: number])[], nowMs: number) {
  const table = new NodeTable<null>(TIMEOUT_MS);
  for (const [atMs, version, ageMs] of reads) table.read([node(version, ageMs)], atMs);
  return table.nodes(nowMs).map(({ silentMs, isActive }) => ({ silentMs, isActive }));
}

test.each<[name: string, reads: [number, string, number][], nowMs: number, silentMs: number, isActive: boolean]>([
  ['that beat a moment ago is active', [[1000, 'v1', 20]], 1000, 20, true],
  ['found by a reader that just started is as old as the backend says', [[1000, 'v1', 40_000]], 1000, 40_000, false],
  [
    'whose registration stays as it is falls inactive',
    [
      [0, 'v1', 0],
      [10_000, 'v1', 10_000],
      [30_000, 'v1', 30_000],
    ],
    30_000,
    30_000,
    false,
  ],
  [
    'that beats is active, although the clock of the backend was set forward by an hour',
    [
      [0, 'v1', 0],
      [10_000, 'v2', 3_600_000],
    ],
    10_000,
    10_000,
    true,
  ],
  [
    'that is silent is inactive, although the clock of the backend was set back',
    [
      [0, 'v1', 0],
      [31_000, 'v1', 0],
    ],
    31_000,
    31_000,
    false,
  ],
  ['is not blamed for reads that failed since', [[0, 'v1', 0]], 60_000, 60_000, true],
])('B1: a node %s', (_, reads, nowMs, silentMs, isActive) => {
  expect(seen(reads, nowMs)).toEqual([{ silentMs, isActive }]);
});

test('a node whose registration is gone is gone', () => {
  const table = new NodeTable<null>(TIMEOUT_MS);
  table.read([node('v1', 0)], 0);
  table.read([], 10);
  expect(table.nodes(10)).toEqual([]);
});
