/** A real Prometheus that finds its targets at a gateway, as the docs configure it. */
import { freePort, until } from '@muster/testing';
import { memberOf } from '../testing/members.js';
import { ask, type Gateways, gateways, isReady } from '../testing/running-gateway.js';
import { example, isInstalled, startTool } from '../testing/tool.js';
import { says, Upstream } from '../testing/upstream.js';

interface Target {
  readonly labels: Readonly<Record<string, string>>;
  readonly health: 'up' | 'down' | 'unknown';
}

let all: Gateways;
beforeAll(() => (all = gateways()));
afterAll(() => all.close());

test('targets are asked for by service, and not made up while nothing is known', async () => {
  const silent = await all.coordinator();
  silent.isMute = true;
  const path = '/cluster/discovery/prometheus';
  expect((await ask(await all.gateway([silent.url]), path)).status).toBe(503);
  const fake = await all.coordinator(
    ['billing-1', { service: 'billing', httpUrl: 'https://10.0.0.1:1', tags: { 'a-b': 'c', version: '1.2' } }],
    ['orders-1', { service: 'orders', httpUrl: 'http://10.0.0.1:2' }],
  );
  const running = await all.gateway([fake.url], { MUSTER_NODE_ID: 'gateway-2' });
  await until('ready', isReady(running));
  const answer = await ask(running, `${path}?service=billing`);
  expect(answer.headers.get('content-type')).toBe('application/json; charset=utf-8');
  const labels = { __scheme__: 'https', __meta_muster_tag_a_b: 'c', __meta_muster_version: '1.2' };
  expect(await answer.json()).toEqual([{ targets: ['10.0.0.1:1'], labels: expect.objectContaining(labels) }]);
  expect((await ask(running, `${path}?services=billing`)).status).toBe(400);
});

if (isInstalled('prometheus')) {
  test('Prometheus scrapes a member, sees it die, and lets go of it once it is forgotten', async () => {
    const member = await Upstream.start(says('requests_total 7\n'));
    all.open.push(() => member.kill());
    const facts = { service: 'billing', zone: 'zone-b', httpUrl: member.url };
    const fake = await all.coordinator(['billing-1', facts]);
    const running = await all.gateway([fake.url], { MUSTER_NODE_ID: 'gateway-3' });
    await until('ready', isReady(running));
    const config = example('Prometheus', {
      'gateway:8080': `127.0.0.1:${running.port}`,
      'refresh_interval: 10s': 'refresh_interval: 1s',
    });
    const port = await freePort();
    const tool = startTool('prometheus', `global: { scrape_interval: 1s, scrape_timeout: 1s }\n${config}`, (folder) => [
      '--config.file=config',
      `--storage.tsdb.path=${folder}/data`,
      `--web.listen-address=127.0.0.1:${port}`,
    ]);
    all.open.push(() => tool.stop());
    const targets = async (): Promise<readonly Target[] | null> => {
      const answer = await fetch(`http://127.0.0.1:${port}/api/v1/targets`).catch(() => null);
      if (answer?.ok !== true) return null;
      return ((await answer.json()) as { data: { activeTargets: readonly Target[] } }).data.activeTargets;
    };
    const found = await until('it is scraped', async () => (await targets())?.find(({ health }) => health === 'up'));
    expect(found.labels).toMatchObject({ job: 'billing', node: 'billing-1', zone: 'zone-b' });
    await member.kill();
    fake.emit({
      kind: 'member',
      index: 11,
      term: 1,
      from: 'HEALTHY',
      member: memberOf('billing-1', { ...facts, status: 'DOWN' }),
    });
    await until('it is down', async () => (await targets())?.[0]?.health === 'down');
    fake.emit({ kind: 'removed', index: 12, term: 1, nodeId: 'billing-1' });
    await until('it is gone', async () => (await targets())?.length === 0);
  });
} else {
  test.todo('Prometheus finds members at a gateway (install Prometheus to run it)');
}
