import type { MemberEvent, MemberRecord, Why } from '@muster/contracts';
import { upgradeEvent, upgradeMember, upgradeWhy } from './members.js';

const member = { reason: 'first beat' } as MemberRecord;
const eventWith = (update: string): MemberEvent => ({ data: { member, update } }) as MemberEvent;

test('a member of release 2.0 gets its facts and keeps its sentences, and one with facts is not copied', () => {
  const failing = { cause: 'check', detail: 'it fails the check db', isTotal: true, isOut: true, sinceUnixMs: 1 };
  const upgraded = upgradeMember({ ...member, failing });
  expect(upgraded).toEqual({
    reason: 'first beat',
    reasonFacts: { kind: 'first-heartbeat' },
    failing: { ...failing, detailFacts: { kind: 'check', name: 'db', detail: '' } },
  });
  expect(upgradeMember(upgraded)).toBe(upgraded);
});

test.each([
  ['forgotten by an operator', true],
  ['DOWN for long', true],
  ['cordoned by ada: forgotten keys', undefined],
])('the event "%s" of release 2.0 gets the field of a removal: %s', (update, isRemoved) => {
  expect(upgradeEvent(eventWith(update)).data.isRemoved).toBe(isRemoved);
});

test('an explanation of release 2.0 gets the cause for which a verdict is withheld', () => {
  const why = { ...member, withheld: 'leaderless: no majority', lastVerdict: null } as unknown as Why;
  expect(upgradeWhy(why).withheldFacts).toEqual({ cause: 'leaderless', detail: 'no majority' });
});
