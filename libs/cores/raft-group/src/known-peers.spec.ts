/** A member's peers before and after it receives the directory. */
import type { Peers } from './peers.js';
import { type Directory, directoryOf, EMPTY_DIRECTORY, type Newcomer } from './directory.js';
import { KnownPeers } from './known-peers.js';

const at = (nodeId: string): Newcomer => ({
  nodeId,
  storeId: `s${nodeId}`,
  httpUrl: `http://${nodeId}:1`,
  raftUrl: `raft://${nodeId}:2`,
});
const names = ({ peers }: Peers): string[] => peers.map(({ nodeId }) => nodeId);

function following(before: Directory, initial: readonly Newcomer[]): { known: KnownPeers; reported: Peers[] } {
  const known = new KnownPeers(before, initial);
  const reported: Peers[] = [];
  known.follow((peers) => reported.push(peers));
  return { known, reported };
}

test('whoever belonged when we came to is called until the log has brought a directory', () => {
  const { known, reported } = following(EMPTY_DIRECTORY, [at('a')]);
  known.agreed({ ...directoryOf([at('b'), at('c')]), tombstones: ['gone'] });
  expect(reported.map(names)).toEqual([['a'], ['b', 'c']]);
  expect(reported.at(-1)!.removedStoreIds).toEqual(['gone']);
});

test('a store that knows its group counts from the start, removed members included', () => {
  const known = new KnownPeers({ ...directoryOf([at('b')]), tombstones: ['gone'] }, []);
  expect(known.peers()).toEqual({
    peers: [{ nodeId: 'b', storeId: 'sb', address: 'b:2' }],
    removedStoreIds: ['gone'],
    stateVersion: 1,
  });
});

test('only a member that knows nobody believes a leader that names the others', () => {
  const lost = following(EMPTY_DIRECTORY, []);
  expect(lost.known.isNobodyKnown).toBe(true);
  lost.known.taught([at('a')]);
  expect(lost.known.isNobodyKnown).toBe(false);
  lost.known.taught([at('x')]);
  expect(lost.reported.map(names)).toEqual([[], ['a']]);
});
