/** Tests rollouts of a service whose version number never changes. */
import { World } from '../testing/world.js';

const [OLD, NEW, OTHER, NEXT] = ['5c4b7d9f8', '7d9f8c6b5', '66b8d4c7f', '9f8b5c4d6'];
const BUG = { code: '500', error: 'TypeError: no rate', at: 'tax.ts:41', streak: 20, streakMs: 5000, lastMs: 0 };
const tagsOf = (workload: string, hash: string, more = {}): Record<string, string> => ({
  version: '0.0.1',
  pod: `${workload}-${hash}-x2k9z`,
  'muster-release': hash,
  ...more,
});

let world: World;
let running: { nodeIds: string[]; seq: number; count: number; failed: number; share: number }[];
beforeEach(() => void ([world, running] = [new World(), []]));

/** Starts two members that fail the given share of their requests. */
function start(tags: Record<string, string>, share = 0): (typeof running)[number] {
  const pods = { nodeIds: world.add('shop', 2, { tags }), seq: 0, count: 0, failed: 0, share };
  running.push(pods);
  return pods;
}

function run(seconds: number, step = 5): void {
  for (let at = 0; at < seconds; at += step) {
    for (const pods of running) {
      const results = { count: (pods.count += 200), failed: (pods.failed += Math.round(200 * pods.share)) };
      world.report(pods.nodeIds, { seq: ++pods.seq, intervalMs: 1000 * step, results });
    }
    world.run(step, step);
  }
}

const rollout = () => world.reports.view(world.nowUnixMs).findDeployments('shop')?.rollout;

function rollOut(old: Record<string, string>, next: Record<string, string>, share: number): string[] {
  start(old);
  run(120);
  const { nodeIds } = start(next, share);
  run(120);
  return nodeIds;
}

test.each([
  ['a Deployment', tagsOf('shop', OLD), tagsOf('shop', NEW)],
  ['a StatefulSet', tagsOf('', OLD, { pod: 'shop-0' }), tagsOf('', NEW, { pod: 'shop-11' })],
  [
    'pods whose names are cut',
    tagsOf('', OLD, { pod: `${'a'.repeat(54)}-5c4x2k9z` }),
    tagsOf('', NEW, { pod: `${'a'.repeat(54)}-7d9qqm4t` }),
  ],
  ['processes without a version', { 'muster-release': OLD }, { 'muster-release': NEW }],
])('a release of %s that fails more is blamed', (_, old, next) => {
  rollOut(old, next, 0.03);
  expect(world.open).toMatchObject([
    {
      title: `shop: more requests are failing on the new release ${NEW}`,
      advice: `Roll shop back to ${OLD}.`,
      cause: { kind: 'version', name: `release ${NEW} of shop` },
    },
  ]);
  expect(world.open[0]?.timeline?.map(({ text }) => text)).toContain(`Release ${NEW} of shop began to replace ${OLD}`);
});

test('a good release is a rollout, and sends nothing', () => {
  rollOut(tagsOf('shop', OLD), tagsOf('shop', NEW), 0);
  expect([rollout()?.version, world.sent]).toEqual([NEW, []]);
});

test('a new version is named as a version', () => {
  rollOut(tagsOf('shop', OLD), tagsOf('shop', NEW, { version: '0.0.2' }), 0.03);
  expect(world.open).toMatchObject([
    { title: 'shop: more requests are failing on the new version 0.0.2', advice: 'Roll shop back to 0.0.1.' },
  ]);
});

test.each([
  ['another Deployment', tagsOf('shop', OLD), tagsOf('shop-admin', NEW)],
  ['another namespace', tagsOf('shop', OLD, { namespace: 'a' }), tagsOf('shop', NEW, { namespace: 'b' })],
  ['another program', { 'muster-release': OLD }, { 'muster-release': NEW, 'muster-program': 'worker.js' }],
  ['the first agent that reports a release', { version: '0.0.1', pod: `shop-${OLD}-x2k9z` }, tagsOf('shop', NEW)],
  ["a user's own tag", { release: 'stable' }, { release: 'canary' }],
])('%s is no rollout', (_, old, next) => {
  rollOut(old, next, 0.03);
  expect([rollout(), world.sent]).toEqual([null, []]);
});

test('the later rollout of another Deployment hides no bad release', () => {
  start(tagsOf('shop', OLD));
  start(tagsOf('shop-admin', OTHER));
  run(120);
  const { nodeIds } = start(tagsOf('shop', NEW), 0.03);
  run(10);
  start(tagsOf('shop-admin', NEXT));
  run(120);
  expect(world.open).toMatchObject([{ nodeIds, advice: `Roll shop back to ${OLD}.` }]);
});

test('a route that fails names the new release, and without its earlier counts orders no rollback', () => {
  start(tagsOf('shop', OLD));
  run(120);
  const { nodeIds } = start(tagsOf('shop', NEW));
  run(10);
  const routes = [{ route: 'POST /a', n: 20, failures: { ...BUG, failed: 20 } }];
  world.report(nodeIds, { results: { count: 0, failed: 0, routes } });
  world.run(20);
  expect(world.open).toMatchObject([
    {
      title: expect.stringContaining(`on the new release ${NEW}`),
      reason: expect.stringContaining(`They share release ${NEW}, unlike the 2 other members.`),
      advice: 'Fix the error that shop throws at tax.ts:41.',
    },
  ]);
});

test.each([
  ['shop', ` on the new release ${NEW}`, `Roll shop back to ${OLD}`],
  ['shop-admin', '', 'the last change'],
])('a crash at start in the Deployment %s is compared with its own pods', (workload, words, advice) => {
  start(tagsOf('shop', OLD));
  run(120);
  const { version, ...tags } = tagsOf(workload, NEW);
  const report = { nodeId: 'new', service: 'shop', isAtStart: true, cause: 'exception', version, tags };
  for (const incarnation of [1, 2, 3]) {
    world.reports.takeExit({ ...report, incarnation }, world.nowUnixMs);
    run(10);
  }
  expect(world.open).toMatchObject([
    { title: `new crashes on startup${words}`, advice: expect.stringContaining(advice) },
  ]);
});

test('accepted failures stay accepted when their share passes 10%', () => {
  start(tagsOf('shop', OLD));
  run(600, 60);
  const pods = start(tagsOf('shop', NEW), 0.095);
  run(7500, 60);
  const { acceptedAtMs } = rollout() ?? {};
  expect(acceptedAtMs).toBeDefined();
  pods.share = 0.13;
  run(3600, 60);
  expect(rollout()).toMatchObject({ blame: null, acceptedAtMs });
});

test('a start is compared with the release that it replaces, also just after another rollout', () => {
  start(tagsOf('shop', OLD));
  run(120);
  running = [];
  start(tagsOf('shop', NEW));
  run(60);
  const [nodeId = ''] = start(tagsOf('shop', NEXT)).nodeIds;
  run(5);
  const view = world.reports.view(world.nowUnixMs);
  const now = view.findLatestStart({ service: 'shop', nodeId })!;
  expect(view.findStarts('shop')?.findEarlierStart(now, now.startedMs)?.tags).toEqual(tagsOf('shop', NEW));
});
