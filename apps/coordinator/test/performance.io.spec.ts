/** Charts and baselines across restarts of a coordinator. */
import { globSync, mkdtempSync, rmSync, truncateSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { clusterStatusSchema, performanceSchema } from '@muster/contracts';
import { beating, endAll, overBus, start } from '../testing/coordinator-app.js';
import { eventuallyInTime } from '../testing/time.js';

const folder = mkdtempSync(join(tmpdir(), 'muster-performance-'));
afterEach(endAll);
afterAll(() => rmSync(folder, { recursive: true }));

test('figures and baselines survive a restart, and a damaged file costs only what it held', async () => {
  const open = () => start(undefined, { MUSTER_NODE_DATA_DIR: folder });
  let running = await open();
  const restart = async (damaged: string) => {
    await running.close();
    for (const file of globSync(join(folder, 'c1', damaged))) truncateSync(file, 40);
    running = await open();
  };
  const read = async (key = 'service/producer') =>
    performanceSchema.parse((await running.json(`/cluster/performance?key=${key}`)).body);
  const durations = ['GET /a', 'postgres://db:5432'].map((of) => ({ of, ms: 300, from: 11, n: '30', failed: 2 }));
  const node = beating({ results: { count: 30, failed: 2, durations } }, overBus(running.bus));
  await eventuallyInTime('the route', read, ({ rows }) => rows.length > 0);
  await node.stop();
  const figures = { count: 30, failed: 2, meanMs: 10, usual: { p50Ms: 9.51 } };
  await restart('none');
  expect(await read()).toMatchObject({
    rows: [{ name: 'GET /a', ...figures }],
    calls: [{ key: 'dependency/db:5432' }],
  });
  expect(await read('dependency/db:5432')).toMatchObject({
    name: 'PostgreSQL at db:5432',
    rows: [{ name: 'producer', ...figures }],
  });
  await restart('baselines.gz');
  expect((await read()).rows).toMatchObject([{ count: 30, usual: null }]);
  await restart('performance/*');
  expect((await read()).rows).toEqual([]);
});

test('a wrong query is refused, and a time without figures is empty', async () => {
  const { json } = await start();
  // Until it leads, a coordinator cannot tell that a problem is unknown.
  await eventuallyInTime(
    'a quorum',
    () => json('/cluster/status'),
    ({ body }) => clusterStatusSchema.parse(body).hasQuorum,
  );
  const queries = ['', 'key=zone/a', 'key=service/a&minutes=1441', 'key=zone/a&opened=1', 'key=service/a&until=0'];
  const answers = await Promise.all(queries.map((query) => json(`/cluster/performance?${query}`)));
  expect(answers.map(({ code }) => code)).toEqual([400, 400, 400, 404, 200]);
});
