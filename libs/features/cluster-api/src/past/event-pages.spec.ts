import type { ClusterEvent, MemberStatus } from '@muster/contracts';
import { indexOf, NEWEST, pageOf, type PastQuery, pastQuery, refuseForeign } from './event-pages.js';

const event = (index: number, nodeId: string, to: MemberStatus, facts: { zone?: string; update?: string } = {}) =>
  ({
    id: `c/1/${index}`,
    data: {
      to,
      member: { nodeId, index, service: `of-${nodeId}`, zone: facts.zone ?? 'z' },
      ...(facts.update === undefined ? {} : { update: facts.update }),
    },
  }) as unknown as ClusterEvent;
const brake = (index: number, zone: string) =>
  ({ id: `c/1/${index}`, data: { index, brake: { zone, nodeIds: ['a'] } } }) as unknown as ClusterEvent;

/** Newest first. */
const KEPT = [
  event(9, 'a', 'DOWN'),
  event(8, 'b', 'DOWN', { zone: 'z2' }),
  event(8, 'a', 'SUSPECT'),
  brake(7, 'z2'),
  event(6, 'a', 'HEALTHY', { update: 'drained' }),
  event(5, 'a', 'HEALTHY'),
];
const asked = (query: string): PastQuery => {
  const past = pastQuery(`/cluster/events?format=json&${query}`);
  if (past === null) throw new Error('that asks for no past');
  return past;
};
const page = (query: string, forgottenIndex = 0) => {
  const { events, nextBefore, missing } = pageOf(asked(query), KEPT, forgottenIndex, 'elsewhere');
  return [events.map(indexOf), nextBefore, missing];
};

test('pages go back from the newest event, or from a place, and never end within an entry', () => {
  expect(page('before=100&limit=2')).toEqual([[9, 8, 8], 8, null]);
  expect(page('before=8&limit=2')).toEqual([[7, 6], 6, null]);
  expect(page('before=6&limit=2')).toEqual([[5], null, null]);
  expect(page('before=&limit=1')).toEqual([[9], 9, null]);
});

test('where older events are forgotten the last page says where they are, and the one after it, too', () => {
  expect(page('before=7', 4)).toEqual([[6, 5], 5, 'elsewhere']);
  expect(page('before=5', 4)).toEqual([[], null, 'elsewhere']);
});

test.each([
  ['nodeId=a', [9, 8, 7, 6, 5]],
  ['nodeId=b,c', [8]],
  ['service=of-a&status=down,suspect', [9, 8]],
  ['zone=z2', [8, 7]],
  ['status=HEALTHY', [5]],
])('of %s only these are told', (query, indexes) => expect(page(query)[0]).toEqual(indexes));

test('what names neither a place to go back from nor a filter is a question of the first release', () => {
  for (const query of ['', '?format=json', '?format=json&since=5&limit=3', '?x=1'])
    expect(pastQuery(`/cluster/events${query}`)).toBeNull();
  expect(pastQuery('/cluster/events?nodeId=a')).toMatchObject({ before: NEWEST, limit: 100 });
});

test.each([
  ['before=-1', "before is '-1': give a whole number from 1"],
  ['before=x', "before is 'x'"],
  ['before=5&limit=0', "limit is '0': give a whole number from 1 to 1000"],
  ['before=5&since=3', 'leave one of them out'],
  ['before=5&state=DOWN', "no parameter 'state'"],
  ['status=broken', "status is 'broken': give one of JOINING"],
])('%s is refused with the value and the remedy', (query, message) => expect(() => asked(query)).toThrow(message));

test('a place in the log of another cluster is refused; one that is a little ahead of us is none of another', () => {
  expect(() => refuseForeign(asked('before=900000'), 4711)).toThrow(/log of another cluster. Begin with 4712/);
  refuseForeign(asked('before=4800'), 4711);
  refuseForeign(asked('before='), 4711);
});
