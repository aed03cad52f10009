/** @slow */
import type { FaultDetail } from '@muster/contracts';
import { faultFields } from '@muster/explain';
import { CRASH, SILENCE, T0, World } from '../testing/world.js';

function fleet(tags = {}): World {
  const world = new World();
  world.add('web', 3, { tags });
  return world;
}
const failing = (fault: FaultDetail, sinceUnixMs = T0) => ({
  failing: { cause: fault.kind, ...faultFields(fault), isTotal: fault.kind !== 'slow', isOut: false, sinceUnixMs },
});

test('a crash is sent once within 10 s, with its reason and advice, and closes when the member is steady again', () => {
  const world = fleet();
  world.set('web-2', 'DOWN', CRASH);
  world.run(600);
  expect(world.messages.map(({ atUnixMs }) => atUnixMs - T0)).toEqual([5000]);
  expect(world.open).toEqual([
    {
      key: 'service/web',
      kind: 'lost',
      severity: 'warning',
      service: 'web',
      title: 'web-2 crashed',
      reason:
        'Its process has ended: its host is up and refuses connections. No exit reason has reached Muster, which is typical of a kill by a signal such as SIGKILL. 2 of 3 members of web are getting traffic.',
      advice:
        "Restart it if that does not happen automatically. Check why it exited, in the pod's events, the container's exit code or the system journal. If it was removed on purpose: `muster forget web-2`",
      nodeIds: ['web-2'],
      memberCount: 1,
      downCount: 1,
      fault: 'down',
      faultKind: 'down',
      impact: 'web is still serving, with less spare capacity. Any requests sent to a failed member are not counted.',
      symptoms: [{ id: expect.any(String), title: 'web-2 crashed' }],
      cause: { kind: 'service', name: 'web' },
      timeline: [{ atUnixMs: T0, kind: 'opened', text: 'web-2 crashed' }],
      openedAtUnixMs: T0,
    },
  ]);
  world.set('web-2', 'JOINING', { kind: 'returned', after: 'DOWN' });
  world.run(40);
  expect(world.open).toMatchObject([{ kind: 'back', earlier: 'web-2 crashed', openedAtUnixMs: T0 }]);
  world.set('web-2', 'HEALTHY');
  world.run(1);
  expect(world.open).toEqual([]);
  world.run(60);
  expect(world.sent).toEqual(['opened service/web', 'closed service/web']);
});

test('a crash is sent even if the member is back before the next evaluation, or is replaced before the message', () => {
  const world = fleet();
  world.add('api', 2);
  world.set('web-1', 'JOINING', { kind: 'returned', after: 'DOWN' }, { failedAtUnixMs: T0 - 400 });
  world.set('api-1', 'DOWN', CRASH);
  world.run(2);
  world.set('api-1', 'DOWN', CRASH, { isReplaced: true });
  world.run(5);
  expect(world.sent).toEqual(['opened service/api, opened service/web']);
});

test('a member that returns long after it was replaced causes no message', () => {
  const world = fleet();
  world.set('web-1', 'JOINING', { kind: 'returned', after: 'DOWN' }, { failedAtUnixMs: T0 - 600_000 });
  world.run(60);
  expect(world.sent).toEqual([]);
});

test('a crash loop is one problem, and is sent again only when "is back" is no longer true, and when it becomes critical', () => {
  const world = fleet();
  for (let round = 0; round < 10; round++) {
    world.set('web-1', 'DOWN', CRASH, { marks: round > 1 ? ['damped'] : [] });
    world.run(3);
    world.set('web-1', 'JOINING', { kind: 'returned', after: 'DOWN' });
    world.run(10);
  }
  expect(world.open[0]?.title).toBe('web-1 keeps going down');
  world.set(['web-2', 'web-3'], 'DOWN', CRASH);
  world.run(100);
  expect(world.open).toMatchObject([{ kind: 'down', severity: 'critical' }]);
  expect(world.messages.map(({ notifications }) => notifications[0]?.problem.title)).toEqual([
    'web-1 went down and is back',
    'web-1 crashed',
    'web is down: web-1 keeps going down, and 2 members crashed',
  ]);
});

test.each([
  ['suspected', 'SUSPECT', SILENCE, {}],
  ['evicted', 'DOWN', { kind: 'operator', action: 'evict', by: 'ada', comment: 'sick' }, {}],
  ['cordoned and crashed', 'DOWN', CRASH, { marks: ['cordoned' as const] }],
  ['drained', 'HEALTHY', undefined, { marks: ['draining' as const] }],
  ['gone in order', 'LEFT', { kind: 'left' }, {}],
  [
    'degraded beside healthy ones',
    'DEGRADED',
    { kind: 'score', score: 40, symptom: { kind: 'cpu', reading: 0.99 } },
    {},
  ],
  ['stuck, which is a problem of its group', 'DEGRADED', undefined, failing({ kind: 'stuck', detail: '' })],
] as const)('a member that is %s is no problem of its service', (_, status, reason, more) => {
  const world = fleet();
  world.set('web-1', status, reason, more as object);
  world.run(300);
  expect(world.sent).toEqual([]);
});

test('a rollout of any length sends nothing, even with a minimum and with checks that fail at the start', () => {
  const world = new World();
  for (const nodeId of world.add('web', 20, { tags: { minMembers: '20' } })) {
    world.set(nodeId, 'LEAVING');
    world.run(5);
    world.set(nodeId, 'LEFT', { kind: 'left' });
    world.run(20);
    world.set(
      nodeId,
      'JOINING',
      { kind: 'returned', after: 'LEFT' },
      failing({ kind: 'check', name: 'db', detail: '' }, world.nowUnixMs),
    );
    world.run(20);
    world.set(nodeId, 'HEALTHY', undefined, { failing: undefined });
  }
  world.run(300);
  expect(world.sent).toEqual([]);
});

test('a service that is scaled below its minimum is sent after the grace period, and the setting overrides the tag', () => {
  const world = fleet({ minMembers: '2' });
  world.set(['web-1', 'web-2'], 'LEFT', { kind: 'left' });
  world.run(59);
  expect(world.open).toEqual([]);
  world.run(1);
  expect(world.open).toMatchObject([
    { severity: 'critical', title: 'web has only 1 working member, and its minimum is 2' },
  ]);
  world.facts = { ...world.facts, minMembers: { web: 0, mail: 1 } };
  world.run(1);
  expect(world.open.map(({ title }) => title)).toEqual(['mail has no working member, and its minimum is 1']);
});

test('the newest process sets the minimum, a tag that is no number sets none, and cordoned members count', () => {
  for (const [minMembers, count] of [
    [' 5 ', 1],
    ['4', 0],
    ['many', 0],
    ['-1', 0],
  ] as const) {
    const world = fleet({ minMembers: '9' });
    world.add('web', 1, { tags: { minMembers }, marks: ['cordoned'] });
    world.add('constructor', 1);
    world.run(100);
    expect([minMembers, world.open.length]).toEqual([minMembers, count]);
  }
});

test('failing requests are a problem at once, but slowness, an endless start and a degraded service wait for the grace period', () => {
  const world = fleet();
  world.set(
    'web-1',
    'DEGRADED',
    { kind: 'text', text: '' },
    failing({ kind: 'errors', share: 1, count: 40, status: 500, windowMs: 10_000 }),
  );
  world.add('slow', 2);
  world.set(
    'slow-1',
    'DEGRADED',
    undefined,
    failing({ kind: 'slow', latencyMs: 900, peers: { members: 1, latencyMs: 5 } }),
  );
  world.add('new', 2);
  world.set('new-1', 'JOINING', { kind: 'first-heartbeat' }, failing({ kind: 'check', name: 'db', detail: 'refused' }));
  world.set(world.add('busy', 2), 'DEGRADED', {
    kind: 'score',
    score: 40,
    fault: { kind: 'text', text: 'it uses 99% of its CPU' },
  });
  world.run(1);
  expect(world.open).toMatchObject([
    {
      title: 'web-1 is failing requests',
      reason: 'It returned 500 for 100% of 40 requests when it was flagged. 2 of 3 members of web are getting traffic.',
    },
  ]);
  world.run(60);
  expect(world.open.map(({ title }) => title).sort()).toEqual([
    'All members of busy are degraded',
    'new-1 is not becoming ready',
    'slow-1 is responding slowly',
    'web-1 is failing requests',
  ]);
});

test("a member's text is put on one line, without control characters, and cut", () => {
  const world = fleet();
  world.set(
    'web-1',
    'DEGRADED',
    { kind: 'text', text: '' },
    failing({ kind: 'check', name: 'db', detail: `a\n\u001B[2J\u202E${'😀'.repeat(600)}` }),
  );
  world.run(1);
  const reason = world.open[0]?.reason ?? '';
  expect(reason).toMatch(/^It fails the check db: a \[2J😀/);
  expect([reason.length <= 700, reason.isWellFormed()]).toEqual([true, true]);
});

test('a lost coordinator is sent with the margin that is left, and its closing repeats the words that were sent', () => {
  const world = new World();
  world.add('coordinator', 3);
  world.facts = { ...world.facts, minMembers: { coordinator: 3 } };
  world.set('coordinator-1', 'DOWN', CRASH);
  world.run(10);
  expect(world.open[0]).toMatchObject({
    reason: expect.stringMatching(
      /The other coordinators are still working, but one more failure would cost them their majority\.$/,
    ),
    advice: expect.stringMatching(/muster raft peers remove coordinator-1`$/),
  });
  world.set('coordinator-1', 'HEALTHY');
  world.set('coordinator-2', 'DOWN', CRASH);
  world.run(10);
  expect(world.open[0]?.title).toBe('coordinator-2 crashed');
  world.set('coordinator-2', 'HEALTHY');
  world.run(40);
  expect(world.messages.map(({ notifications }) => notifications[0]?.problem.title)).toEqual(
    Array(2).fill('coordinator-1 crashed'),
  );
});

test('services whose checks name each other are one problem', () => {
  const world = new World();
  world.set(
    world.add('orders', 2),
    'DEGRADED',
    { kind: 'text', text: '' },
    failing({ kind: 'check', name: 'billing', detail: 'not ready' }),
  );
  world.set(
    world.add('billing', 2),
    'DEGRADED',
    { kind: 'text', text: '' },
    failing({ kind: 'check', name: 'orders', detail: 'not there' }),
  );
  world.run(10);
  expect(world.open).toMatchObject([{ key: 'service/billing', severity: 'critical', affected: [{ name: 'orders' }] }]);
});
