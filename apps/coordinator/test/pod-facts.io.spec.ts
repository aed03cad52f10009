/** A coordinator, and its client for pods, against a mock of Kubernetes' API server. */
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { TestAuthority } from '@muster/testing';
import { PodApi } from '../src/reports/pod-api.js';
import { podFacts } from '../src/reports/settings.js';
import { beating, endAll, overBus, start } from '../testing/coordinator-app.js';
import { eventuallyInTime } from '../testing/time.js';

const [STARTED, FINISHED] = ['2026-01-01T00:00:00Z', '2026-01-01T00:05:00Z'];
const LOOKUP = { namespace: 'shop', path: '/api/v1/namespaces/shop/pods/node-1' };
const podIn = (state: object): string =>
  JSON.stringify({
    spec: { nodeName: 'n1', containers: [{ name: 'app', image: 'shop:2', env: [{ name: 'KEY', value: 'hidden' }] }] },
    status: { startTime: STARTED, containerStatuses: [{ name: 'app', state }] },
  });

const folder = mkdtempSync(join(tmpdir(), 'muster-pods-'));
let server: Server;
let apiPort: number;
let requests: string[];
let respond: (response: ServerResponse) => unknown;

beforeAll(async () => {
  const authority = await TestAuthority.create(folder);
  const { certFile, keyFile } = await authority.issue('api');
  writeFileSync(join(folder, 'ca.crt'), readFileSync(authority.caFile));
  server = createServer({ cert: readFileSync(certFile), key: readFileSync(keyFile) }, ({ url, headers }, response) => {
    requests.push(`${url} ${headers.authorization}`);
    respond(response);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  apiPort = (server.address() as AddressInfo).port;
});
beforeEach(() => {
  requests = [];
  writeFileSync(join(folder, 'token'), 'first\n');
});
afterEach(endAll);
afterAll(() => {
  server.close().closeAllConnections();
  rmSync(folder, { recursive: true });
});

test('a problem opens while the API is silent, and gains the OOM kill when the kubelet has reported it', async () => {
  const { bus, json, until } = await start(undefined, {
    MUSTER_POD_FACTS_NAMESPACES: 'other,shop',
    MUSTER_POD_FACTS_SERVICE_ACCOUNT_DIR: folder,
    MUSTER_POD_FACTS_API_HOST: '127.0.0.1',
    MUSTER_POD_FACTS_API_PORT: String(apiPort),
  });
  const shown = (path: string, part: string): Promise<string> =>
    eventuallyInTime(
      part,
      async () => JSON.stringify(await json(path)),
      (text) => text.includes(part),
    );
  respond = () => undefined;
  const times = { incarnation: Date.parse(STARTED) * 1024, sentUnixMs: Date.parse(FINISHED) };
  const node = beating({ ...times, tags: { namespace: 'shop' } }, overBus(bus));
  await until('node-1', 'HEALTHY');
  expect(requests).toEqual([]);
  await node.stop();
  await shown('/cluster/problems', 'producer is down');
  respond = (response) => response.end(podIn({ running: {} }));
  await shown('/cluster/members/node-1/why', 'node n1');
  const terminated = { reason: 'OOMKilled', exitCode: 137, startedAt: STARTED, finishedAt: FINISHED };
  respond = (response) => response.end(podIn({ terminated }));
  for (const path of ['/cluster/problems', '/cluster/members/node-1/why']) {
    const text = await shown(path, 'Kubernetes reports: OOMKilled, exit code 137, node n1, image shop:2.');
    expect(text).toContain('kernel killed it for lack of memory');
    expect(text).not.toContain('hidden');
  }
  expect([...new Set(requests)]).toEqual([`${LOOKUP.path} Bearer first`]);
});

test.each([{ namespaces: ['shop'] }, { namespaces: ['a/b'], apiHost: '127.0.0.1' }])(
  'the settings %j are refused',
  (given) => {
    expect(podFacts.safeParse(given).success).toBe(false);
  },
);

test.each<[string, typeof respond, string, RegExp[]]>([
  ['403', (response) => response.writeHead(403).end('hidden'), 'refused', [/status 403.*bind a Role/]],
  ['404', (response) => response.writeHead(404).end(), 'missing', []],
  ['broken JSON', (response) => response.end('hidden'), 'failed', [/no JSON/]],
  ['a huge answer', (response) => response.end(' '.repeat(2 ** 21)), 'failed', [/exceeds/]],
  ['a stalled answer', (response) => response.write('{'), 'failed', [/no answer within/]],
])('%s is logged once at most, and each request has the current token', async (_, answer, result, expected) => {
  const lines: string[] = [];
  const settings = { namespaces: ['shop'], apiHost: '127.0.0.1', apiPort, serviceAccountDir: folder };
  const api = new PodApi(settings, { warn: (...line: unknown[]) => void lines.push(JSON.stringify(line)) });
  respond = answer;
  await api.get(LOOKUP);
  writeFileSync(join(folder, 'token'), 'second');
  expect(await api.get(LOOKUP)).toEqual({ result });
  expect(requests.slice(-2)).toEqual(['first', 'second'].map((token) => `${LOOKUP.path} Bearer ${token}`));
  expect(lines).toEqual(expected.map((pattern) => expect.stringMatching(pattern)));
  expect(lines.join()).not.toContain('hidden');
});
