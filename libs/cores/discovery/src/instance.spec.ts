import type { MemberStatusView } from '@muster/contracts';
import { addressOf, hostPort, instancesOf, type RoutingStatus } from './instance.js';
import { agentCheckReply } from './agent-check.js';
import { checkEntry } from './consul/entries.js';
import { targetGroups } from './prometheus.js';
import { memberOf } from '../testing/members.js';

const reported = (members: readonly MemberStatusView[], routed: Readonly<Record<string, RoutingStatus>>) =>
  Object.fromEntries(
    instancesOf(members, ({ nodeId }) => routed[nodeId] ?? { tier: 'routable', weight: 1 }).map(
      ({ member, health, weight }) => [member.nodeId, [health, weight]],
    ),
  );

test('only members that should get traffic pass, with their score as weight', () => {
  const ids = ['well', 'weak', 'cordoned', 'dead', 'gone', 'silent'];
  const members = [...ids.map((nodeId) => memberOf(nodeId)), memberOf('new', { status: 'JOINING' })];
  const routed = {
    weak: { tier: 'routable', weight: 0.214 },
    cordoned: { tier: 'cordoned', weight: 0.05 },
    dead: { tier: 'down', weight: 0 },
    gone: { tier: null, weight: 1 },
    silent: { tier: 'braked', weight: 1 },
  };
  expect(reported(members, routed)).toEqual({
    cordoned: ['critical', 5],
    dead: ['critical', 1],
    new: ['critical', 100],
    silent: ['warning', 100],
    weak: ['passing', 21],
    well: ['passing', 100],
  });
});

test('a service that fell silent as a whole while a brake holds keeps its instances', () => {
  const members = [memberOf('a'), memberOf('b'), memberOf('c', { service: 'other' })];
  const braked = { tier: 'braked', weight: 0.9 };
  expect(reported(members, { a: braked, b: braked })).toEqual({
    a: ['passing', 90],
    b: ['passing', 90],
    c: ['passing', 100],
  });
});

test.each([
  ['http://10.0.0.1:8082', '10.0.0.1:8082', false],
  ['https://billing.example/base', 'billing.example:443', true],
  ['HTTP://[fd00::1]/', '[fd00::1]:80', false],
  ['http://user:pass@host:1/?a=b:2', 'host:1', false],
])('%s is reached at %s', (url, place, isSecure) => {
  const address = addressOf(url);
  expect(address === null ? null : [hostPort(address), address.isSecure]).toEqual([place, isSecure]);
});
test('a member without a URL has no address', () => expect(addressOf(null)).toBeNull());

describe('a member that is out by the mark failing', () => {
  const detail = 'it fails the check database:\nrefused';
  const failing = { cause: 'check', detail, isOut: true, isTotal: true, sinceUnixMs: 1 };
  const out = memberOf('out', { status: 'DEGRADED', failing, httpUrl: 'http://10.0.0.2:80' });
  const beside = (tier: string) =>
    instancesOf([out, memberOf('peer'), memberOf('stranger', { service: 'till' })], ({ nodeId }) => ({
      tier: { out: 'failing', peer: tier }[nodeId] ?? 'routable',
      weight: 0.5,
    }));

  test.each([
    ['routable', 'critical'],
    ['braked', 'critical'],
    ['failing', 'passing'],
    ['down', 'passing'],
  ])('beside a %s peer is %s', (tier, health) => expect(beside(tier)[0]?.health).toBe(health));

  test('stays a target of Prometheus', () => {
    expect(targetGroups(beside('routable'))[0]).toMatchObject({
      targets: ['10.0.0.2:80'],
      labels: { __meta_muster_health: 'critical' },
    });
  });

  test('has its reason in the check of Consul, and in one line for HAProxy', () => {
    expect(beside('routable').map(checkEntry)[0]?.Output).toBe(`DEGRADED, failing: ${detail}`);
    expect(agentCheckReply('out', beside('routable'))).toBe(
      'down #DEGRADED failing: it fails the check database: refused',
    );
    expect(agentCheckReply('out', beside('failing'))).toBe('up 50%');
  });
});

test('a member that has never passed its checks does not pass, even as the only one', () => {
  const members = [memberOf('new', { status: 'JOINING' })];
  expect(reported(members, { new: { tier: 'failing', weight: 1 } })).toEqual({ new: ['critical', 100] });
});
