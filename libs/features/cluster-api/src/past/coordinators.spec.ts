import type { RaftPeer, RaftStatus } from '@muster/contracts';
import { coordinatorsOf } from './coordinators.js';

const peer = (nodeId: string, facts: Partial<RaftPeer> = {}): RaftPeer => ({
  nodeId,
  storeId: '0b1ee2a4-5a54-4c67-9d0c-0f9d5d0c7c11',
  httpUrl: `http://${nodeId}:8081`,
  raftUrl: `raft://${nodeId}:7081`,
  voter: true,
  matchIndex: 100,
  silentMs: 20,
  rttMs: 1.5,
  ...facts,
});
const seenBy = (state: RaftStatus['state'], hasQuorum: boolean, ...peers: readonly RaftPeer[]) =>
  coordinatorsOf({
    cluster: 'c',
    nodeId: 'c1',
    storeId: '0b1ee2a4-5a54-4c67-9d0c-0f9d5d0c7c11',
    clusterId: null,
    state,
    detail: '',
    term: 7,
    leaderId: state === 'leader' ? 'c1' : hasQuorum ? 'c2' : null,
    commitIndex: 100,
    appliedIndex: 100,
    lastIndex: 100,
    snapshotIndex: 0,
    hasQuorum,
    contactAgeMs: 0,
    peers: [peer('c1', { silentMs: 0, rttMs: null }), ...peers],
  });
const states = ({ coordinators }: ReturnType<typeof coordinatorsOf>) => coordinators.map(({ state }) => state);

test('the leader tells who answers, who lags, and how many may still fail', () => {
  const well = seenBy('leader', true, peer('c3'), peer('c2', { matchIndex: 48 }));
  expect(well).toMatchObject({ leaderId: 'c1', term: 7, hasQuorum: true, mayFail: 1, servedBy: 'c1' });
  expect(well.coordinators.map(({ nodeId, state, behind }) => [nodeId, state, behind])).toEqual([
    ['c1', 'leader', 0],
    ['c2', 'follower', 52],
    ['c3', 'follower', 0],
  ]);
  for (const silentMs of [2200, null]) {
    const worse = seenBy('leader', true, peer('c2'), peer('c3', { silentMs }));
    expect([worse.mayFail, states(worse)]).toEqual([0, ['leader', 'follower', 'silent']]);
  }
});

test('one without a vote is no reserve', () => {
  const group = seenBy('leader', true, peer('c2'), peer('c3'), peer('c4', { voter: false }));
  expect([group.mayFail, states(group)]).toEqual([1, ['leader', 'follower', 'follower', 'joining']]);
});

test('a follower does not hear the others, and says so; without a quorum silence is silence', () => {
  const others = [peer('c2'), peer('c3', { silentMs: null, matchIndex: null, rttMs: null })];
  expect(states(seenBy('follower', true, ...others))).toEqual(['follower', 'leader', 'unknown']);
  const lost = seenBy('candidate', false, ...others);
  expect([lost.mayFail, states(lost)]).toEqual([0, ['candidate', 'follower', 'silent']]);
});
