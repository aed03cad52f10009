/** Sequences of members at one address, applied to the agreed state. */
import { encodeMember } from '@muster/contracts';
import { action, applying, command, profile, rules, T0 } from '../testing/fixtures.js';
import { RETURN_IN_DOUBT_MS, SHARED_WITH_MAX } from './address-rule.js';
import type { MemberCommand, SingleCommand } from './command.js';
import type { Profile } from './member.js';
import { Membership } from './membership.js';
import { changesOf } from './outcome.js';

const ADDRESS = 'http://10.0.0.7:3000';
const CHECK = {
  name: 'health',
  intervalMs: 5000,
  timeoutMs: 2000,
  method: 'GET',
  headers: {},
  verifyTls: true,
  passesMin: 1,
  failuresMin: 1,
  isPassing: false,
} as const;

/** The service of `billing-1` is `billing`. */
const profileOf = (nodeId: string, more: Partial<Profile> = {}): Profile => ({
  ...profile,
  service: nodeId.replace(/-\d+$/, ''),
  httpUrl: ADDRESS,
  ...more,
});

/** Commands are a second apart. The state goes through a snapshot before each, as if coordinators restarted. */
class Cluster {
  membership = new Membership(rules);
  nowUnixMs = T0;
  private seq = 0;

  constructor(stateVersion = 5) {
    this.membership.raise(stateVersion);
  }

  apply(draft: SingleCommand) {
    this.membership = new Membership(rules, JSON.parse(JSON.stringify(this.membership.snapshot())));
    const outcome = applying(this.membership).apply({ ...draft, atUnixMs: (this.nowUnixMs += 1000) });
    if (outcome.kind !== 'changed') throw new Error(`${draft.kind} changed nothing: ${JSON.stringify(outcome)}`);
    return changesOf(outcome);
  }

  judge(nodeId: string, kind: MemberCommand['kind'], more: object = {}) {
    const incarnation = this.membership.member(nodeId)?.record.incarnation ?? 1;
    const about = command(kind, { nodeId, incarnation, seq: (this.seq += 1) });
    return this.apply({ ...about, profile: profileOf(nodeId), ...more } as MemberCommand);
  }

  start(nodeId: string, more: Partial<Profile> = {}) {
    const incarnation = (this.membership.member(nodeId)?.record.incarnation ?? 0) + 1;
    return this.judge(nodeId, 'join', { incarnation, profile: profileOf(nodeId, more) });
  }

  register(nodeId: string, check: object = { url: `${ADDRESS}/health` }) {
    const registration = { checks: [{ ...CHECK, ...check }], isAuthenticated: false };
    const registered = { nodeId, profile: profileOf(nodeId), checked: { source: 'api', checks: [] }, registration };
    return this.apply({
      kind: 'register',
      term: 1,
      atUnixMs: 0,
      reason: { kind: 'registered', source: 'api' },
      ...registered,
    });
  }

  crash(nodeId: string, silenceMs = 0) {
    return this.judge(nodeId, 'down', { failure: 'crashed', silenceMs });
  }

  takerOf(nodeId: string): string | undefined {
    return this.membership.member(nodeId)?.record.addressTakenBy;
  }
}

function withDeadBilling(stateVersion?: number): Cluster {
  const cluster = new Cluster(stateVersion);
  cluster.start('billing-1');
  cluster.crash('billing-1');
  return cluster;
}

test('a newer member of another service takes the address of a dead one, and readers get that as a change', () => {
  const cluster = withDeadBilling();
  const changes = cluster.start('admin-1');
  expect(changes).toMatchObject([
    { kind: 'transition', member: { nodeId: 'admin-1' } },
    {
      kind: 'updated',
      reasonFacts: { kind: 'address-taken', takenBy: 'admin-1', service: 'admin' },
      member: { nodeId: 'billing-1', status: 'DOWN', addressTakenBy: 'admin-1', index: cluster.membership.index },
    },
  ]);
  for (const { record } of cluster.membership.all()) expect(() => encodeMember(record)).not.toThrow();
});

test.each<[string, string, Partial<Profile>, boolean]>([
  ['another scheme and path', 'admin-1', { httpUrl: 'https://10.0.0.7:3000/api' }, true],
  ['the address for messages', 'admin-1', { httpUrl: null, tags: { 'rpc-url': 'tcp://10.0.0.7:3000' } }, true],
  ['another port', 'admin-1', { httpUrl: 'http://10.0.0.7:3001' }, false],
  ['no address', 'admin-1', { httpUrl: null }, false],
  ['the same service', 'billing-2', {}, false],
])('only host, port and service count: %s', (_, nodeId, more, isTaken) => {
  const cluster = withDeadBilling();
  cluster.start(nodeId, more);
  expect(cluster.takerOf('billing-1')).toBe(isTaken ? nodeId : undefined);
});

test('a default port and the case of a host name make no other address', () => {
  const cluster = new Cluster();
  cluster.start('billing-1', { httpUrl: 'http://Web.example' });
  cluster.crash('billing-1');
  cluster.start('admin-1', { httpUrl: 'http://web.example:80' });
  expect(cluster.takerOf('billing-1')).toBe('admin-1');
});

test('an address that is announced after joining is taken then', () => {
  const cluster = withDeadBilling();
  cluster.start('admin-1', { httpUrl: null });
  cluster.judge('admin-1', 'describe');
  expect(cluster.takerOf('billing-1')).toBe('admin-1');
});

test('below state version 5 nothing is stored, and earlier members count as older once it is raised', () => {
  const cluster = withDeadBilling(4);
  cluster.start('admin-1');
  expect(JSON.stringify(cluster.membership.snapshot())).not.toMatch(/tenancy|addressTakenBy/);
  cluster.crash('admin-1');
  cluster.membership.raise(5);
  cluster.start('admin-1');
  expect(cluster.takerOf('billing-1')).toBe('admin-1');
});

test.each<[string, (cluster: Cluster) => unknown]>([
  ['the newer member dies', (cluster) => cluster.crash('admin-1')],
  ['the newer member leaves', (cluster) => cluster.judge('admin-1', 'left')],
  ['the newer member is evicted', (cluster) => cluster.apply(action('evict', { nodeId: 'admin-1' }))],
  ['the newer member moves', (cluster) => cluster.start('admin-1', { httpUrl: 'http://10.0.0.8:3000' })],
  ['the old one starts again', (cluster) => cluster.start('billing-1')],
  ['the old one sends heartbeats again', (cluster) => cluster.judge('billing-1', 'join')],
  ['the old one registers again', (cluster) => cluster.register('billing-1')],
  ['its service is alive at the address again', (cluster) => cluster.start('billing-2')],
])('the address is free again when %s', (_, happen) => {
  const cluster = withDeadBilling();
  cluster.start('admin-1');
  happen(cluster);
  expect(cluster.takerOf('billing-1')).toBeUndefined();
});

test('the address stays taken while the newer member is suspected or restarts, and passes on to the next', () => {
  const cluster = withDeadBilling();
  cluster.start('admin-1');
  cluster.judge('admin-1', 'suspect');
  cluster.start('admin-1');
  expect(cluster.takerOf('billing-1')).toBe('admin-1');
  cluster.crash('admin-1');
  cluster.start('search-1');
  expect(['billing-1', 'admin-1'].map((nodeId) => cluster.takerOf(nodeId))).toEqual(['search-1', 'search-1']);
});

test('a member that was silent before the newer one came loses its address as soon as it is suspected', () => {
  const cluster = new Cluster();
  cluster.start('billing-1');
  cluster.start('admin-1');
  expect(cluster.takerOf('billing-1')).toBeUndefined();
  cluster.judge('billing-1', 'suspect', { silenceMs: 3000 });
  expect(cluster.takerOf('billing-1')).toBe('admin-1');
  cluster.judge('billing-1', 'down');
  expect(cluster.takerOf('billing-1')).toBe('admin-1');
});

test('a check that was already waiting when the newer member came is no sign of life', () => {
  const cluster = new Cluster();
  cluster.register('billing-1');
  cluster.start('admin-1');
  cluster.judge('billing-1', 'suspect', { silenceMs: 0 });
  expect(cluster.takerOf('billing-1')).toBe('admin-1');
});

test.each([
  ['a URL, a moment ago', undefined, 0, 'admin-1'],
  ['a URL, long ago', undefined, RETURN_IN_DOUBT_MS, undefined],
  ['its own report', { ttlMs: 10_000 }, 0, undefined],
])('a return by %s is judged when another service announces the address', (_, check, waitMs, taker) => {
  const cluster = new Cluster();
  cluster.register('billing-1', check);
  cluster.crash('billing-1');
  cluster.judge('billing-1', 'join');
  cluster.nowUnixMs += waitMs;
  cluster.start('admin-1');
  expect(cluster.takerOf('billing-1')).toBe(taker);
});

describe('services that were alive together at one address', () => {
  function behindProxy(): Cluster {
    const cluster = new Cluster();
    cluster.register('billing-1');
    cluster.start('admin-1');
    cluster.crash('billing-1');
    return cluster;
  }

  test('never take it from each other, also after both were dead, and under new names', () => {
    const cluster = behindProxy();
    expect(cluster.takerOf('billing-1')).toBeUndefined();
    cluster.crash('admin-1');
    cluster.start('admin-2');
    expect(cluster.takerOf('billing-1')).toBeUndefined();
    for (const nodeId of ['admin-1', 'billing-1']) cluster.apply(action('forget', { nodeId }));
    cluster.crash('admin-2');
    cluster.start('billing-2');
    cluster.apply(action('forget', { nodeId: 'admin-2' }));
    cluster.crash('billing-2');
    cluster.start('admin-3');
    expect(cluster.takerOf('billing-2')).toBeUndefined();
  });

  test('lose it to a third service only when none of them is alive', () => {
    const cluster = behindProxy();
    cluster.start('search-1');
    expect(cluster.takerOf('billing-1')).toBeUndefined();
    cluster.crash('admin-1', 5000);
    expect(['billing-1', 'admin-1'].map((nodeId) => cluster.takerOf(nodeId))).toEqual(['search-1', 'search-1']);
  });

  test('are remembered up to a limit, beyond which the address counts as shared with any', () => {
    const { membership, apply } = applying();
    membership.raise(5);
    const join = (nodeId: string, atUnixMs: number) =>
      apply({ ...command('join', { nodeId, atUnixMs }), profile: profileOf(nodeId) } as MemberCommand);
    const nodeIds = Array.from({ length: SHARED_WITH_MAX + 2 }, (_, at) => `service${at}-1`);
    for (const nodeId of nodeIds) join(nodeId, T0);
    for (const nodeId of nodeIds) apply(command('down', { nodeId, atUnixMs: T0 + 60_000 }));
    join('admin-1', T0 + 70_000);
    expect(membership.member('service0-1')?.tenancy?.sharedWith).toHaveLength(SHARED_WITH_MAX);
    expect(membership.member('service0-1')?.record.addressTakenBy).toBeUndefined();
  });
});
