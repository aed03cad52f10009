/** What members report of their calls and exits, as readers of a coordinator get it. */
import { loadConfig } from '@muster/config';
import { clusterDependenciesSchema } from '@muster/contracts';
import { coordinatorSchema } from '../src/config.js';
import { beating, endAll, overBus, start } from '../testing/coordinator-app.js';
import { eventuallyInTime } from '../testing/time.js';

afterEach(endAll);

test('failing calls show as a dependency, a problem and metrics, and their member stays HEALTHY', async () => {
  const { bus, json, until, url } = await start();
  const failures = { failed: 20, streak: 20, streakMs: 6000, lastMs: 0, code: 'ECONNREFUSED', error: 'Error: no way' };
  beating(
    { results: { count: 0, failed: 0, calls: [{ to: 'postgres://db:5432', n: 20, ms: 2, failures }] } },
    overBus(bus),
  );
  const problems = async () => JSON.stringify(await json('/cluster/problems'));
  await eventuallyInTime('the problem', problems, (text) => text.includes('PostgreSQL at db:5432 refuses'));
  expect((await until('node-1', 'HEALTHY')).membership['node-1']?.failing).toBeUndefined();
  expect(clusterDependenciesSchema.parse((await json('/cluster/dependencies')).body).dependencies).toMatchObject([
    { key: 'dependency/db:5432', state: 'failing', callers: [{ service: 'producer', failed: 20, meanMs: 2 }] },
  ]);
  expect((await json('/cluster/members/node-1/why')).body).toMatchObject({
    reported: ['Its calls to PostgreSQL at db:5432 are failing: no way (ECONNREFUSED).'],
  });
  const metrics = await (await fetch(`${url}/metrics`)).text();
  expect(metrics).toMatch(/^cluster_call_failures_per_second\{.*target="dependency\/db:5432".*\} 2$/m);
  expect(metrics).not.toContain('no way');
});

test('last words become a part of the verdict and of its event', async () => {
  const { bus, json, postTo, until, url } = await start();
  const node = beating({}, overBus(bus));
  await until('node-1', 'HEALTHY');
  const report = { nodeId: 'node-1', service: 'producer', incarnation: 7, isAtStart: false, cause: 'exit', code: 3 };
  expect(await postTo('/cluster/exits', { ...report, code: 'three' })).toMatchObject({ code: 400 });
  const init = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(report) };
  expect((await fetch(`${url}/cluster/exits`, init)).status).toBe(204);
  await node.stop();
  const exit = { kind: 'exit', code: 3 };
  expect((await until('node-1', 'DOWN')).membership['node-1']?.reasonFacts).toMatchObject({ exit });
  expect(JSON.stringify(await json('/cluster/events?format=json&since=0'))).toContain(JSON.stringify(exit));
});

test('an alias is listed with its address, however that is spelled, and a URL is refused', async () => {
  const load = () =>
    loadConfig(coordinatorSchema, { env: { MUSTER_PROBLEMS_ALIASES: 'pooler:6432=postgres://u:T0PSECRET@db:5432' } });
  expect(load).toThrow('HOST:PORT=SERVICE');
  expect(load).not.toThrow('T0PSECRET');
  const { bus, json, until } = await start(undefined, {
    MUSTER_PROBLEMS_ALIASES: 'API.example.com:443=producer, 127.0.0.1:6432=db:5432',
  });
  const calls = ['https://api.example.com:443', 'postgres://localhost:6432'].map((to) => ({ to, n: 20, ms: 2 }));
  beating({ results: { count: 0, failed: 0, calls } }, overBus(bus));
  await until('node-1', 'HEALTHY');
  expect(clusterDependenciesSchema.parse((await json('/cluster/dependencies')).body).dependencies).toMatchObject([
    { key: 'dependency/api.example.com:443', aliases: ['service/producer'] },
    { key: 'dependency/localhost:6432', aliases: ['dependency/db:5432'] },
  ]);
});
