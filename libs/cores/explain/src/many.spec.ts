import type { Brake, Reason } from '@muster/contracts';
import { reasonFields } from '@muster/wording';
import { brakeSentences, type ListedMember, incidentRows } from './many.js';

const NOW = 1_795_218_053_000;
const gone: Reason = { kind: 'crashed', seenBy: ['a', 'b'], hasHungUp: false, silenceMs: 400, phi: 0.1 };
const silent: Reason = { kind: 'silent', seenBy: [], hasHungUp: false, silenceMs: 2500, phi: 8 };
const stopped: Reason = { kind: 'stalled', seenBy: [], silenceMs: 0 };
function member(nodeId: string, more: Partial<ListedMember> = {}): ListedMember {
  const service = nodeId.replace(/-\d+$/, '');
  return {
    nodeId,
    service,
    zone: 'zone-a',
    status: 'HEALTHY',
    marks: [],
    ...reasonFields({ kind: 'steady', beats: 3 }),
    changedAtUnixMs: NOW - 5000,
    ...more,
  };
}
const search = (count: number, more: (at: number) => Partial<ListedMember>): ListedMember[] =>
  Array.from({ length: count }, (_, at) => member(`search-${at + 1}`, more(at)));
const late = (eventLoopDelayMs: number): Partial<ListedMember> => ({
  status: 'DEGRADED',
  ...reasonFields({ kind: 'score', score: 60 }),
  healthTerms: [{ name: 'eventLoop', value: 0.3, weight: 0.15 }],
  vitals: { cpuProcess: 0, cpuHost: 0, memory: 0, eventLoopDelayMs, errorRate: 0, checks: [] },
});
const rows = (members: readonly ListedMember[], brakes: readonly Brake[] = []): string[] =>
  incidentRows(members, brakes, NOW).map(({ state, name, sentence }) => `${state} | ${name} | ${sentence}`);

const groups: ReadonlyArray<readonly [string, ListedMember[], string[]]> = [
  ['nothing where all are well', [member('a-1'), member('a-2', { marks: ['draining'] })], []],
  [
    'one by its name',
    [member('billing-4', { status: 'DOWN', ...reasonFields(gone) })],
    ['down | billing-4 | Its process has ended: its host is up and refuses connections.'],
  ],
  [
    'six late event loops as one',
    search(6, () => late(310)),
    ['degraded | 6 × search | Their event loops lag by 310 ms. They get fewer requests.'],
  ],
  [
    'the worst of different readings',
    search(3, (at) => late(200 + at)),
    ['degraded | 3 × search | Their event loops lag by up to 202 ms. They get fewer requests.'],
  ],
  [
    'members whose processes ended together',
    search(2, () => ({ status: 'DOWN', ...reasonFields(gone) })),
    ['down | 2 × search | Their processes have ended: their hosts are up and refuse connections.'],
  ],
  [
    'members that stand still',
    search(2, () => ({ status: 'SUSPECT', ...reasonFields(stopped) })),
    ['suspected | 2 × search | Their processes exist but are not responding.'],
  ],
  [
    'members that are silent',
    search(2, () => ({ status: 'SUSPECT', ...reasonFields(silent) })),
    ['suspected | 2 × search | They have sent no heartbeat for up to 8 s, and are being probed.'],
  ],
  [
    'members that nobody reaches',
    search(2, () => ({ status: 'DOWN', ...reasonFields(silent) })),
    ['down | 2 × search | They are unreachable.'],
  ],
  [
    'different symptoms apart, the worst first and then the newest',
    [
      member('a-1', { status: 'SUSPECT', ...reasonFields(stopped) }),
      member('a-2', { status: 'DOWN', ...reasonFields(silent), changedAtUnixMs: NOW - 9000 }),
      member('a-3', { status: 'DOWN', ...reasonFields(gone) }),
    ],
    [
      'down | a-3 | Its process has ended: its host is up and refuses connections.',
      'down | a-2 | It is unreachable.',
      'suspected | a-1 | Its process exists but is not responding.',
    ],
  ],
  [
    'a lost zone as one',
    [
      ...['a-1', 'b-1', 'c-1'].map((id) => member(id, { zone: 'eu-1', status: 'DOWN', ...reasonFields(silent) })),
      member('a-2'),
    ],
    ['down | eu-1 | All 3 members of zone eu-1 are down: check what they share, such as a network, power or a host.'],
  ],
  [
    'no lost zone where there is only one',
    search(3, () => ({ status: 'DOWN', ...reasonFields(silent) })),
    ['down | 3 × search | They are unreachable.'],
  ],
];
test.each(groups)('tells %s', (_, members, lines) => expect(rows(members)).toEqual(lines));

const brake: Brake = {
  zone: 'zone-b',
  ...reasonFields({ kind: 'mass-silence', silent: 35, members: 40, zone: 'zone-b' }),
  sinceUnixMs: NOW - 3000,
  holdsUntilUnixMs: NOW + 57_000,
  nodeIds: ['a-1', 'a-2'],
};

test('those that a brake protects are one line, and not told again', () => {
  const members = ['a-1', 'a-2', 'a-3'].map((id) =>
    member(id, { zone: 'zone-b', status: 'SUSPECT', ...reasonFields(silent) }),
  );
  expect(rows([...members, member('b-1')], [brake])).toEqual([
    'suspected | zone-b | 35 of 40 members of zone-b stopped sending heartbeats at once. That looks like a network fault between them and the coordinators, so none of them is marked down for missing heartbeats alone.',
    'suspected | a-3 | It has sent no heartbeat for 8 s, and is being probed.',
  ]);
});

test('a brake says what it protects, until when, and what to check', () => {
  const reader = { nowUnixMs: NOW, clock: () => '03:22:02' };
  expect(brakeSentences(brake, reader)).toEqual([
    '35 of 40 members of zone-b stopped sending heartbeats at once.',
    'That looks like a network fault between them and the coordinators, so none of them is marked down for missing heartbeats alone.',
    'This lasts until they are back, or until 03:22:02; then those that still send no heartbeats are marked down one by one.',
    'Check what they share: a network, a rack, power, or a Kafka broker.',
  ]);
  expect(brakeSentences({ ...brake, holdsUntilUnixMs: NOW }, reader)[2]).toMatch(/are now marked down one by one\.$/);
  expect(brakeSentences({ ...brake, zone: null, reasonFacts: undefined }, reader)[0]).toBe(
    '2 members of the cluster stopped sending heartbeats at once.',
  );
});
