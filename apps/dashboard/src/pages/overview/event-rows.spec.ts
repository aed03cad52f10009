import { faultFields, reasonFields } from '@muster/explain';
import type { LiveChange } from '../../data/store.js';
import { someMembers } from '../../../testing/some-members.js';
import { eventRowsOf } from './event-rows.js';

const change = (at: number, nodeId: string, facts: object): LiveChange => {
  const [member] = someMembers(1, { nodeId, ...facts });
  return { kind: 'member', index: at, term: 1, from: 'HEALTHY', member, atUnixMs: at * 1000 } as LiveChange;
};

test('the same failure of several members is one row, and other changes have their own', () => {
  const crash = { status: 'DOWN', ...reasonFields({ kind: 'crashed', seenBy: [], hasHungUp: false, silenceMs: 0 }) };
  const live = [
    change(40, 'a-4', {
      status: 'SUSPECT',
      ...reasonFields({ kind: 'silent', seenBy: [], hasHungUp: false, silenceMs: 2500 }),
    }),
    change(12, 'a-3', crash),
    change(11, 'a-2', crash),
    change(1, 'a-1', crash),
  ];
  expect(eventRowsOf(live, [], false).map(({ name, state, text }) => `${name} ${state}: ${text}`)).toEqual([
    'a-4 suspected: no heartbeat for 2.5 s',
    '2 members of a down: their processes have ended',
    'a-1 down: its process has ended',
  ]);
});

test('where older events are left out, the last row says that there may be more of its members', () => {
  const event = (at: number): object => ({
    type: 'io.muster.member.healthy.v1',
    time: new Date(at).toISOString(),
    data: { from: 'JOINING', member: { ...someMembers(1, { nodeId: `a-${at}` })[0], index: at } },
  });
  const past = [3, 2, 1].map(event) as unknown as Parameters<typeof eventRowsOf>[1];
  const names = (hasMore: boolean): string[] => eventRowsOf([], past, hasMore).map(({ name }) => name);
  expect([names(true), names(false)]).toEqual([['3+ members of a'], ['3 members of a']]);
});

test('the mark failing and the status that follows from it are one row', () => {
  const failing = {
    cause: 'check',
    ...faultFields({ kind: 'check', name: 'db', detail: '' }),
    isOut: true,
    isTotal: true,
    sinceUnixMs: 0,
  };
  const degraded = change(2, 'a-1', {
    status: 'DEGRADED',
    ...reasonFields({ kind: 'score', score: 42, symptom: { kind: 'check', name: 'db', detail: '' } }),
    failing,
  });
  const marked = { ...change(1, 'a-1', { status: 'HEALTHY', failing }), update: failing.detail, atUnixMs: 1990 };
  expect(eventRowsOf([degraded, marked], [], false).map(({ state }) => state)).toEqual(['degraded']);
  expect(eventRowsOf([marked], [], false).map(({ text }) => text)).toEqual(['it fails the check db']);
});
