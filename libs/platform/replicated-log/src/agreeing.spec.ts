/** A stopping coordinator does not wait for absent peers, and stays while it is needed. */
import type { RaftPeer, RaftState } from '@muster/contracts';
import { canAgree, isNeeded } from './agreeing.js';

type Seen = Parameters<typeof canAgree>[0];

/** We are `a`, and `l` is a learner. Upper-case members are in contact; lower-case ones are not. */
function group(members: string, state: RaftState, leader: string | null, hasQuorum = true): Seen {
  const peers = members.split('').map((name): RaftPeer => {
    const nodeId = name.toLowerCase();
    return {
      nodeId,
      storeId: '',
      httpUrl: '',
      raftUrl: '',
      voter: nodeId !== 'l',
      matchIndex: null,
      silentMs: name === nodeId ? null : 100,
      rttMs: null,
    };
  });
  return { state, nodeId: 'a', leaderId: leader, hasQuorum, peers };
}

test('a leader can agree with most of the voters, and no learner makes up for them', () => {
  expect(canAgree(group('ABc', 'leader', 'a'))).toBe(true);
  expect(canAgree(group('Abc', 'leader', 'a'))).toBe(false);
  expect(canAgree(group('AbcL', 'leader', 'a'))).toBe(false);
});

test('a follower counts on its leader while it is connected, whoever else is silent', () => {
  expect(canAgree(group('ABcde', 'follower', 'b'))).toBe(true);
  expect(canAgree(group('AbCDE', 'follower', 'b'))).toBe(false);
  expect(canAgree(group('ABC', 'follower', 'b', false))).toBe(false);
});

test('during an election a coordinator stays as long as a majority talks', () => {
  const electing = group('ABc', 'candidate', null, false);
  expect(isNeeded(electing)).toBe(true);
  expect(isNeeded(group('ABc', 'follower', null, false))).toBe(true);
  expect(canAgree(group('AbcL', 'candidate', null, false))).toBe(false);
  expect(canAgree(group('ABC', 'shutdown', null, false))).toBe(false);
  const cutOff = electing.peers.map((peer) => (peer.nodeId === 'b' ? { ...peer, silentMs: 5000 } : peer));
  expect(canAgree({ ...electing, peers: cutOff })).toBe(false);
});

test('who goes is needed while the others are too few without it, and not once they are too few with it', () => {
  expect(isNeeded(group('ABC', 'leader', 'a'))).toBe(false);
  expect(isNeeded(group('ABc', 'leader', 'a'))).toBe(true);
  expect(isNeeded(group('Abc', 'leader', 'a'))).toBe(false);
  expect(isNeeded(group('ABCde', 'leader', 'a'))).toBe(true);
  expect(isNeeded(group('A', 'leader', 'a'))).toBe(true);
});

test('a voter that has left makes no majority, however recently it was heard', () => {
  expect(isNeeded(group('ABC', 'leader', 'a'), (nodeId) => nodeId === 'c')).toBe(true);
  expect(isNeeded(group('ABCDE', 'leader', 'a'), (nodeId) => nodeId === 'c')).toBe(false);
});
