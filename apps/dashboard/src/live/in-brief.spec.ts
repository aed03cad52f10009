import type { MemberStatusView, WatchMessage } from '@muster/contracts';
import { someMembers } from '../../testing/some-members.js';
import { inBrief } from './in-brief.js';
import { View } from './view.js';

/** A member in the full form that gateways of the previous release send. */
const full = (nodeId: string, healthScore: number, checks: { name: string; ok: boolean }[] = []): MemberStatusView => {
  const [{ worst: _, ...member } = { worst: null }] = someMembers(1, { nodeId });
  const vitals = { cpuProcess: 0, cpuHost: 0, memory: 0, eventLoopDelayMs: 0, errorRate: 0, checks };
  return {
    ...(member as MemberStatusView),
    healthScore,
    phiScore: 1,
    healthTerms: [
      { name: 'cpu', value: 0.2, weight: 0.15 },
      { name: 'checks', value: checks.length === 0 ? 1 : 0.5, weight: 0.15 },
    ],
    vitals,
  };
};
const quorum = { hasQuorum: true, leaderId: 'c-1', index: 5, term: 2 };

test('a gateway of the version before, which tells everything each second, gives the same view', () => {
  const view = new View();
  const take = (message: WatchMessage) =>
    view.take(inBrief(message, (nodeId) => view.members.get(nodeId)?.healthScore));
  const members = [full('a', 90.4), full('b', 70.2, [{ name: 'disk', ok: false }])];
  const membership = Object.fromEntries(members.map((member) => [member.nodeId, member]));
  const status = { cluster: 'muster', totalNodes: 2, healthyNodes: 2, ageMs: 0, brakes: [], membership, ...quorum };
  expect(take({ kind: 'snapshot', status })).toEqual({ nodeIds: null, isStateChange: true });
  expect(view.members.get('a')).toMatchObject({ healthScore: 90, worst: null });
  expect(view.members.get('b')).toMatchObject({ worst: { term: 'checks', check: 'disk' } });
  expect(view.members.get('a')).not.toHaveProperty('vitals');
  const before = view.members.get('a');
  const pulses = [full('a', 90.1), full('b', 64.6)];
  expect(take({ kind: 'pulse', ...quorum, pulses })).toEqual({ nodeIds: ['b'], isStateChange: false });
  expect(view.members.get('a')).toBe(before);
  expect(view.members.get('b')?.healthScore).toBe(65);
});

test('a change of the leader is news, and a member that left the cluster leaves the view', () => {
  const view = new View();
  const [member] = someMembers(1, {});
  if (member === undefined) throw new Error('one member was asked for');
  view.take({ kind: 'member', index: 5, term: 2, from: null, member });
  expect(view.take({ kind: 'pulse', ...quorum, ageMs: 0, scores: [] }).isStateChange).toBe(true);
  expect(view.take({ kind: 'pulse', ...quorum, ageMs: 0, scores: [] }).isStateChange).toBe(false);
  expect(view.take({ kind: 'removed', index: 6, term: 2, nodeId: 'a-1' })).toEqual({
    nodeIds: ['a-1'],
    isStateChange: true,
  });
  expect(view.members.size).toBe(0);
});
