/** What callers notice when one instance lives and serves badly, through our gateway, HAProxy and nginx. */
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

/** A service whose first instance gets a fault. */
interface Fault {
  readonly name: string;
  readonly instanceCount: number;
  readonly perSecond: number;
  readonly seconds: number;
  /** The time that a healthy instance needs. Milliseconds. */
  readonly usualMs: number;
  /** The faulty instance answers this status at once, for this share of its requests. */
  readonly answers?: { readonly status: number; readonly share: number };
  readonly isSlow?: true;
  readonly failsCheck?: true;
}

const ONE_OF_FOUR = { instanceCount: 4, perSecond: 100, seconds: 30, usualMs: 5 };
const FEW_REQUESTS = { perSecond: 20, seconds: 15 };
const always = (status: number): Pick<Fault, 'answers'> => ({ answers: { status, share: 1 } });
const FAULTS: readonly Fault[] = [
  ...[500, 429, 401, 404].map((status) => ({ name: `answers ${status}`, ...ONE_OF_FOUR, ...always(status) })),
  { name: 'fails a third', ...ONE_OF_FOUR, answers: { status: 500, share: 1 / 3 } },
  { name: 'needs 400 ms', ...ONE_OF_FOUR, isSlow: true },
  { name: 'fails a critical check', ...ONE_OF_FOUR, ...always(500), failsCheck: true },
  { name: 'one of two answers 401', ...FEW_REQUESTS, instanceCount: 2, usualMs: 20, ...always(401) },
  {
    name: 'one of two answers 500, its peer needs 100 ms',
    ...FEW_REQUESTS,
    instanceCount: 2,
    usualMs: 100,
    ...always(500),
  },
];
const PORT_OFFSET = 7000;
const COORDINATORS = [8081, 8181, 8281].map((port) => `http://127.0.0.1:${port + PORT_OFFSET}`);
const WARM_SECONDS = 3;
const SLOW_MS = 400;

/** One proxy with instances of its own, of which the first gets the fault. */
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
  readonly fault: Fault;
  hasBegun: boolean;
}

const serviceOf = (fault: Fault, retries: boolean): string =>
  `gray-${FAULTS.indexOf(fault)}${retries ? '-retries' : ''}`;

export async function gray({
  seconds,
  only,
}: {
  /** Replaces the duration of each fault. */
  readonly seconds?: number | undefined;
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
    for (const fault of FAULTS.filter(({ name }) => name.includes(only)))
      results.push(...(await row(cluster, fault, seconds ?? fault.seconds)));
  } finally {
    await cluster.stop();
    rmSync(folder, { recursive: true, force: true });
  }
  const traffic = 'GETs at a steady rate to each proxy, all at the same time';
  return { bench: 'gray', conditions: { ...conditions, load: traffic }, results };
}

async function row(cluster: LocalCluster, fault: Fault, seconds: number): Promise<BenchResult[]> {
  const stage: Stage = { cluster, closing: [], hits: new Map(), fault, hasBegun: false };
  try {
    const sides: Side[] = [];
    for (const retries of [false, true]) sides.push(...(await sidesOf(stage, serviceOf(fault, retries), retries)));
    await until('all instances are HEALTHY', 60_000, async () => {
      const members = Object.values((await cluster.status()).membership);
      const well = members.filter(
        ({ service, status }) => service.startsWith(serviceOf(fault, false)) && status === 'HEALTHY',
      );
      return well.length === 2 * fault.instanceCount ? true : undefined;
    });
    await Promise.all(sides.map(({ url }) => load(url, fault.perSecond, WARM_SECONDS)));
    stage.hasBegun = true;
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
    load(url, fault.perSecond, seconds),
    nodeId === null ? null : until('it is marked', seconds * 1000, isNamed).catch(() => null),
  ]);
  const of = { case: `${fault.name}: ${name}`, n: answers.length, unit: 'count' };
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
  const startInstances = (): Promise<string[]> =>
    Promise.all(Array.from({ length: stage.fault.instanceCount }, (_, index) => instance(stage, index === 0)));
  const ours = await startInstances();
  for (const [at, host] of ours.entries()) {
    const agent = new Agent({
      service,
      nodeId: `${service}-${at}`,
      httpUrl: `http://${host}`,
      coordinators: COORDINATORS,
    });
    const options = { critical: true };
    agent.registerCheck(
      'database',
      () => ({ ok: at > 0 || !stage.hasBegun || stage.fault.failsCheck !== true }),
      options,
    );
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
    const hosts = await startInstances();
    const { url, stop } = await peer.start(hosts);
    stage.closing.push(stop);
    sides.push({ name: `${peer.name} ${peer.version()}, ${how}`, url, victim: hosts[0] ?? '', nodeId: null });
  }
  return sides;
}

/** Returns its host and port. `/health` fails only with the critical check. */
async function instance(stage: Stage, isVictim: boolean): Promise<string> {
  const { answers, isSlow, failsCheck, usualMs } = stage.fault;
  const server = createServer(({ url }, response) => {
    const isFaulty = isVictim && stage.hasBegun;
    if (url === '/health') return void response.writeHead(isFaulty && failsCheck ? 500 : 200).end();
    if (isFaulty) stage.hits.set(host, (stage.hits.get(host) ?? 0) + 1);
    if (isFaulty && answers !== undefined && Math.random() < answers.share) response.writeHead(answers.status).end();
    else setTimeout(() => response.end('ok'), isFaulty && isSlow ? SLOW_MS : usualMs);
  });
  stage.closing.push(() => server.close().closeAllConnections());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  return host;
}
