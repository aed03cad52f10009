import type { Reason } from '@muster/contracts';
import { reasonFields } from '@muster/wording';
import { type ChangeRow, changesFromRows } from './change-rows.js';

const rowOf = (nodeId: string, reason: string, facts?: Reason): ChangeRow => ({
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
  reasonFacts: facts === undefined ? null : JSON.stringify(facts),
  isRemoved: null,
  source: '/muster/m',
  incarnation: 1,
  index: 7,
  ordinal: 0,
  isSnapshot: false,
});

test('rows become changes with the same values, and are not copied', () => {
  const left: Reason = { kind: 'left' };
  const rows = [rowOf('billing-1', 'gone', left), rowOf('billing-2', 'gone', left)];
  const absent = { failing: undefined, standing: undefined, isRemoved: false };
  const expected = rows.map((row) => ({ ...row, ...reasonFields(left), ...absent }));
  const changes = changesFromRows(rows);
  expect(changes).toStrictEqual(expected);
  for (const [at, change] of changes.entries()) expect(change).toBe(rows[at]);
  expect(changes[0]?.reasonFacts).toBe(changes[1]?.reasonFacts);
});

test.each<[string, Reason, boolean]>([
  ['first beat', { kind: 'first-heartbeat' }, false],
  ['DOWN for long', { kind: 'expired', status: 'DOWN' }, true],
  ['no longer a member', { kind: 'unlisted' }, true],
])('a row that release 2.0 stored as "%s" gets its facts and the present words', (sentence, facts, isRemoved) => {
  expect(changesFromRows([rowOf('billing-1', sentence)])).toMatchObject([{ ...reasonFields(facts), isRemoved }]);
});
