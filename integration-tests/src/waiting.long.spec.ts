/** Each route that parks requests holds its stated number beside ordinary traffic, and refuses the next one. */
import { once } from 'node:events';
import { rmSync, writeFileSync } from 'node:fs';
import { Agent, createServer, request, type RequestOptions } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { join } from 'node:path';
import { text as textOf } from 'node:stream/consumers';
import { Agent as Member } from '@muster/agent';
import { LANE_PATH, LANE_PROTOCOL } from '@muster/contracts';
import { scratchFolder, TestCluster } from '@muster/test-cluster';
import { eventually } from '@muster/testing';

const LIMIT_MS = 240_000;
/** Below the backlog of a listening socket. */
const BATCH = 250;

let cluster: TestCluster;
let agent = new Agent({ keepAlive: true });
let token = 0;

beforeAll(async () => {
  cluster = await TestCluster.start({ isApart: false, env: {} });
  const acquire = { kind: 'acquire', name: 'x', owner: 'o', requestId: 'r', use: 'lead', ttlMs: 3_600_000 };
  const granted = await eventually(
    'a grant',
    () => step(acquire),
    (result) => result?.kind === 'granted',
    LIMIT_MS,
  );
  token = granted?.token ?? 0;
}, LIMIT_MS);
afterEach(() => {
  const used = agent;
  agent = new Agent({ keepAlive: true });
  used.destroy();
});
afterAll(() => cluster.stop());

const post = (url: string, body: object): Promise<Response> =>
  fetch(url, { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) });

async function step(one: object): Promise<{ kind: string; token?: number } | undefined> {
  const body = { service: 'billing', nodeId: 'holder', steps: [one] };
  const answer = await post(`${cluster.coordinatorUrl}/cluster/leases/steps`, body);
  return ((await answer.json()) as { results?: { kind: string; token?: number }[] }).results?.[0];
}

async function metric(url: string, name: string): Promise<number> {
  const text = await (await fetch(`${url}/metrics`)).text();
  return Number(new RegExp(`^${name}\\S* (\\d+)`, 'm').exec(text)?.[1]);
}

/** Asks again after each whole answer, as clients do. Resolves when the head of the first one arrives. */
function park(url: string, body?: object): Promise<number> {
  const own = agent;
  const post = { method: 'POST', headers: { 'content-type': 'application/json' } };
  const options: RequestOptions = { agent: own, ...(body && post) };
  return new Promise((resolve) => {
    request(url, options, (response) => {
      resolve(response.statusCode ?? 0);
      response.on('error', () => undefined).resume();
      response.on('end', () => own === agent && response.statusCode === 200 && void park(url, body));
    })
      .on('error', () => resolve(0))
      .end(body && JSON.stringify(body));
  });
}

async function fill(count: number, open: () => unknown, parked: () => Promise<number>): Promise<void> {
  for (let sent = BATCH; sent <= count; sent += BATCH) {
    for (let n = 0; n < BATCH; n++) open();
    await eventually(`${sent} wait`, parked, (seen) => seen >= sent, LIMIT_MS);
  }
}

/** A request that finds a place, because another one is just being repeated, gets no answer for now. */
async function refusalOf(ask: () => Promise<Response>): Promise<unknown> {
  const answer = await eventually('a refusal', ask, ({ status }) => status !== 200, LIMIT_MS);
  return answer.json();
}

async function expectOrdinaryTraffic(): Promise<void> {
  const { coordinatorUrl, gatewayUrl } = cluster;
  const each = async (): Promise<unknown[]> => [
    (await step({ kind: 'renew', name: 'x', owner: 'o', ttlMs: 3_600_000 }))?.kind,
    (await post(`${coordinatorUrl}/cluster/beats`, { service: 'billing', nodeId: 'billing-1' })).status,
    (await fetch(`${gatewayUrl}/cluster/status`)).status,
    (await fetch(`${gatewayUrl}/v1/catalog/services`)).status,
  ];
  const answers = await Promise.all(Array.from({ length: 50 }, each));
  expect(answers).toEqual(answers.map(() => ['renewed', 200, 200, 200]));
}

test(
  'a coordinator holds 10,000 waits for a lease',
  async () => {
    const url = `${cluster.coordinatorUrl}/cluster/leases/wait`;
    const wait = { service: 'billing', nodeId: 'waiter', tokens: [token], waitMs: 30_000 };
    await fill(
      10_000,
      () => park(url, wait),
      () => metric(cluster.coordinatorUrl, 'coordinator_lease_waits'),
    );
    await expectOrdinaryTraffic();
    expect(await refusalOf(() => post(url, { ...wait, waitMs: 1 }))).toMatchObject({ code: 'LEASE_WAITS_EXHAUSTED' });
  },
  LIMIT_MS,
);

test(
  'a gateway holds 10,000 blocking queries',
  async () => {
    const url = `${cluster.gatewayUrl}/v1/health/service/nobody?index=999999999`;
    await fill(
      10_000,
      () => park(`${url}&wait=10m`),
      () => metric(cluster.gatewayUrl, 'gateway_discovery_waiters'),
    );
    await expectOrdinaryTraffic();
    expect(await refusalOf(() => fetch(`${url}&wait=10ms`))).toMatchObject({ code: 'STREAMS_EXHAUSTED' });
  },
  LIMIT_MS,
);

test.each(['coordinatorUrl', 'gatewayUrl'] as const)(
  '1,000 streams stay open at the %s',
  async (at) => {
    const url = `${cluster[at]}/cluster/watch`;
    // The cluster has one already: the gateway's at the coordinator, and that of the test cluster at the gateway.
    for (let open = 1; open < 1000; open += 37)
      expect(new Set(await Promise.all(Array.from({ length: 37 }, () => park(url))))).toEqual(new Set([200]));
    await expectOrdinaryTraffic();
    expect(await refusalOf(() => fetch(url))).toMatchObject({ code: 'STREAMS_EXHAUSTED' });
  },
  LIMIT_MS,
);

test(
  'a gateway passes 1,800 event streams of one service, and its other requests',
  async () => {
    const server = createServer(({ url }, response) => {
      if (url === '/events') response.setHeader('content-type', 'text/event-stream').flushHeaders();
      else response.end('quick');
    }).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const httpUrl = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const member = new Member({ service: 'shop', httpUrl, coordinators: [cluster.coordinatorUrl], logger: false });
    const folder = scratchFolder('waiting');
    const routesFile = join(folder, 'routes.yaml');
    try {
      await member.start();
      writeFileSync(routesFile, 'routes: [{ prefix: /shop, service: shop, allow: anyone }]');
      const gateway = await cluster.startGateway({
        nodeId: 'gateway-2',
        env: { MUSTER_GATEWAY_ROUTES_FILE: routesFile, MUSTER_GATEWAY_STREAMS_MAX: '2000' },
      });
      const url = `${gateway.url}/shop`;
      const quick = async (): Promise<string> => (await fetch(`${url}/`)).text();
      await eventually('the service is routed', quick, (text) => text === 'quick', 30_000);
      await fill(
        1750,
        () => park(`${url}/events`),
        () => metric(gateway.url, 'gateway_streams_open'),
      );
      expect(new Set(await Promise.all(Array.from({ length: 50 }, () => park(`${url}/events`))))).toEqual(
        new Set([200]),
      );
      expect(new Set(await Promise.all(Array.from({ length: 200 }, quick)))).toEqual(new Set(['quick']));
      expect(await refusalOf(() => fetch(`${url}/events`))).toMatchObject({ code: 'GATEWAY_OVERLOADED' });
    } finally {
      member.stop();
      rmSync(folder, { recursive: true });
      server.close().closeAllConnections();
    }
  },
  LIMIT_MS,
);

test(
  'a coordinator holds 10,000 direct lanes',
  async () => {
    const lanes: Socket[] = [];
    let count = 0;
    /** Resolves with null, or with the text of the refusal. */
    const open = (): Promise<string | null> =>
      new Promise((resolve, reject) => {
        const hello = { v: 1, kind: 'hello', nodeId: `lane-${++count}`, incarnation: 1 };
        request(cluster.coordinatorUrl + LANE_PATH, {
          agent,
          headers: { connection: 'upgrade', upgrade: LANE_PROTOCOL },
        })
          .on('upgrade', (_, socket) => {
            lanes.push(socket.on('error', () => undefined).resume());
            socket.write(`${JSON.stringify(hello)}\n`);
            resolve(null);
          })
          .on('response', (response) => resolve(textOf(response)))
          .on('error', reject)
          .end();
      });
    try {
      // Gateways have a lane each, so the last few are refused.
      let refusals: (string | null)[] = [];
      while (refusals.length === 0 && count <= 10_000)
        refusals = (await Promise.all(Array.from({ length: BATCH }, open))).filter((text) => text !== null);
      const held = (): Promise<number> => metric(cluster.coordinatorUrl, 'coordinator_lanes_open');
      await eventually('all have said hello', held, (seen) => seen === 10_000, 60_000);
      await expectOrdinaryTraffic();
      expect(refusals[0]).toContain('coordinator.lanesMax');
    } finally {
      for (const lane of lanes) lane.destroy();
    }
  },
  LIMIT_MS,
);
