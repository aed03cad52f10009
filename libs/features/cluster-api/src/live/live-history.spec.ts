import type { ClusterStatus, MemberStatusView, WatchMessage } from '@muster/contracts';
import { LiveHistory } from './live-history.js';

const memberOf = (nodeId: string, index: number, facts: Partial<MemberStatusView> = {}): MemberStatusView => ({
  nodeId,
  incarnation: 1,
  status: 'HEALTHY',
  reason: '',
  service: 's',
  zone: 'z',
  tags: {},
  resources: { cores: 1, memoryBytes: 1 },
  httpUrl: null,
  probeUrl: null,
  marks: [],
  changedAtUnixMs: 0,
  index,
  term: 1,
  healthScore: 100,
  healthTerms: [],
  phiScore: 0,
  lastHeartbeatTime: '2026-11-20T23:40:53.000Z',
  vitals: null,
  ...facts,
});

const OURS = '1f3a9c02-5a54-4c67-9d0c-0f9d5d0c7c11';
const THEIRS = '00000000-5a54-4c67-9d0c-0f9d5d0c7c11';
const snapshotOf = (
  index: number,
  members: readonly MemberStatusView[],
  facts: Partial<ClusterStatus> = {},
): WatchMessage => ({
  kind: 'snapshot',
  status: {
    cluster: 'c',
    totalNodes: members.length,
    healthyNodes: members.length,
    hasQuorum: true,
    leaderId: 'c1',
    index,
    term: 1,
    ageMs: 0,
    brakes: [],
    clusterId: OURS,
    membership: Object.fromEntries(members.map((member) => [member.nodeId, member])),
    ...facts,
  },
});
const change = (nodeId: string, index: number): WatchMessage => ({
  kind: 'member',
  index,
  term: 1,
  from: null,
  member: memberOf(nodeId, index),
});
const at = (index: number, cluster = '1f3a9c02') => ({ index, cluster });

function begun(): LiveHistory {
  const history = new LiveHistory();
  history.take(snapshotOf(10, [memberOf('a', 3), memberOf('b', 9)]));
  return history;
}

test('who comes back is told the changes since, whole entries, and nothing when nothing changed', () => {
  const history = begun();
  for (const message of [change('c', 11), change('d', 12), change('e', 12)]) history.take(message);
  expect(history.since(at(10))?.map(({ index }) => index)).toEqual([11, 12, 12]);
  expect(history.since(at(11))?.map(({ index }) => index)).toEqual([12, 12]);
  expect(history.since(at(12))).toEqual([]);
});

test('a cursor that is forgotten, not reached yet, or of another cluster is none', () => {
  const history = begun();
  history.take(change('c', 11));
  for (const cursor of [at(9), at(12), at(11, '00000000'), at(11, '')]) expect(history.since(cursor)).toBeNull();
});

test('a cluster that is founded after the first snapshot gives its places its name from then on', () => {
  const history = new LiveHistory();
  history.take(snapshotOf(0, [], { clusterId: null }));
  const pulse = { kind: 'pulse' as const, hasQuorum: true, leaderId: 'c1', index: 3, term: 1, pulses: [] };
  history.take({ ...pulse, clusterId: OURS });
  history.take(pulse);
  expect(history.idAt(3)).toBe('3-1f3a9c02');
  expect(history.since(at(3))).toEqual([]);
});

test('of an entry that is partly forgotten nothing is told', () => {
  const history = begun();
  for (let count = 0; count < 5000; count++) history.take(change(`m${count}`, 11 + Math.floor(count / 3)));
  const latest = 11 + Math.floor(4999 / 3);
  const oldest = Array.from({ length: latest }, (_, index) => index).find((index) => history.since(at(index)) !== null);
  const told = history.since(at(oldest ?? 0)) ?? [];
  expect(told.length).toBeGreaterThanOrEqual(900);
  expect(told.length).toBeLessThanOrEqual(1250);
  expect(told.filter(({ index }) => index === told[0]?.index)).toHaveLength(3);
});

test('a snapshot of another coordinator that goes on from there is told as the changes that it brings', () => {
  const history = begun();
  const brakes = [{ zone: 'z', reason: 'silent', sinceUnixMs: 1, holdsUntilUnixMs: 2, nodeIds: ['a'] }];
  const told = history.take(
    snapshotOf(14, [memberOf('a', 13, { status: 'SUSPECT' }), memberOf('c', 12)], { brakes, term: 2 }),
  );
  expect(told).toMatchObject([
    { kind: 'member', index: 12, from: null, member: { nodeId: 'c' } },
    { kind: 'member', index: 13, from: 'HEALTHY', member: { nodeId: 'a', status: 'SUSPECT' } },
    { kind: 'removed', index: 14, nodeId: 'b' },
    { kind: 'brakes', index: 14, brakes },
    { kind: 'pulse', index: 14, pulses: [{ nodeId: 'a' }, { nodeId: 'c' }] },
  ]);
  expect(history.since(at(12))).toHaveLength(3);
  expect(history.take(snapshotOf(14, [memberOf('a', 13), memberOf('c', 12)], { brakes }))).toMatchObject([
    { kind: 'pulse' },
  ]);
});

test.each([
  ['a cluster that was founded anew', 20, { clusterId: THEIRS }],
  ['an earlier state', 9, {}],
])('%s is told whole, and nothing of before is resumed', (_, index, facts) => {
  const history = begun();
  const snapshot = snapshotOf(index, [], facts);
  expect(history.take(snapshot)).toEqual([snapshot]);
  expect(history.since(at(10))).toBeNull();
});

test('a view by gossip is told in snapshots, and nobody resumes into it or from it', () => {
  const history = new LiveHistory();
  const agreed = snapshotOf(5, [memberOf('a', 5)]);
  const byGossip = snapshotOf(5, [memberOf('a', 5, { status: 'SUSPECT' })], { source: 'gossip' });
  const cursor = () => ({ index: 5, cluster: history.idAt(5).slice(2) });
  history.take(agreed);
  const before = cursor();
  expect(history.take(byGossip)).toEqual([byGossip]);
  const meanwhile = cursor();
  expect([history.since(before), history.since(meanwhile)]).toEqual([null, null]);
  expect(history.take(agreed)).toEqual([agreed]);
  expect(history.since(meanwhile)).toBeNull();
});
