/** A restore reports success only if it happened, and an unusable state is never proposed. */
import { createHash } from 'node:crypto';
import type { ClusterRequest } from '@muster/cluster-api';
import { SAVED_STATE_FORMAT } from '@muster/contracts';
import { type Command, Membership, type MembershipSnapshot, membershipRules } from '@muster/membership';
import { Access } from '@muster/service-host';
import { Registry } from 'prom-client';
import { AtLeader, NotNow } from '../leader/at-leader.js';
import type { RaftControl } from '../leader/raft-control.js';
import { Operators } from './operators.js';
import { faultOf } from './restorable-state.js';
import { type SavedSource, Snapshots } from './snapshots.js';

const SECRET = 'a secret that is long enough';

function livedIn(): MembershipSnapshot {
  const membership = new Membership(membershipRules({ stabilisationMs: 1000 }));
  const about = { term: 1, reason: { kind: 'text', text: 'r' } as const, nodeId: 'n1', incarnation: 1, seq: 1 };
  const commands: Command[] = [
    {
      ...about,
      kind: 'join',
      atUnixMs: 1000,
      profile: {
        service: 'producer',
        zone: 'z',
        tags: {},
        resources: { cores: 2, memoryBytes: 1e9 },
        httpUrl: 'http://127.0.0.1:8082',
        probeUrl: null,
      },
    },
    { ...about, kind: 'admit', atUnixMs: 1001, seq: 5 },
    { ...about, kind: 'suspect', atUnixMs: 2000, seq: 5, cause: 'silence', silenceMs: 900 },
    {
      kind: 'brake',
      term: 1,
      atUnixMs: 2001,
      reason: { kind: 'text', text: 'many at once' },
      zone: null,
      nodeIds: ['n1'],
      holdMs: 1000,
    },
    { kind: 'published', term: 1, upToIndex: 3 },
  ];
  for (const [position, command] of commands.entries()) membership.apply({ index: position + 1, term: 1, command });
  return membership.snapshot();
}

test('what a coordinator saves it can go on from, and without any part of it none can', () => {
  const state = JSON.parse(JSON.stringify(livedIn())) as MembershipSnapshot;
  expect([state.members.length, state.brakes.length > 0, state.changes.length > 3]).toEqual([1, true, true]);
  expect(faultOf(state)).toBeNull();
  for (const name of Object.keys(state).filter((part) => part !== 'v'))
    expect(faultOf({ ...state, [name]: undefined })).toContain(name);
  for (const name of Object.keys(state.members[0] ?? {}))
    expect(faultOf({ ...state, members: [{ ...state.members[0], [name]: undefined }] })).toContain(`members.0.${name}`);
});

/** Into a group at state version 1, whose term ends before the entry is appended. */
function restore(state: MembershipSnapshot, isBeginning = false): Promise<unknown> {
  const source: SavedSource = {
    name: 'test',
    stateVersion: 1,
    saved: () => state,
    restoreAll: () => Promise.resolve({ kind: 'applied', index: 9, term: 2, outcome: { kind: 'rejected' } }),
  };
  const raft = { isBeginning: () => isBeginning } as RaftControl;
  const here = new AtLeader({ raft, metrics: new Registry() });
  here.perform = async (_, local) => local();
  const snapshots = new Snapshots(
    raft,
    source,
    here,
    new Operators({ secrets: [SECRET] }, new Access({ tokens: () => null })),
    {
      nowUnixMs: () => 0,
    },
  );
  const snapshot = {
    format: SAVED_STATE_FORMAT,
    v: 1,
    cluster: 'test',
    clusterId: null,
    index: 6,
    term: 1,
    savedAtUnixMs: 0,
    savedBy: 'c1',
    digest: createHash('sha256').update(JSON.stringify(state)).digest('hex'),
    state,
  };
  return snapshots.restore({
    method: 'POST',
    url: '/raft/restore',
    headers: { authorization: `Bearer ${SECRET}` },
    body: { confirm: 'test', snapshot },
  } as ClusterRequest);
}

test('a state that was agreed on in a term that was over by then is not said to be restored', async () => {
  await expect(restore(livedIn())).rejects.toThrow(NotNow);
});

test('a newer state is refused, unless the group is new and about to reach that version', async () => {
  const state = { ...livedIn(), v: 3, stateVersion: 2 } as MembershipSnapshot;
  await expect(restore(state)).rejects.toThrow('Raise it first');
  await expect(restore(state, true)).rejects.toThrow(new NotNow('the group is being founded'));
});
