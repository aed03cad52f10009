/** Dissemination: retransmission counts, packet limits and overflow. */
import fc from 'fast-check';
import {
  addressOf,
  alive,
  answering,
  dead,
  each,
  knowing,
  LoneMember,
  suspect,
  VERSIONS,
} from '../testing/lone-member.js';
import { TimerQueue } from './timer-queue.js';
import type { Broadcast, UserEvent } from './index.js';
import { BroadcastQueue } from './broadcast-queue.js';
import { retransmits, exchangeEveryMs, settingsOf } from './options.js';

const event = (name: string, time = 1, payload = ''): UserEvent => ({
  kind: 'event',
  time,
  name,
  payload: new TextEncoder().encode(payload),
  isCoalesced: false,
});

test('of what waits, that which was told least often goes first, and what was told often enough goes no more', () => {
  const queue = new BroadcastQueue(() => 98, 10);
  queue.add('b', alive('b'));
  queue.add('c', alive('c'));
  const one = (): Broadcast | undefined => queue.take(100, 2)[0];
  expect([one(), one(), one(), one(), one()]).toEqual([alive('b'), alive('c'), alive('b'), alive('c'), undefined]);
  expect(queue.size).toBe(0);
});

test('newer news of the same thing replaces older', () => {
  const queue = new BroadcastQueue(() => 10, 10);
  queue.add('b', alive('b', 1));
  queue.take(1000, 5);
  queue.add('b', alive('b', 2));
  expect(queue.take(1000, 5)).toEqual([alive('b', 2)]);
});

test('a queue never holds more than its limit, and never takes more than fits', () => {
  const steps = fc.array(
    fc.oneof(
      fc.record({ about: fc.integer({ min: 0, max: 40 }), bytes: fc.integer({ min: 1, max: 400 }) }),
      fc.record({ bytesMax: fc.integer({ min: 0, max: 1400 }) }),
    ),
    { maxLength: 200 },
  );
  const sizeOf = (broadcast: Broadcast): number => (broadcast.kind === 'alive' ? broadcast.incarnation : 0);
  fc.assert(
    fc.property(steps, (all) => {
      const queue = new BroadcastQueue(sizeOf, 20);
      for (const step of all) {
        if ('about' in step) queue.add(String(step.about), alive('b', step.bytes));
        const bytesMax = 'about' in step ? 0 : step.bytesMax;
        const bytes = queue.take(bytesMax, 3).reduce((sum, broadcast) => sum + sizeOf(broadcast) + 2, 0);
        expect(bytes).toBeLessThanOrEqual(bytesMax);
        expect(queue.size).toBeLessThanOrEqual(20);
      }
      while (queue.size > 0) queue.take(10_000, 3);
    }),
  );
});

test('a timer queue gives everything in its order, but for what was cancelled', () => {
  const tasks = fc.array(fc.record({ atMs: fc.integer({ min: 0, max: 50 }), isCancelled: fc.boolean() }));
  fc.assert(
    fc.property(tasks, (all) => {
      const timerQueue = new TimerQueue<number>();
      const entries = all.map(({ atMs }) => timerQueue.add(atMs, atMs));
      for (const [at, { isCancelled }] of all.entries()) if (isCancelled && entries[at]) entries[at].task = null;
      const taken: number[] = [];
      for (let due = timerQueue.takeDue(50); due !== null; due = timerQueue.takeDue(50)) taken.push(due);
      const wanted = all.flatMap(({ atMs, isCancelled }) => (isCancelled ? [] : [atMs]));
      expect(taken).toEqual(wanted.toSorted((one, other) => one - other));
      expect(timerQueue.nextMs()).toBeNull();
    }),
  );
});

test.each([
  { members: 1, times: 4, exchangeMs: 30_000 },
  { members: 9, times: 4, exchangeMs: 30_000 },
  { members: 32, times: 8, exchangeMs: 30_000 },
  { members: 100, times: 12, exchangeMs: 90_000 },
  { members: 1000, times: 16, exchangeMs: 180_000 },
  { members: 10_000, times: 20, exchangeMs: 300_000 },
])('with $members members news is told $times times, and all is exchanged every $exchangeMs ms', (row) => {
  const settings = settingsOf({} as Parameters<typeof settingsOf>[0]);
  expect(retransmits(settings, row.members)).toBe(row.times);
  expect(exchangeEveryMs(settings, row.members)).toBe(row.exchangeMs);
});

test.each([2, 3, 5])('the first news for a while goes to %i members at once', (fanout) => {
  const member = new LoneMember(each('bcdefghi'), { fanout });
  member.run(20_000, answering(member));
  member.hush().receive(suspect('b', 1, 'c'));
  member.run(6);
  const reported = member.sent.filter(({ messages }) => messages.every(({ kind }) => kind === 'suspect'));
  expect(new Set(reported.map(({ to }) => to.host)).size).toBe(fanout);
});

test('no packet is larger than its limit, whatever there is to tell', () => {
  const member = new LoneMember([], { sizeOf: () => 300 });
  for (let at = 0; at < 200; at += 1) member.receive(alive(String.fromCharCode(0x100 + at)));
  member.run(5000);
  expect(member.sent.length).toBeGreaterThan(10);
  for (const { messages } of member.sent)
    expect(messages.filter(({ kind }) => kind === 'alive').length).toBeLessThan(5);
});

test('an event is reported once, however often it is heard', () => {
  const member = new LoneMember(['b']);
  member.receive(event('deploy', 4, '1'), event('deploy', 4, '1'), event('deploy', 4, '2'), event('deploy', 5, '1'));
  expect(member.reports.filter(({ kind }) => kind === 'event')).toHaveLength(3);
});

test('what we publish is later than all that we heard', () => {
  const member = new LoneMember(['b']);
  member.receive(event('deploy', 41));
  member.hush().give({ kind: 'publish', name: 'mine', payload: new Uint8Array(), isCoalesced: false });
  member.run(10);
  expect(member.sentOf('event').find(({ message }) => message.name === 'mine')?.message.time).toBe(42);
});

test('events from before we came are not for us', () => {
  const member = new LoneMember();
  const b = { node: 'b', incarnation: 1, address: addressOf('b'), meta: new Uint8Array(), versions: VERSIONS };
  const knowledge = knowing([{ ...b, condition: 'alive' }], { isJoin: true, eventTime: 9, events: [event('old', 3)] });
  member.give({ kind: 'told-all', knowledge });
  expect(member.reports).toEqual([{ kind: 'member', name: 'b', is: 'joined' }]);
});

test('who leaves says so, and then that it is gone', () => {
  const member = new LoneMember(['b', 'c']);
  member.hush().give({ kind: 'leave' });
  member.run(1000);
  expect(new Set(member.sentOf('leaves').map(({ message }) => message.node))).toEqual(new Set(['me']));
  expect(member.sentOf('dead').map(({ message }) => message)).toContainEqual(dead('me', 5, 'me'));
  expect(member.effects.at(-1)).toEqual({ kind: 'gone' });
  member.hush().receive(alive('d'));
  expect(member.effects).toEqual([]);
});

test.each([
  { name: 'who fails after it said that it leaves has left', first: true },
  { name: 'who says that it leaves after it failed has left', first: false },
])('$name', ({ first }) => {
  const member = new LoneMember(['b', 'c']);
  const leaves = { kind: 'leaves', time: 7, node: 'b', isPruned: false } as const;
  member.receive(...(first ? [leaves, dead('b', 1, 'c')] : [dead('b', 1, 'c'), leaves]));
  expect(member.is('b')).toBe('left');
});

test('that we leave is said by us alone', () => {
  const member = new LoneMember(['b']);
  member.hush().receive({ kind: 'leaves', time: 7, node: 'me', isPruned: false });
  member.run(10);
  expect(member.sentOf('joins').map(({ message }) => message)).toContainEqual({
    kind: 'joins',
    time: 8,
    node: 'me',
    isPruned: false,
  });
});

test('while alone, seeds are tried again and again', () => {
  const member = new LoneMember();
  member.give({ kind: 'join', addresses: [addressOf('b'), addressOf('m')] });
  member.run(20_000);
  const tried = member.effects.flatMap((effect) => (effect.kind === 'exchange' ? [effect.with.host] : []));
  expect(new Set(tried)).toEqual(new Set([addressOf('b').host]));
  expect(tried.length).toBeGreaterThanOrEqual(5);
});

test('members that have just failed use up no transmissions of news', () => {
  const member = new LoneMember(each('bcdefg'));
  member.receive(...each('bcg').map((node) => dead(node, 1, 'd')));
  member.give({ kind: 'publish', name: 'deploy', payload: new Uint8Array(), isCoalesced: false });
  member.run(900);
  const hosts = member.sentOf('event').map(({ to }) => to.host);
  const toLive = hosts.filter((host) => each('def').some((node) => addressOf(node).host === host));
  expect(toLive).toHaveLength(4);
  expect(hosts.length).toBeGreaterThan(4);
});
