/** Members that are alive and do not do their job. */
import type { Beat, CheckResult, Faulted } from '@muster/contracts';
import { beatOf, profile } from '../testing/fixtures.js';
import { settled, until } from '../testing/settled.js';
import type { World } from '../testing/world.js';

const MEMBERS = ['n1', 'n2', 'n3', 'n4'];
const { vitals } = beatOf({ nodeId: 'a', seq: 1, sentMonoMs: 0 });

/** Four members of one service, then the gateways n5, n6 … */
function cluster(gateways = 1, stateVersion = 3): World {
  const world = settled({ nodes: 4 + gateways });
  world.membership.raise(stateVersion);
  for (let at = 1; at <= gateways; at++) say(world, `n${4 + at}`, { service: 'gateway' });
  world.runUntil(world.nowMs + 3000);
  return world;
}

function say(world: World, nodeId: string, more: Partial<Beat>): void {
  world.says.set(nodeId, { ...world.says.get(nodeId), ...more });
}

const checks = (world: World, nodeId: string, ...all: CheckResult[]) =>
  say(world, nodeId, { vitals: { ...vitals, checks: all } });
const markOf = (world: World, nodeId: string) => world.membership.member(nodeId)?.record.failing;
const marked = (world: World) => MEMBERS.filter((nodeId) => markOf(world, nodeId) !== undefined);

/** Each second, each member finishes `[count, failed]` requests. */
function serve(world: World, seconds: number, work: (nodeId: string) => readonly [number, number]): void {
  for (let second = 0; second < seconds; second++) {
    for (const nodeId of MEMBERS) {
      const before = world.says.get(nodeId)?.results ?? { count: 0, failed: 0 };
      const [count, failed] = work(nodeId);
      say(world, nodeId, { results: { count: before.count + count, failed: before.failed + failed, status: 500 } });
    }
    world.runUntil(world.nowMs + 1000);
  }
}

const report = (more: Partial<Faulted> = {}): Faulted => ({
  nodeId: 'n1',
  incarnation: 1,
  why: 'errors',
  windowMs: 2000,
  count: 8,
  failed: 8,
  status: 503,
  latencyMs: 400,
  peers: { members: 3, count: 150, failed: 0, latencyMs: 5 },
  ...more,
});

test('a critical check takes the member out with the next heartbeat, and brings it back', () => {
  const world = cluster();
  checks(world, 'n1', { name: 'database', ok: false, detail: 'refused', critical: true });
  expect(until(world, 'n1', 'DEGRADED', 3000)).toBeLessThan(1100);
  expect(markOf(world, 'n1')).toMatchObject({
    cause: 'check',
    detailFacts: { kind: 'check', name: 'database', detail: 'refused' },
    isOut: true,
    isTotal: true,
  });
  checks(world, 'n1', { name: 'database', ok: true, critical: true });
  expect(until(world, 'n1', 'HEALTHY', 3000)).toBeLessThan(1100);
  expect(marked(world)).toEqual([]);
});

test('the mark ends with the process', () => {
  const world = cluster();
  checks(world, 'n1', { name: 'database', ok: false, critical: true });
  until(world, 'n1', 'DEGRADED', 3000);
  world.set('n1', 'killed');
  until(world, 'n1', 'DOWN', 3000);
  expect(marked(world)).toEqual([]);
});

test('another check only degrades, and so does a critical one before state version 3', () => {
  for (const [stateVersion, critical] of [
    [3, false],
    [2, true],
  ] as const) {
    const world = cluster(1, stateVersion);
    checks(world, 'n1', { name: 'cache', ok: false, critical });
    world.runUntil(world.nowMs + 5000);
    expect([world.status('n1'), marked(world), world.lines.filter((line) => line.includes('rejected'))]).toEqual([
      'DEGRADED',
      [],
      [],
    ]);
  }
});

test('why gives the present figure of a stuck consumer, and the log gets no entry for it', () => {
  const world = cluster();
  checks(world, 'n1', { name: 'consumes:orders', ok: false, detail: 'no progress for 6 s' });
  until(world, 'n1', 'DEGRADED', 3000);
  const { index } = world.membership;
  checks(world, 'n1', { name: 'consumes:orders', ok: false, detail: 'no progress for 61 s' });
  world.runUntil(world.nowMs + 2000);
  expect(world.observer.why('n1', world.now)?.failing).toMatchObject({
    detailFacts: { kind: 'stuck', detail: 'no progress for 61 s' },
    isTotal: true,
    isOut: false,
  });
  expect(world.membership.index).toBe(index);
});

test('a member that fails a third of its requests is named with its figures, and recovers by successes', () => {
  const world = cluster();
  serve(world, 35, () => [80, 0]);
  serve(world, 2, (nodeId) => [80, nodeId === 'n1' ? 25 : 0]);
  expect([world.status('n1'), marked(world)]).toEqual(['DEGRADED', ['n1']]);
  serve(world, 40, (nodeId) => [80, nodeId === 'n1' ? 25 : 0]);
  expect(world.observer.why('n1', world.now)?.failing).toMatchObject({
    detailFacts: {
      kind: 'errors',
      share: 0.3125,
      count: 2400,
      status: 500,
      windowMs: 30000,
      peers: { members: 3, share: 0 },
    },
    isTotal: false,
    isOut: false,
  });
  serve(world, 12, () => [80, 0]);
  expect([world.status('n1'), marked(world)]).toEqual(['HEALTHY', []]);
});

test('a member that gets no more requests has not recovered', () => {
  const world = cluster();
  serve(world, 35, () => [25, 0]);
  serve(world, 1, (nodeId) => (nodeId === 'n1' ? [12, 12] : [25, 0]));
  serve(world, 32, (nodeId) => [nodeId === 'n1' ? 0 : 33, 0]);
  expect(markOf(world, 'n1')).toMatchObject({ cause: 'errors', isTotal: true });
});

test('when all members fail, all are marked, and none is out', () => {
  const world = cluster();
  serve(world, 35, () => [25, 0]);
  serve(world, 5, () => [25, 25]);
  for (const nodeId of MEMBERS) expect(markOf(world, nodeId)).toMatchObject({ isTotal: true, isOut: false });
});

test('a few failures change nothing, even if they are all that a member did', () => {
  const world = cluster();
  const before = world.commits.length;
  serve(world, 1, (nodeId) => (nodeId === 'n1' ? [3, 3] : [0, 0]));
  serve(world, 60, (nodeId) => (nodeId === 'n1' ? [0, 0] : [50, 1]));
  expect(world.commits.slice(before)).toEqual([]);
});

test.each([
  ['errors', { share: 1, count: 8, status: 503, windowMs: 2000, peers: { members: 3, share: 0 } }],
  ['slow', { latencyMs: 400, peers: { members: 3, latencyMs: 5 } }],
] as const)('the report of a gateway about %s names a member that counts nothing itself', (why, detailFacts) => {
  const world = cluster();
  say(world, 'n5', { faulted: [report({ why })] });
  expect(until(world, 'n1', 'DEGRADED', 5000)).toBeLessThan(2100);
  expect(markOf(world, 'n1')).toMatchObject({ cause: why, detailFacts, isOut: false });
  say(world, 'n5', { faulted: [] });
  until(world, 'n1', 'HEALTHY', 5000);
  expect(marked(world)).toEqual([]);
});

test.each([
  [401, 401],
  [503, undefined],
])('a mark for answers with %d has the refused status %s', (status, refusedStatus) => {
  const world = cluster();
  say(world, 'n5', { faulted: [report({ status })] });
  until(world, 'n1', 'DEGRADED', 5000);
  expect(markOf(world, 'n1')?.refusedStatus).toBe(refusedStatus);
});

test('one lying gateway of two marks nobody who counts its results, and takes nobody out', () => {
  const world = cluster(2);
  serve(world, 5, () => [25, 0]);
  say(world, 'n5', { faulted: [report()], unreached: [{ nodeId: 'n2', incarnation: 1, why: 'refused' }] });
  serve(world, 10, () => [25, 0]);
  expect([world.status('n1'), marked(world)]).toEqual(['HEALTHY', []]);
});

test('a member is out when all gateways cannot connect to it, and not when another service cannot', () => {
  const world = cluster(2);
  const unreached = (nodeId: string) => [{ nodeId, incarnation: 1, why: 'refused' as const }];
  say(world, 'n4', { service: 'alone', unreached: unreached('n2'), faulted: [report({ nodeId: 'n3' })] });
  for (const gateway of ['n5', 'n6']) say(world, gateway, { unreached: unreached('n1') });
  world.runUntil(world.nowMs + 3000);
  expect(marked(world)).toEqual(['n1']);
  expect(markOf(world, 'n1')).toMatchObject({ cause: 'unreached', isOut: true });
});

test('memory close to its limit is said before the process is killed', () => {
  const world = cluster();
  say(world, 'n1', { vitals: { ...vitals, memory: 0.96 } });
  say(world, 'n2', { vitals: { ...vitals, memory: 0.9 } });
  world.runUntil(world.nowMs + 10_000);
  expect([world.status('n1'), world.status('n2')]).toEqual(['DEGRADED', 'HEALTHY']);
});

test('after a restart of the coordinator, a member that answers probes has time to find it again', () => {
  const world = cluster();
  const { term } = world.membership;
  const about = {
    nodeId: 'n9',
    incarnation: 1,
    seq: 1,
    term,
    atUnixMs: world.now.unixMs,
    reason: { kind: 'text', text: '' } as const,
  };
  // Known from the agreed state alone, as all members are after a restart.
  world.add('n9', 9).mode = 'cut';
  world.apply({ kind: 'join', ...about, profile });
  world.apply({ kind: 'admit', ...about });
  expect(until(world, 'n9', 'DEGRADED', 90_000)).toBeGreaterThan(40_000);
  expect(world.status('n9')).toBe('DEGRADED');
});

test.each([
  ['still fails now and then stays marked, since its first failure', 1, 60, true],
  ['works again recovers', 0, 30, false],
])('after a restart of the coordinator, a failing member that %s', (_, failed, seconds, isMarked) => {
  const world = cluster();
  const { term } = world.membership;
  const about = {
    nodeId: 'n9',
    incarnation: 1,
    seq: 1,
    term,
    atUnixMs: world.now.unixMs,
    reason: { kind: 'text', text: '' } as const,
  };
  const detailFacts = { kind: 'errors', share: 1, count: 9, status: 500, windowMs: 1000 } as const;
  const failing = { cause: 'errors', detailFacts, isTotal: true, isOut: false };
  world.add('n9', 9);
  world.apply({ kind: 'join', ...about, profile });
  world.apply({ kind: 'admit', ...about });
  world.apply({ kind: 'mark', ...about, failing });
  for (let second = 0; second < seconds; second++) {
    const count = 900 + (failed ? Math.floor(second / 4) : second);
    say(world, 'n9', { results: { count, failed: failed ? count : 900, status: 500 } });
    world.runUntil(world.nowMs + 1000);
  }
  expect(markOf(world, 'n9')?.sinceUnixMs).toBe(isMarked ? about.atUnixMs : undefined);
});
