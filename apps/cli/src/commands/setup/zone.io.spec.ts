/** `muster zone` against a mock of the API server, and the readers of the file that it writes. */
import { once } from 'node:events';
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadConfig, sections } from '@muster/config';
import { TestAuthority } from '@muster/testing';
import { z } from 'zod';
import { type Ran, runMuster } from '../../../testing/run-muster.js';
import type { CliContext } from '../../context.js';
import { planOf } from '../run/plan.js';

const NODES: Readonly<Record<string, object>> = {
  '/api/v1/nodes/east': { metadata: { labels: { 'topology.kubernetes.io/zone': 'eu-1b', rack: 'r7' } } },
  '/api/v1/nodes/bare': { metadata: {} },
  '/api/v1/nodes/odd': [],
};
const cwd = mkdtempSync(join(tmpdir(), 'muster-zone-'));
const file = join(cwd, 'zone');
let server: Server;
let requests = 0;

beforeAll(async () => {
  const [authority, stranger] = [await TestAuthority.create(cwd), await TestAuthority.create(cwd, 'stranger')];
  for (const [name, token, { caFile }] of [
    ['account', 'good', authority],
    ['no-rights', 'other', authority],
    ['other-ca', 'good', stranger],
  ] as const) {
    mkdirSync(join(cwd, name));
    writeFileSync(join(cwd, name, 'token'), `${token}\n`);
    copyFileSync(caFile, join(cwd, name, 'ca.crt'));
  }
  const { certFile, keyFile } = await authority.issue('api');
  server = createServer({ cert: readFileSync(certFile), key: readFileSync(keyFile) }, ({ url, headers }, response) => {
    requests += 1;
    const node = NODES[url ?? ''];
    response.writeHead(headers.authorization === 'Bearer good' ? (node ? 200 : 404) : 403).end(JSON.stringify(node));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
});
beforeEach(() => {
  requests = 0;
  rmSync(file, { force: true });
});
afterAll(() => {
  server.close();
  rmSync(cwd, { recursive: true });
});

function zone(more: CliContext['env'], ...args: string[]): Promise<Ran> {
  const port = String((server.address() as AddressInfo).port);
  const env = { KUBERNETES_SERVICE_HOST: '127.0.0.1', KUBERNETES_SERVICE_PORT: port, NODE_NAME: 'east', ...more };
  return runMuster({ cwd, env }, 'zone', '--out', 'zone', '--service-account', 'account', ...args);
}

const READERS = {
  'a service': (env: CliContext['env']) =>
    Promise.resolve().then(() => loadConfig(z.strictObject({ node: sections.node }), { env }).node.zone),
  'muster run': async (env: CliContext['env']) => {
    const context = { cwd, env: { ...env, MUSTER_TOKEN: 'token' } } as Partial<CliContext> as CliContext;
    return (await planOf(context, { service: 'web', scheme: 'http', coordinator: ['http://127.0.0.1:1'] })).agent.zone;
  },
};

test.each(Object.entries(READERS))('%s is in the zone of its node, unless it is given another', async (_, zoneBy) => {
  const env = { MUSTER_NODE_ZONE: '', MUSTER_NODE_ZONE_FILE: file };
  await expect(zoneBy(env)).rejects.toThrow(/MUSTER_NODE_ZONE_FILE.*cannot be read/);
  expect(await zone({ MUSTER_NODE_ZONE: '' })).toEqual({ code: 0, out: 'eu-1b\n', err: '' });
  expect(await zoneBy(env)).toBe('eu-1b');
  expect(await zoneBy({ ...env, MUSTER_NODE_ZONE: 'given' })).toBe('given');
});

test.each(Object.entries(READERS))('%s reads a zone that was saved as UTF-16', async (_, zoneBy) => {
  writeFileSync(file, '\uFEFFeu-1c\r\n', 'utf16le');
  expect(await zoneBy({ MUSTER_NODE_ZONE_FILE: file })).toBe('eu-1c');
});

test('another label may name the zone', async () => {
  expect((await zone({}, '--label', 'rack')).out).toBe('r7\n');
});

test('a pod that has the label asks nobody', async () => {
  await zone({ MUSTER_NODE_ZONE: 'eu-1c' });
  expect([readFileSync(file, 'utf8'), requests]).toEqual(['eu-1c', 0]);
});

test('a node without the label is in the default zone, with a warning', async () => {
  expect(await zone({ NODE_NAME: 'bare' })).toMatchObject({
    code: 0,
    out: 'default\n',
    err: expect.stringMatching(/has no label/),
  });
});

test('a server with a certificate of another authority does not get the token', async () => {
  expect([(await zone({}, '--service-account', 'other-ca')).code, requests]).toEqual([1, 0]);
});

test.each([
  [{}, ['--service-account', 'no-rights'], 1, /let the service account of this pod get nodes/],
  [{}, ['--service-account', 'missing'], 1, /ENOENT.*token/],
  [{}, ['--node', 'west'], 1, /status 404/],
  [{}, ['--node', 'odd'], 1, /the response is not a node/],
  [{}, ['--node', '../secrets'], 2, /is not a node name/],
  [{}, ['--out', 'missing/zone'], 1, /cannot be written/],
  [{ NODE_NAME: '' }, [], 2, /set NODE_NAME/],
  [{ KUBERNETES_SERVICE_HOST: '' }, [], 2, /run this command in a pod/],
])('with %j and %j it fails, and guesses no zone', async (env, args, code, message) => {
  expect(await zone(env, ...args)).toEqual({ code, out: '', err: expect.stringMatching(message) });
  expect(existsSync(file)).toBe(false);
});
