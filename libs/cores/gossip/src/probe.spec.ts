/** Probes with the additions of "Lifeguard: Local Health Awareness for More Accurate Failure Detection". */
import { addressOf, answering, each, LoneMember, suspect } from '../testing/lone-member.js';

const NO_BYTES = new Uint8Array();

/** Runs until it has asked for help with its first probe. */
function asking(others: readonly string[]): { member: LoneMember; victim: string; seq: number } {
  const member = new LoneMember(others);
  member.run(1500);
  const [ping] = member.sentOf('ping');
  if (ping === undefined) throw new Error('nobody was pinged');
  return { member, victim: ping.message.node, seq: ping.message.seq };
}

test('every member is probed once before one is probed again', () => {
  const member = new LoneMember(each('bcdef'));
  member.run(10_500, answering(member));
  const order = member.sentOf('ping').map(({ message }) => message.node);
  expect([order.slice(0, 5).toSorted(), order.slice(5).toSorted()]).toEqual([each('bcdef'), each('bcdef')]);
});

test('without an answer, three others are asked, and TCP is tried', () => {
  const { member, victim, seq } = asking(each('bcdef'));
  const asked = member.sentOf('ask-ping');
  expect(new Set(asked.map(({ to }) => to.host)).size).toBe(3);
  for (const { to, message } of asked) {
    expect(to).not.toEqual(addressOf(victim));
    expect(message).toMatchObject({ node: victim, target: addressOf(victim), wantsNack: true, seq });
  }
  expect(member.effects).toContainEqual({ kind: 'knock', to: addressOf(victim), node: victim, seq, timeLimitMs: 500 });
});

test.each([
  { name: 'an answer through somebody else', nacks: 0, end: 'ack', condition: 'alive', score: 0 },
  { name: 'an answer by TCP', nacks: 0, end: 'answered', condition: 'alive', score: 0 },
  { name: 'nothing, though helpers are heard', nacks: 3, end: 'silence', condition: 'suspect', score: 0 },
  { name: 'nothing, and one helper is heard', nacks: 1, end: 'silence', condition: 'suspect', score: 2 },
  { name: 'nothing at all', nacks: 0, end: 'silence', condition: 'suspect', score: 3 },
  { name: 'a port that nobody listens on', nacks: 0, end: 'refused', condition: 'suspect', score: 0 },
])('$name: $condition, doubting ourselves by $score', ({ nacks, end, condition, score }) => {
  const { member, victim, seq } = asking(each('bcdef'));
  for (let at = 0; at < nacks; at += 1) member.receive({ kind: 'nack', seq });
  if (end === 'ack') member.receive({ kind: 'ack', seq, payload: NO_BYTES });
  if (end === 'answered' || end === 'refused') member.give({ kind: 'knocked', seq, result: end });
  member.run(end === 'silence' ? 500 : 400);
  expect(member.is(victim)).toBe(condition);
  expect(member.core.score).toBe(score);
});

test('whoever is refused by its host is lost as soon as it cannot object any more', () => {
  const { member, victim, seq } = asking(each('bcdef'));
  member.give({ kind: 'knocked', seq, result: 'refused' });
  member.run(1100, answering(member, victim));
  expect(member.is(victim)).toBe('dead');
});

test('a member that answers by TCP alone is reported', () => {
  const { member, victim, seq } = asking(each('bc'));
  member.give({ kind: 'knocked', seq, result: 'answered' });
  expect(member.reports).toContainEqual({ kind: 'udp-blocked', name: victim });
});

test('who doubts itself probes less often, and waits longer', () => {
  const member = new LoneMember(['b', 'c']);
  for (let incarnation = 5; incarnation < 8; incarnation += 1) member.receive(suspect('me', incarnation, 'b'));
  expect(member.core.score).toBe(3);
  member.run(1000);
  member.hush().run(3500);
  expect(member.sentOf('ping').length).toBeLessThanOrEqual(1);
});

test('a suspect hears from us that it is one', () => {
  const member = new LoneMember(['b']);
  member.receive(suspect('b', 1, 'c'));
  member.hush().run(1000);
  const ping = member.sent.find(({ messages }) => messages[0]?.kind === 'ping');
  expect(ping?.messages[1]).toEqual(suspect('b', 1, 'me'));
});

describe('asked to ping somebody, we', () => {
  const request = { kind: 'ask-ping', seq: 77, node: 'q', target: addressOf('q'), wantsNack: true } as const;

  test('pass the answer on', () => {
    const member = new LoneMember();
    member.receiveFrom('b', request);
    const [ping] = member.sentOf('ping');
    expect(ping?.to).toEqual(addressOf('q'));
    member.receiveFrom('q', { kind: 'ack', seq: ping?.message.seq ?? 0, payload: NO_BYTES });
    expect(member.sentOf('ack')).toEqual([
      { to: addressOf('b'), message: { kind: 'ack', seq: 77, payload: NO_BYTES } },
    ]);
  });

  test.each([true, false])('say that there was none, if that is wanted (%s)', (wantsNack) => {
    const member = new LoneMember();
    member.receiveFrom('b', { ...request, wantsNack });
    member.run(600);
    expect(member.sentOf('nack')).toEqual(
      wantsNack ? [{ to: addressOf('b'), message: { kind: 'nack', seq: 77 } }] : [],
    );
  });

  test('do no more than 1,024 of them at a time', () => {
    const member = new LoneMember();
    for (let seq = 0; seq < 3000; seq += 1) member.receiveFrom('b', { ...request, seq });
    expect(member.sentOf('ping')).toHaveLength(1024);
  });
});

test('a ping for somebody else is not answered', () => {
  const member = new LoneMember();
  member.receive(
    { kind: 'ping', seq: 1, node: 'me' },
    { kind: 'ping', seq: 2, node: 'b' },
    { kind: 'ping', seq: 3, node: '' },
  );
  expect(member.sentOf('ack').map(({ message }) => message.seq)).toEqual([1, 3]);
});

test('a process that did not run judges nobody by that', () => {
  const member = new LoneMember(['b', 'c']);
  member.run(500);
  // As after SIGSTOP: the pending alarm comes a minute late.
  member.nowMs += 60_000;
  member.give({ kind: 'alarm' });
  expect([member.is('b'), member.is('c')]).toEqual(['alive', 'alive']);
  expect(member.core.score).toBe(1);
});

test('in rounds, everybody is probed once within the time that was set', () => {
  const others = Array.from({ length: 20 }, (_, at) => String.fromCharCode(0x100 + at));
  const member = new LoneMember(others, { probeRoundMs: 2000 });
  member.run(2500, answering(member));
  member.hush().run(2000, answering(member));
  expect(new Set(member.sentOf('ping').map(({ message }) => message.node)).size).toBe(20);
});

test('a limit on silence holds whoever confirms it', () => {
  const member = new LoneMember(['b', 'c'], { probeRoundMs: 2000, silenceMs: 5000 });
  member.run(3000, answering(member));
  const lastSeenMs = member.core.member('b')?.lastSeenMs ?? 0;
  member.run(lastSeenMs + 4900 - member.nowMs, answering(member, 'b'));
  expect(member.is('b')).toBe('suspect');
  member.run(200, answering(member, 'b'));
  expect(member.is('b')).toBe('dead');
});

test('a member that receives nothing stops suspecting others, and gives them up after two minutes', () => {
  const member = new LoneMember(each('bcdef'));
  member.run(5000);
  member.hush().run(110_000);
  expect(member.summaries).toEqual([]);
  member.run(120_000);
  expect(each('bcdef').filter((node) => member.is(node) !== 'dead')).toEqual([]);
});
