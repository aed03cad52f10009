/** Tests crashes whose reason Kubernetes reports two seconds after the member is found to be down. */
import { reportedOf } from '@muster/report-texts';
import { PodLookups } from '@muster/reports';
import { crashed } from '../testing/reasons.js';
import { CRASH, T0, World } from '../testing/world.js';

const OOM =
  'The kernel killed it for lack of memory (OOM kill). Kubernetes reports: OOMKilled, exit code 137, node n1, image shop:2.';
const time = (second: number): string => new Date(T0 + second * 1000).toISOString();
let world: World;

function answer(termination: object, more: object = {}): void {
  world.run(2);
  const state = { terminated: { exitCode: 137, startedAt: time(0), finishedAt: time(20), ...termination } };
  const pod = {
    spec: { nodeName: 'n1', containers: [{ name: 'app', image: 'shop:2' }] },
    status: { startTime: time(0), containerStatuses: [{ name: 'app', state }], ...more },
  };
  const lookups = new PodLookups(['shop'], Date.parse);
  const ends = world.reports.podEnds((nodeId) => world.members.get(nodeId));
  for (const lookup of lookups.due(ends, world.nowUnixMs)) lookups.take(lookup, { result: 'found', pod });
  world.run(6);
}

function restart(): void {
  world.run(1);
  world.set('shop-1', 'JOINING', { kind: 'returned', after: 'DOWN' }, { incarnation: world.nowUnixMs * 1024 });
}

beforeEach(() => {
  world = new World();
  world.report(world.add('shop', 2, { incarnation: T0 * 1024, tags: { namespace: 'shop' } }), {
    seq: 1,
    sentUnixMs: T0 + 1000,
  });
  world.run(20);
});

test.each([false, true])('an OOM kill is in the first message and the closed problem (restarted: %s)', (isBack) => {
  world.set('shop-1', 'DOWN', CRASH);
  if (isBack) restart();
  answer({ reason: 'OOMKilled' });
  expect(world.messages[0]?.notifications[0]?.problem.reason).toContain(OOM);
  world.set('shop-1', 'HEALTHY');
  world.run(70);
  expect(world.sent).toEqual(['opened service/shop', 'closed service/shop']);
  expect(world.state.closed[0]).toMatchObject({ fault: 'oom-killed', reason: expect.stringContaining(OOM) });
  expect(world.state.closed[0]?.timeline?.filter(({ kind }) => kind === 'pod')).toHaveLength(1);
});

test.each([
  [{ reason: 'OOMKilled' }, {}, false, [OOM]],
  [{ reason: 'OOMKilled' }, {}, true, [OOM]],
  [{}, { reason: 'Evicted' }, false, ['Its pod was evicted.']],
  [{ exitCode: 1 }, {}, false, []],
])('a crash in an open problem is sent at once, and a kill by Kubernetes follows (%#)', (end, pod, isBack, texts) => {
  const failing = { cause: 'check', detail: 'the cache is full', sinceUnixMs: T0, isTotal: true, isOut: true };
  world.set('shop-1', 'DEGRADED', undefined, { failing });
  world.run(1);
  expect(world.sent).toEqual(['opened service/shop']);
  world.set('shop-1', 'DOWN', CRASH, { failing: undefined });
  world.run(1);
  expect(world.sent.slice(1)).toEqual(['worsened service/shop']);
  if (isBack) restart();
  answer(end, pod);
  world.elect();
  world.run(120);
  expect(world.messages.slice(2).map(({ notifications }) => notifications[0]?.problem.reason)).toEqual(
    texts.map((text) => expect.stringContaining(text)),
  );
});

test('an OOM kill that the kubelet reports late is sent, and the next crash is the same problem', () => {
  world.set('shop-1', 'DOWN', CRASH);
  world.run(10);
  answer({ reason: 'OOMKilled' });
  expect(world.messages[1]?.notifications[0]?.problem).toMatchObject({ fault: 'oom-killed' });
  world.set('shop-1', 'HEALTHY');
  world.run(10);
  world.set('shop-2', 'DOWN', CRASH);
  world.run(10);
  expect(world.sent).toEqual(['opened service/shop', 'worsened service/shop']);
});

test('the next crash does not inherit the OOM kill', () => {
  restart();
  answer({ reason: 'OOMKilled' });
  world.set('shop-1', 'DOWN', CRASH);
  answer({ reason: 'OOMKilled' });
  expect(world.open[0]?.reason).toMatch(/No exit reason.*Kubernetes reports: node n1/);
});

test.each([
  [undefined, 137, 'It was killed by SIGKILL. Kubernetes reports: exit code 137,'],
  [{ kind: 'text', text: 'it threw' } as const, 1, 'It threw. Kubernetes reports: exit code 1,'],
])('an exit code is shown only if there are no last words (%#)', (words, exitCode, text) => {
  world.set('shop-1', 'DOWN', crashed(words));
  answer({ exitCode });
  expect(world.open[0]?.reason).toContain(text);
});

test.each([
  [{}, []],
  [{ reason: 'Evicted' }, ['Its pod was evicted. Kubernetes reports: evicted, exit code 0, node n1, image shop:2.']],
])('a leave is no problem, and is explained only by an eviction (%#)', (status, sentences) => {
  world.set('shop-1', 'LEFT');
  answer({ exitCode: 0 }, status);
  expect([world.sent, reportedOf(world.members.get('shop-1')!, world.reports.view(world.nowUnixMs))]).toEqual([
    [],
    sentences,
  ]);
});
