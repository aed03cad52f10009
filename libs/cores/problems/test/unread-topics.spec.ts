/** Tests requests that get no reply, because no member reads their topic or their client has no reply partition. */
import type { CallReport, Results } from '@muster/contracts';
import { failures, TIMEOUT } from '../testing/examples/example.js';
import { World } from '../testing/world.js';

const [LIST, CONFIRM] = ['msg-dest://list00', 'msg-dest://conf00'];
const destination = { name: 'confirm.v2', isTopic: true };
const ANSWERED: CallReport = { to: LIST, n: 30, ms: 5 };
const UNANSWERED: CallReport = { to: CONFIRM, destination, n: 20, ms: 10_000, overdue: 5, failures: failures(TIMEOUT) };
const EARLIER = failures({ ...TIMEOUT, failed: 0, streak: 120, streakMs: 90_000, lastMs: 30_000 });
const UNUSED: CallReport = { to: CONFIRM, destination, n: 0, ms: 0, failures: EARLIER };

let world: World;
const report = (nodeId: string, results: Partial<Results>) =>
  world.report(nodeId, { results: { count: 1, failed: 0, ...results } });

beforeEach(() => {
  world = new World();
  for (const service of ['front', 'seats']) world.add(service, 1);
  report('seats-1', { subscriptions: 'list00' });
  report('front-1', { calls: [ANSWERED] });
  world.run(20);
});

test.each<[string, Partial<Results>]>([
  ['hides that behind a success', { waiting: [{ route: 'GET /confirm', via: CONFIRM }] }],
  ['fails', { routes: [{ route: 'GET /confirm', n: 20, failures: failures({ ...TIMEOUT, via: CONFIRM }) }] }],
])('a topic to which no member subscribes is named once, while its sender %s', (_, results) => {
  report('front-1', { calls: [ANSWERED, UNANSWERED], ...results });
  world.run(120);
  expect(world.open).toMatchObject([
    { title: 'Messages from front to the topic confirm.v2 get no reply', severity: 'critical', service: 'front' },
  ]);
  expect(world.open[0]?.advice).not.toMatch(/network|seats|lock/);
  report('seats-1', { subscriptions: 'list00conf00' });
  report('front-1', { calls: [ANSWERED, { to: CONFIRM, n: 20, ms: 5 }] });
  world.run(60);
  expect(world.sent).toEqual(['opened dependency/topic:confirm.v2', 'closed dependency/topic:confirm.v2']);
});

test.each<[string, Partial<Results>, number]>([
  ['is over once its sender works without it', {}, 0],
  ['stays open while its sender has no work', { calls: [UNUSED] }, 1],
  [
    'stays open while the route that needs it is not tried',
    { routes: [{ route: 'GET /confirm', n: 0, failures: { ...failures({ ...TIMEOUT, via: CONFIRM }), failed: 0 } }] },
    1,
  ],
])('the problem of such a topic %s', (_, results, openCount) => {
  report('front-1', { calls: [ANSWERED, UNANSWERED] });
  world.run(60);
  report('front-1', { calls: [ANSWERED, UNUSED], ...results });
  world.run(90);
  expect(world.open).toHaveLength(openCount);
});

test('two senders to one such topic share a problem', () => {
  for (const nodeId of ['front-1', ...world.add('kiosk', 1)]) report(nodeId, { calls: [UNANSWERED] });
  world.run(30);
  expect(world.open.map(({ title }) => title)).toEqual([expect.stringContaining('front and kiosk')]);
});

test('a release that drops its handler gets the problem, and is not called healthy', () => {
  report('seats-1', { subscriptions: 'list00conf00' });
  world.run(5);
  report(world.add('seats', 1)[0]!, { subscriptions: 'list00' });
  world.set('seats-1', 'LEFT');
  world.stopHeartbeats('seats-1');
  report('front-1', { calls: [ANSWERED, UNANSWERED] });
  world.run(120);
  expect(world.sent).toEqual(['opened service/seats']);
  expect(world.open[0]?.advice).toMatch(/^Restore the handler for the topic confirm\.v2 in seats/);
});

test.each<[string, Partial<Results>]>([
  ['a handler', { subscriptions: 'list00conf00' }],
  [
    'a plain consumer',
    { assignments: [{ group: 'seats', sessionMs: 1, topics: [{ topic: 'confirm.v2', held: [0], handled: 0 }] }] },
  ],
])('a topic that %s subscribes to leads to that receiver', (_, results) => {
  report('seats-1', results);
  report('front-1', { calls: [UNANSWERED] });
  world.run(30);
  expect(world.open.map(({ title }) => title)).toEqual(['Messages from front to seats get no reply']);
});

test('a reader without an agent that misses a reply now and then is no problem', () => {
  const rare = failures({ ...TIMEOUT, failed: 1, streak: 0, streakMs: 0, lastMs: 4000 });
  report('front-1', { calls: [{ to: CONFIRM, destination, n: 50, ms: 200, failures: rare }] });
  world.run(300);
  expect(world.sent).toEqual([]);
});

test('requests on partitions that a stranger has taken belong to the problem of that group', () => {
  const hold = (held: number[]) =>
    report('seats-1', {
      subscriptions: 'conf00',
      assignments: [
        { group: 'seats', sessionMs: 1, topics: [{ topic: 'confirm.v2', held, partitionCount: 1, handled: 0 }] },
      ],
    });
  hold([0]);
  world.run(90);
  hold([]);
  world.run(5);
  report('front-1', { calls: [UNANSWERED] });
  world.run(120);
  expect(world.sent).toEqual(['opened group/seats']);
  expect(world.open).toMatchObject([{ severity: 'critical', affected: [{ name: 'front' }] }]);
});

test.each([
  ['no-reply-partition', /^Add partitions to the reply topic, by default confirm\.v2\.reply, or run fewer clients/],
  ['no-reply-subscription', /^Call subscribeToResponseOf/],
])('a client that fails with %s is told how to get its replies', (code, advice) => {
  const failure = failures({ class: 'local', code });
  report('seats-1', { subscriptions: 'conf00' });
  report('front-1', {
    calls: [{ to: CONFIRM, destination, n: 0, ms: 0, local: { failures: failure } }],
    routes: [{ route: 'GET /confirm', n: 20, failures: { ...failure, via: CONFIRM } }],
  });
  world.run(30);
  expect(world.open).toMatchObject([{ key: 'service/front', advice: expect.stringMatching(advice) }]);
});
