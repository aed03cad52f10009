import {
  type Change,
  type Command,
  HOLDS_FROM,
  type MemberCommand,
  membershipRules,
  type MembershipSettings,
  type MembershipSnapshot,
} from '@muster/membership';
import { STATE_VERSION_MAX } from '@muster/raft-group';
import { loneCluster, quiet } from '../../testing/lone-cluster.js';
import type { Cluster } from './cluster.js';

function open(
  settings: Partial<MembershipSettings> = {},
  error: (facts: object) => void = () => undefined,
  state?: MembershipSnapshot,
): Cluster {
  return loneCluster({
    rules: membershipRules({ stabilisationMs: 1, ...settings }),
    logger: { ...quiet, error },
    ...(state === undefined ? {} : { state }),
  }).cluster;
}
const about = { term: 1, atUnixMs: 1000, incarnation: 1, seq: 1, reason: { kind: 'text', text: 'test' } as const };
const joins = (nodeId: string): MemberCommand => ({
  ...about,
  kind: 'join',
  nodeId,
  profile: {
    service: 's',
    zone: 'z',
    tags: {},
    resources: { cores: 1, memoryBytes: 1 },
    httpUrl: null,
    probeUrl: null,
  },
});
const many = (...commands: MemberCommand[]): Command => ({ kind: 'many', term: 1, atUnixMs: 1000, commands });
const nodesOf = (changes: readonly Change[]): string[] =>
  changes.flatMap((change) => (change.kind === 'transition' ? [change.member.nodeId] : []));

test('all changes of an entry are told at once, in their order; an entry that changes nothing is not told', async () => {
  const cluster = open();
  const reported: string[][] = [];
  cluster.listen((changes) => reported.push(nodesOf(changes)));
  await cluster.propose(joins('a'));
  await cluster.propose(many(joins('b'), joins('a'), joins('c')));
  await cluster.propose(many(joins('b'), joins('c')));
  await cluster.propose({ kind: 'published', term: 1, upToIndex: 1 });
  expect(reported).toEqual([['a'], ['b', 'c']]);
});

test('a group that is being founded takes what holds already, and asks for patience with the rest', async () => {
  const { cluster } = loneCluster({ isBeginning: () => true });
  expect(await cluster.propose(joins('a'))).toMatchObject({ kind: 'applied' });
  const reason = 'the group is being founded';
  expect(await cluster.propose({ ...about, kind: 'forget', nodeId: 'a' })).toEqual({
    kind: 'unavailable',
    code: 'busy',
    reason,
  });
  expect(cluster.hindranceToLeases).toBe(reason);
});

test('a command that does not hold yet is not even proposed, and the reason names the way to have it', async () => {
  // As if it had come with the newest version.
  const table = HOLDS_FROM as Record<string, number>;
  table['cordon'] = STATE_VERSION_MAX;
  try {
    const cluster = open();
    await cluster.propose(joins('a'));
    const cordon = (): ReturnType<Cluster['propose']> =>
      cluster.propose({ kind: 'cordon', term: 1, atUnixMs: 1000, nodeId: 'a', reason: { kind: 'text', text: 'test' } });
    expect(await cordon()).toEqual({
      kind: 'unavailable',
      code: 'refused',
      reason: expect.stringMatching(/'cordon' holds from version \d+ .*`muster raft upgrade`$/),
    });
    expect(cluster.membership.index).toBe(1);
    cluster.membership.raise(STATE_VERSION_MAX);
    expect(await cordon()).toMatchObject({ kind: 'applied', outcome: { kind: 'changed' } });
  } finally {
    table['cordon'] = 1;
  }
});

test('no command waits for a version of the state that this release does not read', () => {
  expect(Math.max(...Object.values(HOLDS_FROM))).toBeLessThanOrEqual(STATE_VERSION_MAX);
});

test('a listener that fails keeps nothing from the others, and is said', async () => {
  const faults: object[] = [];
  const cluster = open({}, (facts) => faults.push(facts));
  cluster.listen(() => {
    throw new Error('reader');
  });
  const reported: string[][] = [];
  const stop = cluster.listen((changes) => reported.push(nodesOf(changes)));
  await cluster.propose(joins('a'));
  stop();
  await cluster.propose(joins('b'));
  expect(reported).toEqual([['a']]);
  expect(faults).toMatchObject([{ index: 1 }, { index: 2 }]);
});

test('the rules of a start are agreed on once, and again only when they differ', async () => {
  const first = open();
  await first.agreeOnRules(1000);
  await first.agreeOnRules(1000);
  expect(first.membership.index).toBe(1);
  const same = open({}, undefined, first.saved());
  await same.agreeOnRules(2000);
  expect(same.membership.index).toBe(1);
  const other = open({ joiningBeats: 7 }, undefined, same.saved());
  expect(other.membership.rules.joiningBeats).toBe(3);
  await other.agreeOnRules(3000);
  expect([other.membership.index, other.membership.rules.joiningBeats]).toEqual([2, 7]);
});

test('rules that could not be agreed on are said; the previous ones stay in use', async () => {
  const faults: object[] = [];
  const cluster = open({}, (facts) => faults.push(facts));
  cluster.propose = () => Promise.resolve({ kind: 'unavailable', code: 'busy', reason: 'disk full' });
  await cluster.agreeOnRules(1000);
  expect(faults).toEqual([{ reason: 'disk full' }]);
});
