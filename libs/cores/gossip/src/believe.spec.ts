/** SWIM's precedence, section 4.2 of "SWIM: Scalable Weakly-consistent Infection-style Process Group Membership". */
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
import type { Message } from './index.js';

/** Brings `b` of incarnation 3 into a condition. */
const BEFORE: Readonly<Record<string, Message[]>> = {
  unknown: [],
  alive: [alive('b', 3)],
  suspect: [alive('b', 3), suspect('b', 3, 'c')],
  dead: [alive('b', 3), dead('b', 3, 'c')],
  left: [alive('b', 3), dead('b', 3, 'b')],
};

test.each<[before: string, told: Message, after: string | undefined]>([
  ['unknown', alive('b', 1), 'alive'],
  ['unknown', suspect('b', 9, 'c'), undefined],
  ['unknown', dead('b', 9, 'c'), undefined],
  ['alive', suspect('b', 2, 'c'), 'alive'],
  ['alive', suspect('b', 3, 'c'), 'suspect'],
  ['alive', suspect('b', 4, 'c'), 'suspect'],
  ['alive', dead('b', 2, 'c'), 'alive'],
  ['alive', dead('b', 3, 'c'), 'dead'],
  ['alive', dead('b', 3, 'b'), 'left'],
  ['suspect', alive('b', 3), 'suspect'],
  ['suspect', alive('b', 4), 'alive'],
  ['suspect', dead('b', 2, 'c'), 'suspect'],
  ['suspect', dead('b', 3, 'c'), 'dead'],
  ['dead', alive('b', 3), 'dead'],
  ['dead', alive('b', 4), 'alive'],
  ['dead', suspect('b', 9, 'c'), 'dead'],
  ['left', alive('b', 3), 'left'],
  ['left', alive('b', 4), 'alive'],
  ['left', dead('b', 9, 'c'), 'left'],
])('%s, then told %j: %s', (before, reported, after) => {
  const member = new LoneMember();
  member.receive(...(BEFORE[before] ?? []));
  member.receive(reported);
  expect(member.is('b')).toBe(after);
});

test.each([
  { told: suspect('me', 5, 'c'), incarnation: 6 },
  { told: suspect('me', 9, 'c'), incarnation: 10 },
  { told: dead('me', 5, 'c'), incarnation: 6 },
  // The accusation is older than our incarnation, so it is already refuted.
  { told: suspect('me', 4, 'c'), incarnation: 5 },
])('objects to $told.kind of incarnation $told.incarnation as $incarnation', ({ told, incarnation }) => {
  const member = new LoneMember(['b']);
  member.receive(told, told);
  expect(member.core.members(0)[0]).toMatchObject({ name: 'me', incarnation, condition: 'alive' });
  expect(member.reports.filter(({ kind }) => kind === 'objected')).toHaveLength(incarnation === 5 ? 0 : 1);
  expect(member.core.score).toBe(incarnation === 5 ? 0 : 1);
});

test('an objection is told to others', () => {
  const member = new LoneMember(['b']);
  member.run(2000, answering(member));
  member.hush().receive(suspect('me', 5, 'c'));
  member.run(10);
  expect(member.sentOf('alive').map(({ message }) => message)).toContainEqual({
    ...alive('me', 6),
    address: addressOf('m'),
  });
});

describe('a suspicion among 100 members lasts', () => {
  const others = Array.from({ length: 99 }, (_, at) => String.fromCharCode(0x100 + at));
  // 4 probe intervals for each power of ten at least, six times that at most; two confirmations make it the least.
  test.each([
    { confirmations: 0, seconds: 48 },
    { confirmations: 1, seconds: 22.8 },
    { confirmations: 2, seconds: 8 },
    { confirmations: 5, seconds: 8 },
  ])('$seconds s with $confirmations confirmations', ({ confirmations, seconds }) => {
    const member = new LoneMember(others);
    const [victim = '', ...witnesses] = others;
    const all = ['me', ...witnesses.slice(0, confirmations)].map((from) => suspect(victim, 1, from));
    // A repeated suspicion from the same member is no confirmation.
    member.receive(...all, ...all);
    const answer = answering(member, victim);
    member.run(seconds * 1000 - 100, answer);
    expect(member.is(victim)).toBe('suspect');
    member.run(200, answer);
    expect(member.is(victim)).toBe('dead');
  });
});

test('only the first few confirmations are passed on', () => {
  const member = new LoneMember(each('bcdefgh'));
  member.receive(...each('cdefgh').map((from) => suspect('b', 1, from)));
  const passedOn = new Set<string>();
  for (const from of 'cdefgh') {
    member.run(200, answering(member));
    for (const { message } of member.sentOf('suspect')) passedOn.add(message.from);
    expect(from).toBeDefined();
  }
  expect(passedOn.size).toBeLessThanOrEqual(3);
});

test('a member that answers us is not convicted because its objection is late', () => {
  const member = new LoneMember(['b', 'c']);
  member.receive(suspect('b', 1, 'c'));
  member.run(60_000, answering(member));
  expect(member.is('b')).toBe('suspect');
  member.receive(alive('b', 2));
  expect(member.summaries).toEqual(['b joined', 'c joined', 'b suspected', 'b back']);
});

test('a second process of a name does not take it from one that lives', () => {
  const member = new LoneMember(['b']);
  const other = { ...alive('b', 7), address: addressOf('z') };
  member.receive(other);
  expect(member.reports).toContainEqual({ kind: 'name-taken', name: 'b', address: addressOf('z') });
  expect(member.core.member('b')?.address).toEqual(addressOf('b'));
  member.receive(dead('b', 1, 'c'), other);
  expect(member.core.member('b')).toMatchObject({ condition: 'alive', address: addressOf('z') });
});

test('what others call dead in an exchange is a suspect here, and may object', () => {
  const member = new LoneMember(['b', 'c']);
  const node = { node: 'b', incarnation: 1, address: addressOf('b'), meta: new Uint8Array(), versions: VERSIONS };
  member.give({ kind: 'told-all', knowledge: knowing([{ ...node, condition: 'dead' }]) });
  expect(member.is('b')).toBe('suspect');
});

test('there are never more members than the limit', () => {
  const member = new LoneMember([], { membersMax: 3 });
  member.receive(...each('bcdef').map((node) => alive(node)));
  expect(member.core.members(0)).toHaveLength(4);
  expect(member.reports).toContainEqual({ kind: 'full', name: 'f' });
});

test('who failed is forgotten after the time that was set', () => {
  const member = new LoneMember(['b', 'c'], { forgetMs: 600_000 });
  member.receive(dead('b', 1, 'c'));
  const answer = answering(member);
  member.run(580_000, answer);
  expect(member.is('b')).toBe('dead');
  member.run(40_000, answer);
  expect(member.is('b')).toBeUndefined();
  expect(member.summaries.at(-1)).toBe('b forgotten');
});

test('a member that others reach although we gave it up hears of it from us', () => {
  const member = new LoneMember(['b', 'c']);
  member.receive(dead('b', 1, 'c'));
  const { kind, ...node } = alive('b', 1);
  member.hush().give({ kind: 'told-all', knowledge: knowing([{ ...node, condition: kind }]) });
  expect(member.is('b')).toBe('dead');
  expect(member.sent.map(({ to, messages }) => [to, messages.map((message) => message.kind)])).toEqual([
    [addressOf('b'), ['dead', 'ping']],
  ]);
});
