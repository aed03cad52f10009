/** Times the gateway with large bodies beside a plain pipe in Node, and with more clients than it admits. */
import { once } from 'node:events';
import { rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { programOf, scratchFolder, Service, until } from '@muster/test-cluster';
import { Pool } from 'undici';
import { closedLoop } from '../gateway/closed-loop.js';
import { PLAIN_PIPE } from '../gateway/peers.js';
import { LocalCluster } from '../local-cluster.js';
import { get, measure } from './meter.js';
import type { Timing } from './ranking.js';

const BODY_BYTES = { usual: 100_000, large: 1_000_000 } as const;
const BODY = Buffer.alloc(BODY_BYTES.large, 'muster');
const [BODY_REQUESTS, BODY_CONNECTIONS] = [400, 4];
/** One service may have 900 requests in flight. */
const CLIENTS = { admitted: 800, twice: 1800 };
const MEMBERS_MAX = 4;

/** Answers with as many bytes as the end of the path says. */
async function startBackend(): Promise<Server> {
  const server = createServer((request, response) => {
    const bytes = Number(/\d+$/.exec(request.url ?? '')?.[0] ?? 2);
    request.resume().on('end', () => response.end(BODY.subarray(0, bytes)));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return server;
}

async function sendBodies(url: string, bytes: number, isUpload: boolean): Promise<void> {
  const { origin, pathname } = new URL(url);
  const pool = new Pool(origin, { connections: BODY_CONNECTIONS });
  const request = isUpload
    ? ({ method: 'PUT', path: `${pathname}/2`, body: BODY.subarray(0, bytes) } as const)
    : ({ method: 'GET', path: `${pathname}/${bytes}` } as const);
  const send = async (): Promise<void> => {
    const { statusCode, body } = await pool.request(request);
    await body.arrayBuffer();
    if (statusCode !== 200) throw new Error(`${url} answered ${statusCode}`);
  };
  await Promise.all(Array.from({ length: BODY_REQUESTS }, send));
  await pool.close();
}

async function timeBodies(url: string, pid: number, backendPort: number): Promise<Timing[]> {
  const pipe = await PLAIN_PIPE.start([`127.0.0.1:${backendPort}`]);
  const timings: Timing[] = [];
  try {
    for (const isUpload of [false, true])
      for (const size of ['usual', 'large'] as const) {
        const time = (to: string, of: number) =>
          measure([of], () => sendBodies(to, BODY_BYTES[size], isUpload), { count: BODY_REQUESTS });
        const peer = { name: PLAIN_PIPE.name, cpuMs: (await time(`${pipe.url}/one`, pipe.pid)).cpuMs };
        timings.push({
          feature: `gateway: ${isUpload ? 'an upload' : 'an answer'} of 100 kB, 1 MB`,
          size,
          peer,
          ...(await time(url, pid)),
        });
      }
  } finally {
    await pipe.stop();
  }
  return timings;
}

/** The cost is that of a thousand good answers. */
async function timeOverload(feature: string, url: string, pid: number): Promise<Timing> {
  async function load(clients: number): Promise<Timing & { perSecond: number }> {
    let [answered, seconds, statusMs] = [0, 0, 0];
    const askForStatus = async (): Promise<void> => {
      await sleep(2500);
      const fromMs = performance.now();
      await get(new URL('/cluster/status', url).href);
      statusMs = performance.now() - fromMs;
    };
    const cost = await measure(
      [pid],
      async () => {
        [{ answered, seconds }] = await Promise.all([closedLoop(url, clients, Infinity), askForStatus()]);
      },
      { runs: 1 },
    );
    const per = { cpuMs: (1000 * cost.cpuMs) / answered, wallMs: statusMs, perSecond: answered / seconds };
    return { feature, size: 'large', ...cost, ...per };
  }
  await load(CLIENTS.admitted);
  const [peak, overloaded] = [await load(CLIENTS.admitted), await load(CLIENTS.twice)];
  const remark = `${Math.round((100 * overloaded.perSecond) / peak.perSecond)}% of its good answers; wall: status`;
  return { ...overloaded, remark, peer: { name: 'its peak', cpuMs: peak.cpuMs } };
}

export async function timeGateway(): Promise<Timing[]> {
  const folder = scratchFolder('wide');
  const routesFile = join(folder, 'routes.yaml');
  writeFileSync(
    routesFile,
    JSON.stringify({ routes: ['one', 'four'].map((service) => ({ prefix: `/${service}`, service, allow: 'anyone' })) }),
  );
  const cluster = LocalCluster.start({
    portOffset: 18_000,
    program: programOf('cli'),
    arguments: ['--coordinators', '1', '--producers', '1', '--rate', '0'],
    env: { MUSTER_GATEWAY_ROUTES_FILE: routesFile },
  });
  const backends = await Promise.all(Array.from({ length: 1 + MEMBERS_MAX }, startBackend));
  const ports = backends.map((backend) => (backend.address() as AddressInfo).port);
  const members = ports.map((port, at) =>
    Service.start('member', [programOf('cli'), 'run', '--service', at === 0 ? 'one' : 'four', '--port', String(port)], {
      MUSTER_CLUSTER_COORDINATORS: cluster.coordinatorUrl,
    }),
  );
  try {
    await cluster.allHealthy(4 + members.length);
    const [one, four] = [`${cluster.gatewayUrl}/one`, `${cluster.gatewayUrl}/four`];
    await until('the routes', 30_000, async () => ((await get(one)) ?? (await get(four))) === undefined || undefined);
    const { pid } = (await cluster.processes()).find(({ role }) => role === 'gateway')!;
    return [
      ...(await timeBodies(one, pid, ports[0]!)),
      await timeOverload('gateway: twice its clients, one member', one, pid),
      await timeOverload('gateway: twice its clients, four members', four, pid),
    ];
  } finally {
    await Promise.all([cluster, ...members].map((running) => running.stop()));
    for (const backend of backends) backend.close().closeAllConnections();
    rmSync(folder, { recursive: true, force: true });
  }
}
