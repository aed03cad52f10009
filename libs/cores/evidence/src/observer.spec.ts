/**
 * Faults that detection had, or could have, each by its name.
 *
 * @slow
 */
import { settled, until } from '../testing/settled.js';
import { World } from '../testing/world.js';

test('with beats every 4 s the long limit is more than three of them, and not past failure.timeoutMs', () => {
  const world = settled({ nodes: 4, intervalMs: 4000, lanes: false });
  world.set('n1', 'gone');
  const lastSeenMs = world.lastSeenMs.get('n1') ?? 0;
  until(world, 'n1', 'DOWN', 30_000);
  expect(world.nowMs - lastSeenMs).toBeGreaterThan(3 * 4000 + 200);
  expect(world.nowMs - lastSeenMs).toBeLessThanOrEqual(15_000);
});

test('silence with 250 ms beats is DOWN within 2.5 s, with 1 s beats within 5 s', () => {
  for (const [intervalMs, limitMs] of [
    [250, 2500],
    [1000, 5000],
  ] as const) {
    const world = settled({ nodes: 5, intervalMs, ownIntervalMs: intervalMs });
    world.set('n1', 'gone');
    expect(until(world, 'n1', 'DOWN', 20_000)).toBeLessThanOrEqual(limitMs);
  }
});

test('without anybody to ask, silence waits for the long limit', () => {
  const world = settled({ nodes: 2, lanes: false });
  world.set('n1', 'gone');
  const downAfterMs = until(world, 'n1', 'DOWN', 30_000);
  expect(downAfterMs).toBeGreaterThan(10_500);
  expect(downAfterMs).toBeLessThanOrEqual(12_100);
  expect(world.lines.some((line) => line.includes('withheld n1 unconfirmed: no other member has probed it'))).toBe(
    true,
  );
});

test('without anybody to ask, kill -9 is DOWN when the next beat is missing as well', () => {
  const world = settled({ nodes: 1 });
  world.set('n1', 'killed');
  expect(until(world, 'n1', 'DOWN', 20_000)).toBeLessThanOrEqual(1600);
  expect(world.lines.join()).toContain('DOWN crashed');
});

test('a refusal where nobody ever answered is no news: a firewall is not a crash', () => {
  const world = new World({ nodes: 3 });
  // Their probe ports were never reachable.
  for (const nodeId of world.nodes.keys()) world.refuses.add(nodeId);
  world.runUntil(20_000);
  world.step({ kind: 'lane', nodeId: 'n1', incarnation: 1, is: 'closed' });
  world.runUntil(60_000);
  expect(world.status('n1')).toBe('HEALTHY');
});

test('a lane that closes while the process lives costs it nothing', () => {
  const world = settled({ nodes: 3 });
  world.step({ kind: 'lane', nodeId: 'n1', incarnation: 1, is: 'closed' });
  world.runUntil(60_000);
  expect(world.lines).toEqual([]);
});

test('beats that are lost while probes are answered degrade a member, and never remove it', () => {
  const world = settled({ nodes: 3 });
  world.set('n1', 'cut');
  world.runUntil(world.nowMs + 120_000);
  expect(world.status('n1')).toBe('DEGRADED');
  expect(world.membership.member('n1')?.record.reasonFacts).toMatchObject({
    kind: 'score',
    symptom: { kind: 'heartbeat' },
  });
  expect(world.commits.flat().join()).not.toContain('DOWN');
  world.set('n1', 'well');
  expect(until(world, 'n1', 'HEALTHY', 5000)).toBeLessThanOrEqual(5000);
});

test('processes that die one after the other within a tenth of a second are one change', () => {
  const world = settled({ nodes: 20, zones: 3 });
  for (let at = 1; at <= 10; at++) world.after(at * 9, () => world.set(`n${at}`, 'killed'));
  world.runUntil(world.nowMs + 2000);
  expect(world.commits.map((lines) => lines.length)).toEqual([10]);
});

test('a verdict that was on its way while we were stopped is withdrawn, and asked anew', () => {
  const world = settled({ nodes: 4 });
  let pauses = 0;
  world.onEffect = (effect) => {
    if (effect.kind === 'propose' && effect.commands.some((command) => command.kind === 'down') && pauses++ === 0)
      world.pause(1500);
  };
  world.set('n1', 'gone');
  expect(until(world, 'n1', 'DOWN', 30_000)).toBeLessThanOrEqual(10_000);
  expect(world.lines.some((line) => line.includes('proposal withdrawn'))).toBe(true);
});

test('a frozen main loop is SUSPECT with the first beat that says so', () => {
  const world = settled({ nodes: 3 });
  world.set('n1', 'frozen');
  expect(until(world, 'n1', 'SUSPECT', 5000)).toBeLessThanOrEqual(1800);
});

test('a follower proposes nothing, and knows everything when it leads', () => {
  const world = settled({ nodes: 4 });
  world.step({ kind: 'role', isLeader: false, term: 1 });
  world.set('n1', 'gone');
  world.runUntil(world.nowMs + 10_000);
  expect(world.commits).toEqual([]);
  world.step({ kind: 'role', isLeader: true, term: 1 });
  expect(until(world, 'n1', 'DOWN', 5000)).toBeLessThanOrEqual(1200);
});

test('why tells the evidence of now, what is withheld, and what the last verdict rested on', () => {
  const world = settled({ nodes: 4 });
  world.set('n1', 'stopped');
  until(world, 'n1', 'SUSPECT', 5000);
  const suspected = world.observer.why('n1', world.now);
  expect(suspected).toMatchObject({
    status: 'SUSPECT',
    now: { class: 'stalled', lane: 'open' },
    withheld: expect.stringContaining('unconfirmed'),
    doubt: '',
    lastVerdict: { status: 'SUSPECT', observers: expect.arrayContaining(['self']) },
  });
  expect(suspected?.now?.probes[0]).toMatchObject({ result: 'accepted' });
  world.set('n2', 'killed');
  until(world, 'n2', 'DOWN', 5000);
  expect(world.observer.why('n2', world.now)?.lastVerdict).toMatchObject({
    status: 'DOWN',
    evidence: { class: 'crashed', phiTrace: expect.arrayContaining([{ silenceMs: 0, phi: expect.any(Number) }]) },
  });
  expect(world.observer.why('n3', world.now)).toMatchObject({
    now: { class: 'alive' },
    withheld: '',
    lastVerdict: null,
    canary: { partition: 1 },
  });
  expect(world.observer.why('nobody', world.now)).toBeNull();
});

test('many silent members are probed with a limit, and each in its turn', () => {
  const world = settled({ nodes: 300, zones: 3 });
  world.effects.length = 0;
  for (const nodeId of world.nodes.keys()) world.set(nodeId, 'gone');
  let most = 0;
  const untilMs = world.nowMs + 5000;
  while (world.nowMs < untilMs) {
    world.runUntil(world.nowMs + 50);
    most = Math.max(most, world.observer.load.probesUnderway);
  }
  expect(most).toBeGreaterThan(100);
  expect(most).toBeLessThanOrEqual(2 * 128);
  const queried = new Set(
    world.effects.flatMap((effect) => (effect.kind === 'probe' && effect.by === 'self' ? [effect.target.nodeId] : [])),
  );
  expect(queried.size).toBe(300);
});

test('nobody is unreachable while an answer may be on its way: one that accepts at last is stalled, not gone', () => {
  const world = settled({ nodes: 5 });
  let probeResults = 0;
  world.onEffect = (effect) => {
    if (effect.kind === 'probe' && effect.by === 'self' && effect.target.nodeId === 'n1') probeResults += 1;
    // Until here its ways were clogged; it stands still, and that takes the whole of a probe to be seen.
    if (probeResults === 3) world.node('n1').mode = 'stopped';
  };
  world.set('n1', 'gone');
  world.runUntil(world.nowMs + 10_000);
  expect(probeResults).toBeGreaterThanOrEqual(3);
  expect(world.commits.flat().join()).not.toContain('DOWN');
});

test('a look that begins while a verdict is on its way is waited for', () => {
  const world = settled({ nodes: 5 });
  let verdicts = 0;
  world.beforeCommit = (commands) => {
    if (!commands.some((command) => command.kind === 'down') || verdicts++ > 0) return;
    world.node('n1').mode = 'stopped';
    world.step({ kind: 'lane', nodeId: 'n1', incarnation: 1, is: 'closed' });
  };
  world.set('n1', 'gone');
  world.runUntil(world.nowMs + 10_000);
  expect(verdicts).toBe(1);
  expect(world.lines.some((line) => line.includes('proposal withdrawn'))).toBe(true);
  expect(world.status('n1')).toBe('SUSPECT');
});

test('one whom we and a fellow of ours do not see is not given up while another sees it, whoever does not hear our questions', () => {
  // The last is of the zone of n1, and so asked after the others.
  for (const friend of [3, 14, 4]) {
    const world = settled({ nodes: 14, zones: 3 });
    // Beats of n1 get lost; n2 sees as little as we do; of the others only one hears us.
    world.loses = ({ nodeId }) => nodeId === 'n1';
    world.hides = (nodeId, by) => nodeId === 'n1' && (by === 'self' || by === 'n2');
    for (const nodeId of world.nodes.keys()) if (nodeId !== 'n2' && nodeId !== `n${friend}`) world.deaf.add(nodeId);
    expect(until(world, 'n1', 'DOWN', 30_000)).toBe(Infinity);
  }
});

test('a single fellow who agrees does not confirm silence while most do not answer: that waits for the long limit', () => {
  const world = settled({ nodes: 14, zones: 3 });
  world.set('n1', 'gone');
  for (const nodeId of world.nodes.keys()) if (nodeId !== 'n2') world.deaf.add(nodeId);
  const downAfterMs = until(world, 'n1', 'DOWN', 30_000);
  expect(downAfterMs).toBeGreaterThan(10_500);
  expect(downAfterMs).toBeLessThanOrEqual(12_100);
});

test('that those do not answer who are missing themselves holds up no verdict', () => {
  const world = settled({ nodes: 9, brakeFraction: 1 });
  const gone = ['n1', 'n2', 'n3', 'n4', 'n5', 'n6', 'n7'];
  for (const nodeId of gone) world.set(nodeId, 'gone');
  world.runUntil(world.nowMs + 4000);
  expect(gone.map((nodeId) => world.status(nodeId))).toEqual(gone.map(() => 'DOWN'));
});

test('a crash that is proven only after a long pause of ours is shown with its closed lane all the same', () => {
  const world = settled({ nodes: 2 });
  world.set('n1', 'killed');
  world.after(2, () => world.pause(3500));
  until(world, 'n1', 'DOWN', 10_000);
  const verdict = world.observer.why('n1', world.now)?.lastVerdict;
  expect(verdict).toMatchObject({ status: 'DOWN', evidence: { class: 'crashed', lane: 'closed' } });
});
