/** Routes by configuration, at a whole gateway. */
import 'reflect-metadata';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type RunningService, startService } from '@muster/service-host';
import { until } from '@muster/testing';
import { WebSocket, WebSocketServer } from 'ws';
import { gatewayService } from '../src/gateway-service.js';
import { FakeCoordinator } from '../testing/fake-coordinator.js';
import { memberOf, statusOf } from '../testing/members.js';
import { says, Upstream } from '../testing/upstream.js';

let folder = '';
const open: (() => Promise<void>)[] = [];
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'muster-routes-'));
});
afterEach(async () => {
  for (const close of open.splice(0)) await close();
  rmSync(folder, { recursive: true, force: true });
});

async function gateway(env: Record<string, string>): Promise<RunningService> {
  const shop = await Upstream.start(says('the shop'));
  const sockets = new WebSocketServer({ noServer: true });
  shop.onUpgrade((request, socket, head) => sockets.handleUpgrade(request, socket, head, () => {}));
  const fake = await FakeCoordinator.start(
    statusOf(memberOf('shop-1', { service: 'shop', httpUrl: shop.url, tags: { expose: 'true' } })),
  );
  open.push(
    () => fake.close(),
    () => shop.kill(),
  );
  const running = await startService(
    gatewayService({
      MUSTER_NODE_ID: 'gateway-1',
      MUSTER_NODE_DATA_DIR: folder,
      MUSTER_HTTP_HOST: '127.0.0.1',
      MUSTER_HTTP_PORT: '0',
      MUSTER_LOG_LEVEL: 'silent',
      MUSTER_BUS_URL: `embedded:${join(folder, 'nobody.sock')}`,
      MUSTER_CLUSTER_COORDINATORS: fake.url,
      ...env,
    }),
  );
  open.unshift(() => running.close());
  await until('ready', async () => (await ask(running, '/health/ready')).status === 200);
  return running;
}
const ask = (running: RunningService, path: string, init: RequestInit = {}) =>
  fetch(`http://127.0.0.1:${running.port}${path}`, init);
const metric = async (running: RunningService, series: string) =>
  (await (await ask(running, '/metrics')).text()).includes(`${series} 1`);

test('routes are read anew when their file changes, and a mistake in it changes nothing', async () => {
  const routesFile = join(folder, 'routes.yaml');
  writeFileSync(routesFile, 'routes: [{prefix: /shop, service: shop}]');
  const running = await gateway({ MUSTER_GATEWAY_ROUTES_FILE: routesFile });
  expect(await (await ask(running, '/shop/')).text()).toBe('the shop');
  writeFileSync(routesFile, 'routes:\n  - prefix: /store\n');
  await until('the mistake is told', () => metric(running, 'gateway_routes_readings_total{outcome="refused"}'));
  expect((await ask(running, '/shop/')).status).toBe(200);
  writeFileSync(routesFile, 'routes: [{prefix: /store, service: shop}]');
  await until('the new route holds', async () => (await ask(running, '/store/')).status === 200);
  expect((await ask(running, '/shop/')).status).toBe(404);
  expect((await ask(running, '/api/logs')).status).toBe(503);
});

test('a gateway does not start with routes that make no sense, and says where', async () => {
  const routesFile = join(folder, 'routes.yaml');
  writeFileSync(routesFile, 'routes:\n  - prefix: shop\n    service: shop\n');
  await expect(gateway({ MUSTER_GATEWAY_ROUTES_FILE: routesFile })).rejects.toThrow(
    /gateway\.routesFile .*line 2: routes, entry 1, prefix is "shop": must begin with "\/"/,
  );
});

test('a token of the file with roles signs a caller in, and a missing file stops the start', async () => {
  const rolesFile = join(folder, 'roles');
  await expect(gateway({ MUSTER_ACCESS_ROLES_FILE: rolesFile })).rejects.toThrow('access.rolesFile');
  writeFileSync(rolesFile, 'viewer the-token-of-a-viewer\n');
  const running = await gateway({ MUSTER_ACCESS_ROLES_FILE: rolesFile, MUSTER_ACCESS_OPEN_READS: 'true' });
  const headers = { authorization: 'Bearer the-token-of-a-viewer' };
  expect([(await ask(running, '/svc/shop/')).status, (await ask(running, '/svc/shop/', { headers })).status]).toEqual([
    401, 200,
  ]);
});

test('a WebSocket to a service lives until the gateway ends, and is told so', async () => {
  const running = await gateway({ MUSTER_GATEWAY_UPGRADE_DRAIN_MS: '0' });
  const client = new WebSocket(`ws://127.0.0.1:${running.port}/svc/shop/live`);
  await once(client, 'open');
  const closed = once(client, 'close');
  await running.close();
  expect((await closed)[0]).toBe(1001);
});

test('without any token, programs on the machine of a local gateway are signed in', async () => {
  const running = await gateway({});
  expect(await (await ask(running, '/svc/shop/')).text()).toBe('the shop');
  expect(await (await ask(running, '/svc/other/')).json()).toMatchObject({ statusCode: 404, code: 'SERVICE_CLOSED' });
});
