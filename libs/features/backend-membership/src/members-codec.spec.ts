import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { membershipRules } from '@muster/membership';
import { expectedOf } from '@muster/testing';
import { toReleasedSnapshot } from '@muster/upgrade';
import { decodeMembers, encodeMembers } from './members-codec.js';

const RULES = membershipRules({ stabilisationMs: 30_000 });
const first = readFileSync(join(import.meta.dirname, '..', 'testdata', 'members-1.txt'), 'utf8');

test('members that gateways kept in the first format are what they were, with all that happened', () => {
  const membership = decodeMembers(first, RULES);
  const about = (nodeId: string) => membership.member(nodeId);
  expect(about('a')?.record).toMatchObject({ status: 'HEALTHY', marks: ['cordoned'], incarnation: 5, zone: 'zone-a' });
  expect(about('b')).toMatchObject({ record: { status: 'SUSPECT' }, standing: 'HEALTHY', seq: 9 });
  expect(about('c')).toMatchObject({
    record: { status: 'DOWN', reasonFacts: { kind: 'operator', action: 'evict', by: 'ada', comment: '' } },
    isEvicted: true,
  });
  const changes = membership.changesAfter(6, 100);
  expect([membership.index, changes.map(({ kind }) => kind)]).toEqual([9, ['updated', 'transition', 'transition']]);
});

test.each(['28d27d14', '41f285a8', 'd11fb2c7', '6da033b6', '6ed1d30e', 'a5598281', '97d81d15'])(
  'members that commit %s kept are what they were',
  (commit) => {
    const { stored, read } = expectedOf<{ stored: string; read: object }>(commit, 'sharedMembers');
    const membership = decodeMembers(stored, RULES);
    expect(toReleasedSnapshot(membership.snapshot())).toMatchObject(read);
    expect([...membership.all()].filter(({ record }) => record.reasonFacts === undefined)).toEqual([]);
  },
);

test('the backend holds the sentences of release 2.0 and no facts, because its gateways may share it', () => {
  const written = encodeMembers(decodeMembers(first, RULES));
  const json = gunzipSync(Buffer.from(written.split(' ')[1] ?? '', 'base64')).toString();
  expect(json).not.toMatch(/Facts|heartbeats in a row/);
});

test('what is written is read again, and goes on from there', () => {
  const before = decodeMembers(first, RULES);
  const after = decodeMembers(encodeMembers(before), RULES);
  expect(after.snapshot()).toEqual(before.snapshot());
  const order = {
    kind: 'forget',
    term: 1,
    atUnixMs: 2e12,
    nodeId: 'c',
    reason: { kind: 'operator', action: 'forget', by: 'ada', comment: '' },
  } as const;
  expect(after.apply({ index: 10, term: 1, command: order })).toMatchObject({ kind: 'changed' });
  expect(after.member('c')).toBeUndefined();
});

test('a later format is refused with what to do', () => {
  expect(() => decodeMembers('members/9 x', RULES)).toThrow('upgrade this gateway');
});
