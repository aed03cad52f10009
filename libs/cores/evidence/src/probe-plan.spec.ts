import { profile } from '../testing/fixtures.js';
import type { Effect } from './effect.js';
import { ProbePlan } from './probe-plan.js';
import type { NodeFacts } from './node-facts.js';
import { Investigation } from './investigation.js';
import { Witnesses } from './witnesses.js';

const able = () => profile;
const isLast = () => false;
const candidate = (nodeId: string, nowMs = 0) => ({
  node: { nodeId, incarnation: 1, profile } as NodeFacts,
  investigation: new Investigation(1, nowMs),
});
const queried = (effects: readonly Effect[]): string[] =>
  effects.flatMap((effect) => (effect.kind === 'probe' ? [`${effect.target.nodeId} by ${effect.by}`] : []));

test('a node is probed once at a time, sooner again after a refusal than after silence', () => {
  const plan = new ProbePlan('self', 500);
  const one = candidate('a');
  expect(queried(plan.probeDue([one], able, 0))).toEqual(['a by self']);
  expect(queried(plan.probeDue([one], able, 5000))).toEqual([]);
  plan.done('a', 'self');
  plan.planNext(one.investigation, 'refused', 5000);
  expect([queried(plan.probeDue([one], able, 5099)), queried(plan.probeDue([one], able, 5100))]).toEqual([
    [],
    ['a by self'],
  ]);
  plan.done('a', 'self');
  plan.planNext(one.investigation, 'silent', 6000);
  expect([queried(plan.probeDue([one], able, 6199)), queried(plan.probeDue([one], able, 6200))]).toEqual([
    [],
    ['a by self'],
  ]);
});

test('others are asked beside us, two at first and three later, never the node itself', () => {
  const plan = new ProbePlan('self', 500);
  for (const nodeId of ['a', 'b', 'c', 'd', 'e']) plan.witnesses.opened(nodeId);
  const one = candidate('a');
  expect(queried(plan.probeDue([one], able, 0))).toHaveLength(3);
  plan.done('a', 'self');
  for (const by of ['b', 'c', 'd', 'e']) plan.done('a', by);
  plan.planNext(one.investigation, 'silent', 500);
  const second = queried(plan.probeDue([one], able, 1000));
  expect(second).toHaveLength(4);
  expect(second).not.toContain('a by a');
});

test('only so many are probed at once, and of many silent nodes nobody is asked twice before everybody was asked', () => {
  const plan = new ProbePlan('self', 500);
  const all = Array.from({ length: 1000 }, (_, at) => candidate(`n${at}`));
  const byId = new Map(all.map((one) => [one.node.nodeId, one]));
  const seen: string[] = [];
  for (let round = 0; seen.length < all.length && round < 10; round++) {
    const now = round * 2000;
    const taken = plan
      .probeDue(all, able, now)
      .flatMap((effect) => (effect.kind === 'probe' ? [effect.target.nodeId] : []));
    expect(taken.length).toBeLessThanOrEqual(128);
    seen.push(...taken.slice(0, all.length - seen.length));
    for (const nodeId of taken) {
      plan.done(nodeId, 'self');
      const one = byId.get(nodeId);
      if (one !== undefined) plan.planNext(one.investigation, 'silent', now + 1000);
    }
  }
  expect(new Set(seen).size).toBe(1000);
});

test('a probe that is never answered is given up, and the node is looked at again', () => {
  const plan = new ProbePlan('self', 500);
  plan.probeDue([candidate('a')], able, 0);
  expect(plan.expire(2499)).toEqual([]);
  expect(plan.expire(2500)).toEqual(['a']);
  expect(plan.underway).toBe(0);
});

test('who is new is looked at once, so many at a time', () => {
  const plan = new ProbePlan('self', 500);
  for (let at = 0; at < 100; at++) plan.introduce(`n${at}`);
  const seenOf = (nodeId: string) => ({ nodeId, incarnation: 1, profile, isProbeable: false }) as NodeFacts;
  const first = queried(plan.firstProbes(seenOf, 0));
  const second = queried(plan.firstProbes(seenOf, 250));
  expect([first.length, second.length, new Set([...first, ...second]).size]).toEqual([32, 32, 64]);
});

test('members of another zone and host are asked before those that may have failed together', () => {
  const witnesses = new Witnesses();
  const profiles = new Map([
    ['same-host', { ...profile, zone: 'zone-a', httpUrl: 'http://10.0.0.1:1' }],
    ['same-zone', { ...profile, zone: 'zone-a', httpUrl: 'http://10.0.0.2:1' }],
    ['other-zone', { ...profile, zone: 'zone-b', httpUrl: 'http://10.0.0.3:1' }],
    ['suspect', { ...profile, zone: 'zone-c', httpUrl: 'http://10.0.0.4:1' }],
  ]);
  for (const nodeId of profiles.keys()) witnesses.opened(nodeId);
  const target = { nodeId: 'target', profile: { ...profile, zone: 'zone-a', httpUrl: 'http://10.0.0.1:9' } };
  for (let round = 0; round < 8; round++) {
    expect(
      witnesses.choose(target, {
        count: 3,
        round,
        isLast,
        able: (nodeId) => (nodeId === 'suspect' ? null : (profiles.get(nodeId) ?? null)),
      }),
    ).toEqual(['other-zone', 'same-zone', 'same-host']);
  }
  witnesses.closed('other-zone');
  expect(
    witnesses.choose(target, { count: 1, round: 0, isLast, able: (nodeId) => profiles.get(nodeId) ?? null }),
  ).toEqual(['suspect']);
});

test('who was asked and did not answer is asked again when nobody else is left, even of the same host', () => {
  const witnesses = new Witnesses();
  for (const nodeId of ['deaf-1', 'deaf-2', 'same-host']) witnesses.opened(nodeId);
  const home = { ...profile, httpUrl: 'http://10.0.0.1:1' };
  const elsewhere = { ...profile, zone: 'far', httpUrl: 'http://10.0.0.2:1' };
  const choose = (round: number) =>
    witnesses.choose(
      { nodeId: 'target', profile: home },
      {
        count: 2,
        round,
        isLast: (nodeId) => nodeId !== 'same-host',
        able: (nodeId) => (nodeId === 'same-host' ? home : elsewhere),
      },
    );
  for (let round = 0; round < 6; round++) {
    expect(choose(round)[0]).toBe('same-host');
    expect(choose(round)).toHaveLength(2);
  }
});

test('while some do not answer, each round asks others, until everybody was asked; that lapses', () => {
  const plan = new ProbePlan('self', 500);
  const ids = Array.from({ length: 8 }, (_, at) => `w${at}`);
  // Found in another order than that of the turns.
  for (const nodeId of ids) plan.witnesses.opened(nodeId);
  const one = candidate('a');
  const askedOnce = new Set<string>();
  let nowMs = 0;
  for (let round = 0; round < 3; round++, nowMs += 700) {
    one.investigation.probeAtMs = nowMs;
    plan.probeDue([one], able, nowMs);
    for (const by of one.investigation.queried) {
      plan.done('a', by);
      if (by === 'self') continue;
      expect(askedOnce).not.toContain(by);
      askedOnce.add(by);
      one.investigation.unanswered(by, nowMs);
    }
  }
  expect(askedOnce.size).toBe(8);
  expect(ids.filter((by) => one.investigation.isUnanswered(by, nowMs))).toHaveLength(8);
  expect(ids.filter((by) => one.investigation.isUnanswered(by, nowMs + 5000))).toEqual([]);
  expect(ids.filter((by) => one.investigation.isQueriedLast(by, nowMs + 5000))).toHaveLength(8);
  expect(ids.filter((by) => one.investigation.isQueriedLast(by, nowMs + 20_000))).toEqual([]);
});

test('who got an answer is asked again, whoever has his turn, while he may be asked', () => {
  const plan = new ProbePlan('self', 500);
  for (let at = 0; at < 40; at++) plan.witnesses.opened(`w${at}`);
  const one = candidate('a');
  one.investigation.addReport({ by: 'w7', result: 'answered', atMs: 0, mainLagMs: 0 });
  const rounds: (readonly string[])[] = [];
  for (let round = 0; round < 12; round++) {
    one.investigation.probeAtMs = 0;
    plan.probeDue([one], round === 11 ? (nodeId) => (nodeId === 'w7' ? null : profile) : able, 0);
    rounds.push(one.investigation.queried);
    for (const by of one.investigation.queried) plan.done('a', by);
  }
  expect(rounds.map((queried) => queried.includes('w7'))).toEqual([...Array.from({ length: 11 }, () => true), false]);
  expect(rounds.map((queried) => new Set(queried).size)).toEqual([3, ...Array.from({ length: 11 }, () => 4)]);
});

test('who answers again is no longer one who does not', () => {
  const { investigation } = candidate('a');
  investigation.unanswered('w', 0);
  investigation.addReport({ by: 'w', result: 'silent', atMs: 10, mainLagMs: 0 });
  expect([investigation.isUnanswered('w', 10), [...investigation.unansweringIds]]).toEqual([false, []]);
  investigation.unanswered('v', 20);
  investigation.unanswered('w', 20_021);
  expect([...investigation.unansweringIds]).toEqual(['w']);
});

test('equals take turns', () => {
  const witnesses = new Witnesses();
  for (let at = 0; at < 12; at++) witnesses.opened(`w${at}`);
  const chosen = new Set<string>();
  for (let round = 0; round < 12; round++)
    for (const nodeId of witnesses.choose({ nodeId: 'target', profile }, { count: 3, round, able, isLast }))
      chosen.add(nodeId);
  expect(chosen.size).toBe(12);
});

test('when thousands answer at once only so many are asked in a moment; closed lanes are asked about at any price', () => {
  const plan = new ProbePlan('self', 500);
  const all = Array.from({ length: 1000 }, (_, at) => candidate(`n${at}`));
  let begun = plan.probeDue(all, able, 0);
  let count = 0;
  // Each answers at once.
  while (begun.length > 0 && count < 1000) {
    count += begun.length;
    for (const effect of begun) if (effect.kind === 'probe') plan.done(effect.target.nodeId, effect.by);
    begun = plan.probeWaiting(able, 10);
  }
  expect(count).toBe(128);
  const closed = candidate('closed', 20);
  closed.investigation.laneClosedAtMs = 20;
  expect(queried(plan.probeDue([closed], able, 20))).toEqual(['closed by self']);
  plan.done('closed', 'self');
  expect(plan.probeDue(all, able, 260).length).toBe(128);
});
