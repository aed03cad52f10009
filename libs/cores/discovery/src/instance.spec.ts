import type { MemberStatusView } from '@muster/contracts';
import { addressOf, hostPort, instancesOf } from './instance.js';
import { agentCheckReply } from './agent-check.js';
import { checkEntry } from './consul/entries.js';
import { targetGroups } from './prometheus.js';
import { memberOf } from '../testing/members.js';

const weightOf = ({ healthScore }: MemberStatusView): number => healthScore / 100;
const reported = (members: readonly MemberStatusView[], braked: string[] = []) =>
  Object.fromEntries(
    instancesOf(members, [{ nodeIds: braked }], weightOf).map(({ member, health, weight }) => [
      member.nodeId,
      [health, weight],
    ]),
  );
const scored = (nodeId: string, more: Partial<MemberStatusView> = {}) =>
  memberOf(nodeId, { healthScore: 100, httpUrl: 'http://10.0.0.1:80', ...more });

test('only members that take requests pass, with their score as weight', () => {
  const members = [
    scored('well'),
    scored('weak', { healthScore: 21.4 }),
    scored('cordoned', { marks: ['cordoned'] }),
    scored('dead', { status: 'DOWN', healthScore: 0 }),
    scored('gone', { status: 'LEFT' }),
    scored('silent', { status: 'SUSPECT' }),
    scored('new', { status: 'JOINING' }),
  ];
  expect(reported(members, ['silent'])).toEqual({
    cordoned: ['critical', 100],
    dead: ['critical', 1],
    new: ['passing', 100],
    silent: ['warning', 100],
    weak: ['passing', 21],
    well: ['passing', 100],
  });
});

test.each<[string, Partial<MemberStatusView>]>([
  ['fell silent while a brake holds', { status: 'SUSPECT' }],
  ['was drained', { marks: ['draining'] }],
])('a service that %s as a whole keeps its instances', (_name, state) => {
  expect(reported([scored('a', state), scored('b', state), scored('c', { service: 'other' })], ['a', 'b'])).toEqual({
    a: ['passing', 100],
    b: ['passing', 100],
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
  const peers = {
    routable: {},
    braked: { status: 'SUSPECT' },
    failing: { status: 'DEGRADED', failing },
    down: { status: 'DOWN' },
  } as const;
  const beside = (tier: keyof typeof peers) =>
    instancesOf(
      [out, scored('peer', peers[tier]), scored('stranger', { service: 'till' })],
      [{ nodeIds: ['peer'] }],
      () => 0.5,
    );

  test.each([
    ['routable', 'critical'],
    ['braked', 'critical'],
    ['failing', 'passing'],
    ['down', 'passing'],
  ] as const)('beside a %s peer is %s', (tier, health) => expect(beside(tier)[0]?.health).toBe(health));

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
  const failing = { cause: 'check', detail: '', isOut: true, isTotal: true, sinceUnixMs: 1 };
  const checked = {} as NonNullable<MemberStatusView['checked']>;
  expect(reported([scored('new', { status: 'JOINING', failing, checked })])).toEqual({ new: ['critical', 100] });
});

test('a registration in maintenance does not pass, even as the only one', () => {
  const checked = {} as NonNullable<MemberStatusView['checked']>;
  expect(reported([scored('only', { marks: ['cordoned'], checked })])).toEqual({ only: ['critical', 100] });
});
