import type { Failing, MemberStatus } from '@muster/contracts';
import { faultFields } from '@muster/wording';
import { applying, command, memberIn, action, rules, said, T0 } from '../testing/fixtures.js';
import type { Command, Fault } from './command.js';
import { Membership } from './membership.js';
import { changesOf } from './outcome.js';
import type { ServiceMember } from './service-role.js';
import { servicesOf } from './service-status.js';

const CHECK: Fault = {
  cause: 'check',
  detailFacts: { kind: 'check', name: 'database', detail: 'refused' },
  isTotal: true,
  isOut: true,
};
const ERRORS: Fault = {
  cause: 'errors',
  detailFacts: { kind: 'errors', share: 0.31, count: 90, status: 500, windowMs: 9000 },
  isTotal: false,
  isOut: false,
};
const failing = (fault: Fault): Partial<ServiceMember> & { failing: Failing } => ({
  status: 'DEGRADED',
  failing: { ...fault, ...faultFields(fault.detailFacts), sinceUnixMs: T0 },
});

const URL = 'http://10.0.0.1:80';

type Given = MemberStatus | Partial<ServiceMember>;
const membersOf = (given: readonly Given[]): ServiceMember[] =>
  given.map((one, at) => ({
    ...memberIn('HEALTHY').record,
    nodeId: `n${at + 1}`,
    ...(typeof one === 'string' ? { status: one } : one),
  }));

test.each<[string, Given[], string]>([
  ['all are healthy', ['HEALTHY', 'HEALTHY'], 'serving: both members serve'],
  ['a deploy rolls', ['LEFT', 'LEAVING', 'JOINING', 'HEALTHY'], 'serving: both members serve'],
  [
    'a new one is not ready',
    ['HEALTHY', { ...failing(CHECK), status: 'JOINING' }],
    'serving: 1 of 2 members serve; the rest are starting',
  ],
  ['a cordoned one dies', ['HEALTHY', { status: 'DOWN', marks: ['cordoned'] }], 'serving: its only member serves'],
  ['a dead one was replaced', ['HEALTHY', { status: 'DOWN', isReplaced: true }], 'serving: its only member serves'],
  ['one has a low score', ['HEALTHY', 'DEGRADED'], 'serving: both members serve'],
  ['all have a low score', ['DEGRADED', 'DEGRADED'], 'impaired: both members are DEGRADED'],
  ['one is dead', ['HEALTHY', 'DOWN'], 'impaired: n2 is DOWN'],
  ['one fails a check', ['HEALTHY', failing(CHECK)], 'impaired: n2 fails the check database: refused'],
  [
    'the only one fails some requests',
    [failing(ERRORS)],
    'impaired: n1: when it began to fail, it returned 500 for 31% of 90 requests within 9 s',
  ],
  [
    'causes differ',
    [failing(ERRORS), 'DOWN', 'DOWN'],
    'impaired: n2 and n3 are DOWN; n1: when it began to fail, it returned 500 for 31% of 90 requests within 9 s',
  ],
  ['all fail a check', Array(3).fill(failing(CHECK)), 'down: all 3 members fail the check database: refused'],
  ['all have left', ['LEFT', 'LEAVING'], 'down: its members have shut down'],
  [
    'all are cordoned',
    [{ marks: ['cordoned'], httpUrl: URL }],
    'serving: a drained or cordoned member takes its requests, because no other can',
  ],
  ['all workers are cordoned', [{ marks: ['cordoned'], httpUrl: null }], 'down: its members were taken out of service'],
  ['the only one is damped', [{ marks: ['damped'], httpUrl: URL }], 'impaired: n1 is damped after repeated failures'],
  [
    'the only one lacks its token',
    [{ excluded: { cause: 'token', detail: '' } }],
    'down: n1 is excluded by Muster (token)',
  ],
  ['only a staging copy runs', ['DOWN', { excluded: { cause: 'environment', detail: '' } }], 'down: n1 is DOWN'],
])('a service says its state and the reason, in any order of members, when %s', (_name, given, expected) => {
  const services = servicesOf(membersOf(given));
  expect(services.map(({ state, reason }) => `${state}: ${reason}`)).toEqual([expected]);
  expect(servicesOf(membersOf(given).toReversed())).toEqual(services);
});

test('reason and names stay within their limits in a large outage', () => {
  const given = Array.from({ length: 50 }, (_, at) =>
    failing({ ...CHECK, detailFacts: { kind: 'check', name: `c${at}`, detail: '😀'.repeat(200) } }),
  );
  const [service] = servicesOf(membersOf(given));
  expect(service).toMatchObject({ faultyCount: 50, faultyNodeIds: { length: 10 } });
  expect([service?.reason.length, service?.reason.isWellFormed()]).toEqual([512, true]);
});

describe('in the agreed state', () => {
  const SOON_MS = rules.replacedAfterMs ?? 0;
  const down = (nodeId: string): Command => command('down', { nodeId, failure: 'crashed' });
  const mark = (nodeId: string, fault: Fault | null): Command => ({
    ...command('admit', { nodeId }),
    kind: 'mark',
    failing: fault,
  });

  function cluster(nodeIds: string, { version = 3, membership = new Membership(rules) } = {}) {
    const { apply } = applying(membership);
    membership.raise(version);
    const turns = (it: Command): string[] =>
      changesOf(apply(it)).flatMap((change) =>
        'services' in change ? (change.services ?? []).map(({ from, to }) => `${from} ${to}`) : [],
      );
    const start = (nodeId: string): string[] =>
      [command('join', { nodeId }), command('admit', { nodeId })].flatMap(turns);
    for (const nodeId of nodeIds) start(nodeId);
    const reapable = (): string[] => membership.reapable(T0 + SOON_MS).map(({ record }) => record.nodeId);
    return { membership, apply, turns, start, reapable };
  }

  test('a change names the service only when its state changes', () => {
    const { turns } = cluster('abc');
    const steps = [mark('a', CHECK), mark('b', CHECK), mark('c', CHECK), mark('a', null)];
    expect(steps.map(turns)).toEqual([['serving impaired'], [], ['impaired down'], ['down impaired']]);
  });

  test('before version 3, changes and records are as they were', () => {
    const { turns, start, membership } = cluster('ab', { version: 2 });
    expect([turns(down('a')), start('c')]).toEqual([[], []]);
    expect(membership.member('a')?.record).not.toHaveProperty('isReplaced');
  });

  test('dead members impair the service until all are replaced, also on a replica that began from a snapshot', () => {
    const first = cluster('abc');
    for (const nodeId of 'ba') first.apply(down(nodeId));
    const second = cluster('', { membership: new Membership(rules, first.membership.snapshot()) });
    for (const { start } of [first, second]) expect([start('x'), start('y')]).toEqual([[], ['impaired serving']]);
    expect(second.membership.snapshot()).toEqual(first.membership.snapshot());
    first.apply(command('join', { nodeId: 'a', incarnation: 6 }));
    expect(first.membership.member('a')?.record).not.toHaveProperty('isReplaced');
  });

  test('the removal of a dead member has an event if the service recovers by it', () => {
    const { apply, turns } = cluster('abc');
    for (const nodeId of 'ab') apply(down(nodeId));
    const reap = (nodeId: string): Command => command('reap', { nodeId, atUnixMs: T0 + rules.reapAfterMs });
    expect([said(apply(reap('a'))), turns(reap('b'))]).toEqual(['removed', ['impaired serving']]);
  });

  test('an evicted member loses the mark failing', () => {
    const { apply, membership } = cluster('a');
    for (const step of [mark('a', CHECK), action('evict')]) apply(step);
    expect(membership.member('a')?.record).not.toHaveProperty('failing');
  });

  test.each([
    ['go soon, unless they are cordoned', {}, ['b', 'c']],
    ['stay before version 3', { version: 2 }, []],
    ['stay if an operator has chosen the time', { membership: new Membership({ ...rules, reapAfterMs: 7e6 }) }, []],
  ])('members that left in a scale-down %s', (_name, options, expected) => {
    const { apply, reapable } = cluster('abcd', options);
    apply(action('cordon'));
    for (const nodeId of 'abc') apply(command('left', { nodeId }));
    expect(reapable()).toEqual(expected);
  });

  test('the last members of a service stay listed after they have left', () => {
    const { apply, reapable } = cluster('ab');
    for (const nodeId of 'ab') apply(command('left', { nodeId }));
    expect(reapable()).toEqual([]);
  });
});
