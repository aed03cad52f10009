import type { ConsumerGroup } from '@muster/contracts';
import { formatVerdict } from '@muster/wording';
import { checkNameOf, checkOf } from './check.js';
import type { ConsumerState } from './inside/consumer-judge.js';
import { MemberReports, withAbandonedGroups } from './member-reports.js';

const CRASH = { kind: 'crashed', group: 'billing', error: 'boom' } as const;
const STUCK: ConsumerState = { state: 'stuck', cause: 'crashed', verdict: CRASH };
const member = (nodeId: string, group: string, verdict: ConsumerState, status = 'HEALTHY') => ({
  nodeId,
  status,
  vitals: { checks: [{ name: checkNameOf(group, 12), ...checkOf(verdict, `id of ${nodeId}`) }] },
});
const seen = (kafka: string, group: string, members: string[] = []): ConsumerGroup => ({
  kafka,
  group,
  state: 'flowing',
  detail: '',
  lagRecords: 5,
  lagSeconds: 1,
  stuckPartitions: 0,
  members,
});

test('an owner is recognised by its member id, or by a client id that is a node id; names may be long', () => {
  const group = 'g'.repeat(200);
  expect(checkNameOf(group, 32)).toHaveLength(64);
  const { recognise } = new MemberReports([
    member('a', group, { state: 'paused' }),
    { nodeId: 'b', status: 'HEALTHY', vitals: null },
  ]);
  const who = (memberId: string, clientId: string) => recognise(group, { memberId, clientId, host: '' });
  expect(who('id of a', 'kafkajs')).toEqual({ nodeId: 'a', says: 'paused' });
  expect(who('x', 'b')).toEqual({ nodeId: 'b', says: null });
  expect([who('x', 'kafkajs'), who('before its restart', 'a')]).toEqual([null, null]);
});

test('reports join the group that brokers know, in the right Kafka; those of dead members do not', () => {
  const reports = new MemberReports(
    [
      member('a', 'billing', STUCK),
      member('b', 'store', { state: 'idle' }),
      member('c', 'mail', { state: 'idle' }),
      member('d', 'mail', STUCK, 'DOWN'),
    ],
    'acme.',
  );
  expect(
    reports.merged([seen('edge', 'billing'), seen('main', 'billing', ['a']), seen('main', 'acme.store')]),
  ).toMatchObject([
    {
      kafka: 'main',
      group: 'billing',
      state: 'stuck',
      detail: `a: ${formatVerdict(CRASH)}`,
      reasons: [{ nodeId: 'a', reasonFacts: CRASH }],
      lagRecords: 5,
      stuckPartitions: 1,
    },
    { group: 'acme.store', members: ['b'] },
    { kafka: 'edge', state: 'flowing', members: [] },
    { kafka: null, group: 'mail', state: 'idle', members: ['c'] },
  ]);
});

test('members that are stuck for different reasons are all named, beside what only the brokers see', () => {
  const stuck = (nodeId: string, detail: string) => ({
    nodeId,
    status: 'DEGRADED',
    vitals: { checks: [{ name: 'consumes:billing', ok: false, detail }] },
  });
  const reasons = [
    { nodeId: 'a', reason: 'partition 0 has not moved' },
    { nodeId: null, reason: 'partition 2 has not moved' },
  ];
  const seen = { kafka: 'main', group: 'billing', state: 'stuck' as const, detail: '', lagRecords: 9, lagSeconds: 20 };
  const reports = new MemberReports([stuck('a', 'it hangs'), stuck('b', 'it fails')]);
  expect(reports.merged([{ ...seen, stuckPartitions: 2, members: ['a'], reasons }])[0]?.reasons).toEqual([
    { nodeId: 'a', reason: 'it hangs' },
    { nodeId: 'b', reason: 'it fails' },
    reasons[1],
  ]);
});

test('a group whose consumers are all down stays listed, unless it is known otherwise or nobody is meant to read it', () => {
  const idle = { state: 'idle' } as const;
  const members = [
    member('a', 'mail', idle, 'DOWN'),
    member('b', 'billing', idle, 'DOWN'),
    member('c', 'left', idle, 'LEFT'),
    { ...member('d', 'own-of-d', idle, 'DOWN'), isReplaced: true },
    member('e', 'coordinator-e', idle, 'DOWN'),
  ];
  expect(withAbandonedGroups(members, [seen('main', 'billing')])).toMatchObject([
    { group: 'mail', state: 'unowned', members: ['a'] },
    { group: 'billing', state: 'flowing' },
  ]);
});
