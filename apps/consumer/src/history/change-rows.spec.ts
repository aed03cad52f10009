import { type ChangeRow, changesFromRows } from './change-rows.js';

const rowOf = (nodeId: string, reason: string): ChangeRow => ({
  atUnixMs: 1000,
  nodeId,
  service: 'billing',
  zone: 'a',
  from: 'HEALTHY',
  to: 'DOWN',
  marks: [],
  failing: null,
  standing: null,
  reason,
  source: '/muster/m',
  incarnation: 1,
  index: 7,
  ordinal: 0,
  isSnapshot: false,
});

test('rows become changes with the same values, and are not copied', () => {
  const rows = [rowOf('billing-1', 'silent'), rowOf('billing-2', 'silent'), rowOf('billing-1', 'crashed')];
  const expected = rows.map((row) => ({ ...row, failing: undefined, standing: undefined }));
  const changes = changesFromRows(rows);
  expect(changes).toStrictEqual(expected);
  for (const [at, change] of changes.entries()) expect(change).toBe(rows[at]);
});
