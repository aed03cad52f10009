/** Tests the messages of a cluster to which members of both staging and production report. */
import { CRASH, World } from '../testing/world.js';

const STAGING = { 'muster-environment': 'staging' };
let world: World;
beforeEach(() => {
  world = new World();
  world.add('api', 2, { tags: { 'muster-environment': 'production' } });
});

function crash(...nodeIds: string[]) {
  world.set(nodeIds, 'DOWN', CRASH);
  world.run(20);
  return world.open;
}

test('the environment is not named if there is only one', () => {
  expect(crash('api-1')).toMatchObject([{ title: 'api-1 crashed' }]);
});

test.each([
  ['api-1', 'production'],
  ['api-3', 'staging'],
])('with several environments, the title says that %s is in %s', (nodeId, name) => {
  world.add('api', 1, { tags: STAGING });
  expect(crash(nodeId)).toMatchObject([{ title: `${nodeId} crashed (in ${name})` }]);
});

test('if members of both environments fail, the reason says which member is in which', () => {
  world.add('api', 1, { tags: STAGING });
  expect(crash('api-1', 'api-3')[0]?.reason).toMatch(/api-1 runs in production\. api-3 runs in staging\.$/);
});

test('a database that only staging calls is said to be in staging', () => {
  const failures = { failed: 20, streak: 20, streakMs: 5000, lastMs: 0, code: 'ECONNREFUSED' };
  const calls = [{ to: 'postgres://db:5432', n: 20, ms: 1, failures }];
  world.report(world.add('api', 2, { tags: STAGING }), { results: { count: 0, failed: 0, calls } });
  world.run(30);
  expect(world.open).toMatchObject([{ title: 'PostgreSQL at db:5432 refuses connections (in staging)' }]);
});

test('a process that crashes before it is a member is said to be in its environment', () => {
  const report = { nodeId: 'new', service: 'api', isAtStart: true, cause: 'exception', tags: STAGING };
  for (const incarnation of [1, 2, 3]) {
    world.reports.takeExit({ ...report, incarnation }, world.nowUnixMs);
    world.run(10);
  }
  expect(world.open).toMatchObject([{ title: 'new crashes on startup (in staging)' }]);
});

test('a failure that spreads from staging to production is sent again', () => {
  const failures = { failed: 20, streak: 20, streakMs: 5000, lastMs: 0, code: '500', error: 'TypeError: no rate' };
  const results = { count: 0, failed: 0, routes: [{ route: 'POST /a', n: 20, failures }] };
  world.report(world.add('api', 3, { tags: STAGING }), { results });
  world.run(60);
  world.report('api-1', { results });
  world.run(120);
  expect(world.sent).toEqual(['opened service/api', 'worsened service/api']);
});
