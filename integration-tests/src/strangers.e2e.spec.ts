/**
 * Walks every route of every service as a stranger on another host, for each way of running. `testdata/routes.txt`
 * holds the decision who may call a route, and a route without a line there fails.
 */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { programOf, scratchFolder, Service, TestServer, until } from '@muster/test-cluster';
import { freePort } from '@muster/testing';
import { type Route, routesOf, statusOf } from '../testing/route-answers.js';
import { repositoryFile } from './repository.js';

const START_MS = 180_000;
const KINDS = ['coordinator', 'gateway', 'gateway without coordinators', 'producer', 'consumer'] as const;
type Kind = (typeof KINDS)[number];
type Urls = Partial<Record<Kind, string>>;
const programFor = (kind: Kind) => (kind === 'gateway without coordinators' ? 'gateway' : kind);

/** By `SERVICE METHOD PATH`. */
const DECIDED = new Map(
  readFileSync(repositoryFile('integration-tests/testdata/routes.txt'), 'utf8')
    .split('\n')
    .filter((line) => line !== '' && !line.startsWith('#'))
    .map((line) => line.split(/ +/))
    .map(([service, allow, method, path]) => [`${service} ${method} ${path}`, allow]),
);
const keyOf = (kind: Kind, { method, path }: Route): string =>
  `${programFor(kind)} ${method === 'HEAD' ? 'GET' : method} ${path}`;

/** A service sees what it would see of another host: a connection from an address that is not the one it was called at. */
function strangerAddress(): string {
  const found = Object.values(networkInterfaces())
    .flat()
    .find((face) => face?.family === 'IPv4' && !face.internal);
  if (found === undefined) throw new Error('this test needs a network interface with an IPv4 address');
  return found.address;
}

/** Open routes whose own answer is a refusal: nobody is signed in, no sign-in was begun, or no signature came. */
const REFUSES_ITSELF = /^\/(api\/session|cluster\/sealed-tokens|login\/oidc\/callback|raft\/.*)$/;
const READS = ['reader', 'agent-reader', 'reader-or-agent', 'scraper', 'viewer'];

/** Lists the routes that serve or refuse the caller against the expectation. */
async function listWrong(
  urls: Urls,
  caller: { readonly localAddress?: string; readonly host?: string },
  isServed: (allow: string, route: Route, kind: Kind) => boolean | 'either',
): Promise<string[]> {
  const wrong: string[] = [];
  for (const [kind, url] of Object.entries(urls) as [Kind, string][])
    for (const route of await routesOf(url)) {
      const allow = DECIDED.get(keyOf(kind, route));
      if (allow !== route.allow) {
        wrong.push(`decide in routes.txt who may call: ${keyOf(kind, route)}, which says ${route.allow}`);
        continue;
      }
      const isPublic = allow === 'anyone' || allow === 'signed';
      const expected = isPublic ? !REFUSES_ITSELF.test(route.path) || 'either' : isServed(allow, route, kind);
      if (expected === 'either') continue;
      const headers: Record<string, string> = caller.host === undefined ? {} : { host: caller.host };
      const status = await statusOf(url, route, headers, '{', caller.localAddress);
      if ((status !== 401 && status !== 403) !== expected)
        wrong.push(`${kind}: ${route.method} ${route.path} ${status}`);
    }
  return wrong;
}

const nothing = (): boolean => false;

/** Starts each service by itself on every address, as the image does. */
function bareServices(settings: (folder: string) => Record<string, string>): Urls {
  const urls: Urls = {};
  const folder = scratchFolder('strangers');
  const running: Service[] = [];
  beforeAll(async () => {
    for (const kind of KINDS) urls[kind] = `http://127.0.0.1:${await freePort()}`;
    const socket = join(folder, 'bus.sock');
    running.push(
      Service.start('bus', [programOf('cli'), 'bus', '--socket', socket, '--file', join(folder, 'bus')], {}),
    );
    const shared = { ...settings(folder), MUSTER_NODE_ADVERTISE_HOST: '127.0.0.1' };
    const inCluster = {
      MUSTER_BUS_URL: `embedded:${socket}`,
      MUSTER_CLUSTER_COORDINATORS: urls.coordinator ?? '',
      MUSTER_CLUSTER_SECRET: 'the-secret-of-this-test',
      MUSTER_RAFT_PORT: '0',
    };
    for (const [at, kind] of KINDS.entries())
      running.push(
        Service.start(kind, [programOf(programFor(kind))], {
          ...shared,
          ...(kind === 'gateway without coordinators' ? { MUSTER_CLUSTER_BACKEND: 'sqlite' } : inCluster),
          MUSTER_HTTP_PORT: new URL(urls[kind] ?? '').port,
          MUSTER_NODE_ID: `${programFor(kind)}-${at}`,
          MUSTER_NODE_DATA_DIR: join(folder, String(at)),
        }),
      );
    for (const url of Object.values(urls))
      await until(`routes at ${url}`, START_MS, () => routesOf(url).catch(() => undefined));
  }, START_MS);
  afterAll(async () => {
    await Promise.all(running.map((service) => service.stop()));
    rmSync(folder, { recursive: true, force: true });
  }, 60_000);
  return urls;
}

function withTokens(folder: string): Record<string, string> {
  const token = 'the-token-of-the-services';
  writeFileSync(join(folder, 'roles'), `agent,viewer,writer,gateway ${token}`);
  return { MUSTER_ACCESS_ROLES_FILE: join(folder, 'roles'), MUSTER_TOKEN: token };
}

describe('services without any setting', () => {
  const urls = bareServices(() => ({}));

  test('serve a stranger only the open routes', async () =>
    expect(await listWrong(urls, { localAddress: strangerAddress() }, nothing)).toEqual([]));

  test('let their own machine read', async () =>
    expect(await listWrong(urls, {}, (allow) => READS.includes(allow) || 'either')).toEqual([]));

  test('let no foreign page read through a browser on their own machine', async () => {
    const isServed = (allow: string) => (READS.includes(allow) ? false : 'either');
    expect(await listWrong(urls, { host: 'other.example' }, isServed)).toEqual([]);
  });

  test('tell a stranger what to set, also behind a proxy on their own machine', async () => {
    for (const url of Object.values(urls)) {
      const answer = await fetch(`${url}/metrics`, { headers: { 'x-forwarded-for': '127.0.0.1, 198.51.100.7' } });
      expect(await answer.json()).toMatchObject({
        code: 'LOCAL_ONLY',
        message: expect.stringContaining('access.open'),
      });
    }
  });

  test('have every route of the table', async () => {
    const keys = new Set<string>();
    for (const kind of KINDS) for (const route of await routesOf(urls[kind] ?? '')) keys.add(keyOf(kind, route));
    expect([...DECIDED.keys()].filter((key) => !keys.has(key))).toEqual([]);
  });
});

describe('services with tokens', () => {
  const urls = bareServices(withTokens);

  test('serve a stranger only the open routes', async () =>
    expect(await listWrong(urls, { localAddress: strangerAddress() }, nothing)).toEqual([]));

  test('serve their own machine no more', async () => expect(await listWrong(urls, {}, nothing)).toEqual([]));
});

describe('services under access.open, as in compose', () => {
  const urls = bareServices(() => ({ MUSTER_ACCESS_OPEN: 'true' }));
  const isOpen = (allow: string) => [...READS, 'poster'].includes(allow);

  test('let a stranger read and post, and leave actions at gateways and restores to operators', async () => {
    const isServed = (allow: string, _route: Route, kind: Kind) =>
      isOpen(allow) || (allow.startsWith('operator') && kind !== 'coordinator' ? false : 'either');
    const caller = { localAddress: strangerAddress(), host: 'host.docker.internal:8080' };
    expect(await listWrong(urls, caller, isServed)).toEqual([]);
  });

  test('let no foreign page read', async () => {
    const isServed = (allow: string) => (READS.includes(allow) ? false : 'either');
    expect(await listWrong(urls, { host: 'other.example' }, isServed)).toEqual([]);
  });
});

test(
  'a server on every address serves a stranger only the open routes',
  async () => {
    const server = await TestServer.plan();
    try {
      await server.start({}, '--host', '::');
      const urls = { gateway: server.url, coordinator: `http://127.0.0.1:${server.port + 1}` };
      expect(await listWrong(urls, { localAddress: strangerAddress() }, nothing)).toEqual([]);
    } finally {
      await server.close();
    }
  },
  START_MS,
);
