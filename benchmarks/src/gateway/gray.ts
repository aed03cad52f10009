/** What callers notice when one of four instances lives and serves badly, through our gateway, HAProxy and nginx. */
import { once } from 'node:events';
import { rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { Agent } from '@muster/agent';
import { scratchFolder, until } from '@muster/test-cluster';
import { machineConditions } from '../conditions.js';
import { LocalCluster } from '../local-cluster.js';
import type { BenchReport, BenchResult } from '../report.js';
import { load } from './load.js';
import { judgingPeers } from './peers.js';

const FAULTS = ['answers 500', 'fails a third', 'needs 400 ms', 'fails a critical check'] as const;
type Fault = (typeof FAULTS)[number];
const PORT_OFFSET = 7000;
const COORDINATORS = [8081, 8181, 8281].map((port) => `http://127.0.0.1:${port + PORT_OFFSET}`);
const PER_SECOND = 100;
const WARM_SECONDS = 3;
const SLOW_MS = 400;

/** One proxy with four instances of its own, of which the first gets the fault. */
interface Side {
  readonly name: string;
  readonly url: string;
  /** Host and port of the first instance. */
  readonly victim: string;
  /** Of the first instance, if it is a member. */
  readonly nodeId: string | null;
}
interface Stage {
  readonly cluster: LocalCluster;
  readonly closing: (() => unknown)[];
  /** Requests that met the fault, by instance. Unlike the callers' waits, a busy machine does not add to them. */
  readonly hits: Map<string, number>;
  fault: Fault | null;
}

const serviceOf = (fault: Fault, retries: boolean): string =>
  `gray-${FAULTS.indexOf(fault)}${retries ? '-retries' : ''}`;

export async function gray({
  seconds,
  only,
}: {
  readonly seconds: number;
  readonly only: string;
}): Promise<BenchReport> {
  const conditions = machineConditions();
  const folder = scratchFolder('gray');
  const routes = FAULTS.flatMap((fault) =>
    [false, true].map((retries) => {
      const service = serviceOf(fault, retries);
      return { prefix: `/${service}`, service, allow: 'anyone', retryOn: retries ? [500] : [] };
    }),
  );
  writeFileSync(join(folder, 'routes.yaml'), JSON.stringify({ routes }));
  const cluster = LocalCluster.start({
    portOffset: PORT_OFFSET,
    env: { MUSTER_GATEWAY_ROUTES_FILE: join(folder, 'routes.yaml') },
  });
  const results: BenchResult[] = [];
  try {
    await cluster.allHealthy(4);
    for (const fault of FAULTS.filter((name) => name.includes(only)))
      results.push(...(await row(cluster, fault, seconds)));
  } finally {
    await cluster.stop();
    rmSync(folder, { recursive: true, force: true });
  }
  const traffic = `${PER_SECOND} GETs a second for ${seconds} s to each proxy, all at the same time; instances need 5 ms`;
  return { bench: 'gray', conditions: { ...conditions, load: traffic }, results };
}

async function row(cluster: LocalCluster, fault: Fault, seconds: number): Promise<BenchResult[]> {
  const stage: Stage = { cluster, closing: [], hits: new Map(), fault: null };
  try {
    const sides: Side[] = [];
    for (const retries of [false, true]) sides.push(...(await sidesOf(stage, serviceOf(fault, retries), retries)));
    await until('all instances are HEALTHY', 60_000, async () => {
      const members = Object.values((await cluster.status()).membership);
      const well = members.filter(
        ({ service, status }) => service.startsWith(serviceOf(fault, false)) && status === 'HEALTHY',
      );
      return well.length === 8 ? true : undefined;
    });
    await Promise.all(sides.map(({ url }) => load(url, PER_SECOND, WARM_SECONDS)));
    stage.fault = fault;
    const rows = await Promise.all(sides.map((side) => measure(stage, side, fault, seconds)));
    return rows.flat();
  } finally {
    await Promise.all(stage.closing.map((close) => close()));
  }
}

async function measure(
  { cluster, hits }: Stage,
  { name, url, victim, nodeId }: Side,
  fault: Fault,
  seconds: number,
): Promise<BenchResult[]> {
  const startedMs = performance.now();
  const isNamed = async (): Promise<number | undefined> =>
    (await cluster.status()).membership[nodeId ?? '']?.failing ? performance.now() - startedMs : undefined;
  const [answers, namedMs] = await Promise.all([
    load(url, PER_SECOND, seconds),
    nodeId === null ? null : until('it is marked', seconds * 1000, isNamed).catch(() => null),
  ]);
  const of = { case: `${fault}: ${name}`, n: answers.length, unit: 'count' };
  const results: BenchResult[] = [
    { ...of, metric: 'reached the faulty instance', value: hits.get(victim) ?? 0 },
    { ...of, metric: 'failed', value: answers.filter((answer) => answer.fault !== '').length },
    {
      ...of,
      metric: `took ${SLOW_MS} ms or more`,
      value: answers.filter(({ waitedMs }) => waitedMs >= SLOW_MS).length,
    },
  ];
  if (namedMs !== null) results.push({ ...of, n: 1, metric: 'marked failing after', unit: 'ms', value: namedMs });
  else if (nodeId !== null) results.push({ ...of, n: 1, metric: 'times that the cluster named it', value: 0 });
  return results;
}

async function sidesOf(stage: Stage, service: string, retries: boolean): Promise<Side[]> {
  const how = retries ? 'with retries' : 'without retries';
  const four = (): Promise<string[]> => Promise.all([0, 1, 2, 3].map((at) => instance(stage, at === 0)));
  const ours = await four();
  for (const [at, host] of ours.entries()) {
    const agent = new Agent({
      service,
      nodeId: `${service}-${at}`,
      httpUrl: `http://${host}`,
      coordinators: COORDINATORS,
    });
    const options = { critical: true };
    agent.registerCheck('database', () => ({ ok: at > 0 || stage.fault !== 'fails a critical check' }), options);
    stage.closing.push(() => agent.leave());
    await agent.start();
  }
  const sides: Side[] = [
    {
      name: `our gateway, ${how}`,
      url: `${stage.cluster.gatewayUrl}/${service}`,
      victim: ours[0] ?? '',
      nodeId: `${service}-0`,
    },
  ];
  for (const peer of judgingPeers(retries).filter((one) => one.version() !== null)) {
    const hosts = await four();
    const { url, stop } = await peer.start(hosts);
    stage.closing.push(stop);
    sides.push({ name: `${peer.name} ${peer.version()}, ${how}`, url, victim: hosts[0] ?? '', nodeId: null });
  }
  return sides;
}

/** Returns its host and port. `/health` fails only with the critical check, and then requests fail too. */
async function instance(stage: Stage, isVictim: boolean): Promise<string> {
  const server = createServer(({ url }, response) => {
    const fault = isVictim ? stage.fault : null;
    if (fault !== null && url !== '/health') stage.hits.set(host, (stage.hits.get(host) ?? 0) + 1);
    if (fault === 'fails a critical check') response.writeHead(500).end();
    else if (url === '/health') response.end();
    else if (fault === 'answers 500' || (fault === 'fails a third' && Math.random() < 1 / 3))
      response.writeHead(500).end();
    else setTimeout(() => response.end('ok'), fault === 'needs 400 ms' ? SLOW_MS : 5);
  });
  stage.closing.push(() => server.close().closeAllConnections());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  return host;
}
