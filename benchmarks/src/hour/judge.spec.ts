import { reasonFields } from '@muster/explain';
import { type Change, judge, type MadeFault, type MemorySample, type Seen } from './judge.js';

const MIB = 2 ** 20;
const fault = (kind: MadeFault['kind'], forMs: number, target = 'web-1'): MadeFault => ({
  target,
  kind,
  beganUnixMs: 100_000,
  endedUnixMs: 100_000 + forMs,
  recoveredUnixMs: 102_000 + forMs,
});
const down = (more: Partial<Change> = {}): Change => ({
  nodeId: 'web-1',
  status: 'DOWN',
  ...reasonFields({ kind: 'silent', seenBy: [], hasHungUp: false, silenceMs: 3000 }),
  atUnixMs: 103_000,
  ...more,
});
const memory = (minutes: number, mibAt: (minute: number) => number): MemorySample[] =>
  Array.from({ length: minutes + 1 }, (_, at) => ({ process: 'web-1', ageMs: at * 60_000, bytes: mibAt(at) * MIB }));
const failed = (sentUnixMs: number, failedUnixMs: number): Seen['requests'] => ({
  answered: 9,
  failures: [{ what: '/web: 502', sentUnixMs, failedUnixMs }],
});
const opened = {
  key: 'service/web',
  openedAtUnixMs: 103_000,
  receivedUnixMs: 113_000,
  change: 'opened',
  title: 'web-1 has crashed',
} as const;
const closed = { ...opened, change: 'closed' } as const;
const stalled = down({ nodeId: 'web-2', status: 'SUSPECT', ...reasonFields({ kind: 'blocked', forMs: 700 }) });
const waited = (forMs: number): Seen['waits'] => [{ nodeId: 'web-2', forMs, untilUnixMs: 103_200 }];

const crashDuring = (target: string, atUnixMs = 103_010): Partial<Seen> => ({
  faults: [fault('kill', 35_000), fault('kill', 35_000, target)],
  crashes: [{ nodeId: 'orders-1', atUnixMs, report: 'exit code 1' }],
  changes: [
    down(),
    down({ nodeId: 'orders-1', ...reasonFields({ kind: 'crashed', seenBy: [], hasHungUp: false, silenceMs: 0 }) }),
  ],
});
const aboutOrders = [opened, closed].map((one) => ({ ...one, key: 'service/orders', title: 'orders fails' }));
const dated = (openedAtUnixMs: number, receivedUnixMs: number): Partial<Seen> => ({
  notifications: [opened, closed].map((one) => ({ ...one, openedAtUnixMs, receivedUnixMs })),
});

const GOOD: Seen = {
  members: ['web-1', 'web-2'],
  faults: [fault('kill', 35_000)],
  changes: [down({ ...reasonFields({ kind: 'crashed', seenBy: [], hasHungUp: false, silenceMs: 0 }) })],
  records: { acknowledged: 40, stored: 40, unread: 0 },
  requests: failed(101_000, 101_005),
  memory: memory(60, () => 100),
  waits: [],
  crashes: [],
  notifications: [opened, closed],
  unsettled: [],
};

test.each<[string, Partial<Seen>]>([
  ['a kill that is noticed and closed', {}],
  ['a suspected member that got no processor', { changes: [down(), stalled], waits: waited(600) }],
  ['an instance of the shop that crashes with its database', crashDuring('postgres')],
  ['a message that is repeated', { notifications: [opened, opened, closed, closed] }],
  ['a request that was under way when the fault began', { requests: failed(99_990, 100_010) }],
  [
    'memory that fills at first, and then is a sawtooth',
    { memory: memory(60, (at) => (at < 10 ? 10 * at : 100 + 20 * (at % 4))) },
  ],
  ['a long freeze that ends in DOWN', { faults: [fault('freeze', 35_000)], changes: [down()] }],
])('%s breaks no promise', (_, seen) => {
  expect(judge({ ...GOOD, ...seen }).map(({ outcome }) => outcome)).toEqual(Array(8).fill('kept'));
});

test.each<[string, Partial<Seen>, RegExp]>([
  ['an instance of the shop that crashes with a coordinator', crashDuring('coordinator-2'), /orders-1: exit code 1/],
  ['a verdict long before the crash', crashDuring('postgres', 110_000), /orders-1.*not harmed/],
  ['a message that blames a bystander', { notifications: aboutOrders }, /orders fails/],
  ['a problem that is dated before its fault', dated(89_000, 120_000), /web-1 has crashed/],
  ['a lost record', { records: { acknowledged: 40, stored: 39, unread: 0 } }, /^39 are stored/],
  ['a doubled record', { records: { acknowledged: 40, stored: 41, unread: 0 } }, /^41 are stored/],
  ['an unread record', { records: { acknowledged: 40, stored: 40, unread: 1 } }, /have not read 1/],
  ['a suspected bystander', { changes: [down(), down({ nodeId: 'web-2', status: 'SUSPECT' })] }, /web-2.*not harmed/],
  ['a member that stalls by itself', { changes: [down(), stalled], waits: waited(100) }, /web-2.*not harmed/],
  ['a verdict before the fault', { changes: [down({ atUnixMs: 99_999 }), down()] }, /not harmed/],
  ['a verdict long after it', { changes: [down(), down({ atUnixMs: 143_000 })] }, /not harmed/],
  ['a member that leaves', { changes: [down(), down({ status: 'LEFT' })] }, /nobody told it to leave/],
  ['a crash of a process that is cut off', { faults: [fault('cut', 35_000)] }, /its process lived/],
  ['DOWN in a short freeze', { faults: [fault('freeze', 9000)], changes: [down()] }, /frozen for only 9000 ms/],
  ['an outage that is only suspected', { changes: [down({ status: 'SUSPECT' })] }, /web-1: kill for 35000 ms/],
  ['a request that fails between faults', { requests: failed(150_000, 150_010) }, /web: 502/],
  ['a leak of 1 MiB a minute', { memory: memory(60, (at) => 100 + at) }, /^web-1 grew from 118 to 152 MiB/],
  ['a problem that stays open', { unsettled: ['service/web is open'] }, /is open/],
  ['a closing that is not told', { notifications: [opened] }, /closing was not told/],
  ['a closing without its opening', { notifications: [closed] }, /opening was not told/],
  [
    'a second problem that is not closed',
    { notifications: [opened, closed, { ...opened, openedAtUnixMs: 104_000 }] },
    /closing was not/,
  ],
])('%s is the one breach', (_, seen, breach) => {
  const broken = judge({ ...GOOD, ...seen }).filter(({ outcome }) => outcome === 'broken');
  expect(broken.flatMap(({ breaches }) => breaches)).toEqual([expect.stringMatching(breach)]);
});

test('what a short run cannot show is not called kept', () => {
  const seen = {
    ...GOOD,
    faults: [fault('kill', 5000), fault('kill', 35_000, 'broker-1')],
    memory: memory(29, () => 100),
    notifications: [],
  };
  expect(judge(seen).flatMap(({ claim, outcome }) => (outcome === 'open' ? claim : []))).toEqual([
    'every long outage of a member ends in DOWN',
    'memory is flat',
    'every problem is closed at the end',
    'no message blames a service of the shop that was not harmed',
  ]);
});
