/** What Kubernetes knows of a crash comes two seconds after the verdict. */
import { PodLookups, reportedOf } from '@muster/reports';
import { CRASH, T0, World } from '../../testing/world.js';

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
  world.set('shop-1', 'JOINING', 'back after DOWN', { incarnation: world.nowUnixMs * 1024 });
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
  expect(world.state.closed[0]?.reason).toContain(OOM);
  expect(world.state.closed[0]?.timeline?.filter(({ kind }) => kind === 'pod')).toHaveLength(1);
});

test('the next crash does not inherit the OOM kill', () => {
  restart();
  answer({ reason: 'OOMKilled' });
  world.set('shop-1', 'DOWN', CRASH);
  answer({ reason: 'OOMKilled' });
  expect(world.open[0]?.reason).toMatch(/not known.*Kubernetes reports: node n1/);
});

test.each([
  ['', 137, 'It was ended by SIGKILL. Kubernetes reports: exit code 137,'],
  ['; last words: it threw', 1, 'It threw. Kubernetes reports: exit code 1,'],
])('an exit code stands in only for missing last words (%#)', (words, exitCode, text) => {
  world.set('shop-1', 'DOWN', CRASH + words);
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
