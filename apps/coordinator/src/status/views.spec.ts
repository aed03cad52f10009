import type { MemberMark, MemberRecord, Reason } from '@muster/contracts';
import { reasonFields } from '@muster/explain';
import type { Change } from '@muster/membership';
import type { Cluster } from '../agreement/cluster.js';
import { Views } from './views.js';

const record = (marks: readonly MemberMark[], nodeId = 'a'): MemberRecord => ({
  v: 1,
  nodeId,
  incarnation: 1,
  status: 'HEALTHY',
  ...reasonFields({ kind: 'steady', beats: 3 }),
  service: 's',
  zone: 'z',
  tags: {},
  resources: { cores: 1, memoryBytes: 1 },
  httpUrl: null,
  probeUrl: null,
  marks: [...marks],
  changedAtUnixMs: 0,
  index: 9,
  term: 1,
});
const order = (action: 'cordon' | 'uncordon' | 'drain', by: string): Reason => ({
  kind: 'operator',
  action,
  by,
  comment: '',
});
const updated = (index: number, reason: Reason, ...marks: MemberMark[]): Change => ({
  kind: 'updated',
  index,
  ordinal: 0,
  term: 1,
  atUnixMs: index * 1000,
  member: record(marks),
  ...reasonFields(reason),
});

function whyOf(hasQuorum: boolean, forgottenIndex: number, now: readonly MemberMark[], changes: readonly Change[]) {
  const member = { record: record(now) };
  const membership = {
    forgottenIndex,
    rules: { flapSuppress: 1.5, flapReuse: 0.75 },
    member: () => member,
    changesAfter: () => changes,
    brakes: () => [],
    forgetting: () => null,
    damping: () => ({ penalty: 0, untilUnixMs: null }),
  };
  const views = new Views(
    { membership, status: () => ({ hasQuorum }) } as unknown as Cluster,
    { pulse: () => null, next: () => null, why: () => null },
    { nowMs: () => 0, nowUnixMs: () => 0 },
  );
  return views.why('a');
}

/** What is told of the marks of a member that has some now, from the changes that are still kept. */
const marked = (forgottenIndex: number, now: readonly MemberMark[], ...changes: readonly Change[]): unknown =>
  whyOf(true, forgottenIndex, now, changes)?.marked;

test('without a majority, why says that nobody leads', () => {
  expect([true, false].map((hasQuorum) => whyOf(hasQuorum, 0, [], [])?.withheld)).toEqual([
    '',
    'leaderless: this coordinator has no contact with a majority',
  ]);
});

test('a mark is told with the latest change that brought it, not with those that merely found it', () => {
  expect(
    marked(
      0,
      ['cordoned', 'draining'],
      updated(3, order('cordon', 'ada'), 'cordoned'),
      updated(4, order('uncordon', 'ada')),
      updated(5, order('cordon', 'bob'), 'cordoned'),
      updated(6, order('drain', 'eve'), 'cordoned', 'draining'),
    ),
  ).toEqual([
    { mark: 'cordoned', ...reasonFields(order('cordon', 'bob')), atUnixMs: 5000 },
    { mark: 'draining', ...reasonFields(order('drain', 'eve')), atUnixMs: 6000 },
  ]);
});

test('a mark whose change is forgotten is laid at the door of no other change', () => {
  expect(marked(3, ['cordoned', 'draining'], updated(6, order('drain', 'eve'), 'cordoned', 'draining'))).toEqual([]);
  expect(
    marked(
      3,
      ['cordoned', 'draining'],
      updated(5, { kind: 'text', text: 'moved' }, 'cordoned'),
      updated(6, order('drain', 'eve'), 'cordoned', 'draining'),
    ),
  ).toEqual([{ mark: 'draining', ...reasonFields(order('drain', 'eve')), atUnixMs: 6000 }]);
});

test('changes of other members and brakes say nothing about a mark', () => {
  const other: Change = {
    kind: 'updated',
    index: 4,
    ordinal: 0,
    term: 1,
    atUnixMs: 4000,
    member: record(['cordoned'], 'b'),
    ...reasonFields({ kind: 'operator', action: 'cordon', by: 'mallory', comment: '' }),
  };
  expect(
    marked(
      0,
      ['cordoned'],
      other,
      { kind: 'removed', index: 5, ordinal: 0, term: 1, atUnixMs: 5000, nodeId: 'a' },
      updated(6, order('cordon', 'ada'), 'cordoned'),
    ),
  ).toEqual([{ mark: 'cordoned', ...reasonFields(order('cordon', 'ada')), atUnixMs: 6000 }]);
});
