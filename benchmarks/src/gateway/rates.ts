/** Fixed rates through our gateway and through nginx, one after the other: what is refused, and how long the rest takes. */
import { rmSync, writeFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { Agent } from '@muster/agent';
import { scratchFolder, TestCluster, until } from '@muster/test-cluster';
import { freePort, TestProcess } from '@muster/testing';
import { machineConditions } from '../conditions.js';
import { cpuSecondsOf, memoryOf, processTree } from '../processes.js';
import { printLine } from '../progress.js';
import { type BenchReport, type BenchResult, spread } from '../report.js';
import { FixedRate, type Flow } from './fixed-rate.js';
import { plainNginx, versionOf } from './peers.js';

interface Case {
  readonly name: string;
  readonly measured: Flow;
  /** Runs at the same time, and is not counted. */
  readonly beside?: Flow;
  readonly seconds?: number;
}

interface Side {
  readonly name: string;
  readonly url: string;
  readonly pid: number;
}

const SECONDS = 8;
const SERVICES = ['shop', 'mail'];
const waiting = (ms: number, perSecond: number): Flow => ({ path: `/shop/wait?${ms}`, perSecond });
const overload = { path: '/shop/work?20', perSecond: 1000, fromSecond: 15 };
const CASES: readonly Case[] = [
  { name: '1 ms, 1,000 a second', measured: waiting(1, 1000) },
  { name: '1 ms, 5,000 a second', measured: waiting(1, 5000) },
  { name: '20 ms, 5,000 a second', measured: waiting(20, 5000) },
  { name: '200 ms, 500 a second', measured: waiting(200, 500) },
  { name: '400 ms, 5,000 a second', measured: waiting(400, 5000) },
  { name: '1 s, 2,000 a second', measured: waiting(1000, 2000) },
  { name: '5 s, 400 a second', measured: waiting(5000, 400) },
  { name: '200 ms, a burst of 2,000', measured: { ...waiting(200, 100), burst: 2000 } },
  { name: 'ten workers, a burst of 2,000', measured: { path: '/shop/work?20', perSecond: 100, burst: 2000 } },
  { name: '1 s, beside a hung service', measured: waiting(1000, 1000), beside: { path: '/mail/hang', perSecond: 750 } },
  { name: '20 ms, beside a hung route', measured: waiting(20, 1000), beside: { path: '/shop/hang', perSecond: 750 } },
  { name: 'overload, twice the capacity', measured: overload, seconds: 20 },
  { name: 'overload, callers wait 1 s', measured: { ...overload, deadlineMs: 1000 }, seconds: 20 },
];

export async function rates({ only }: { readonly only: string }): Promise<BenchReport> {
  const conditions = machineConditions();
  const version = versionOf('nginx');
  if (version === null) throw new Error('nginx is not installed: this benchmark compares the gateway with it');
  const closing: (() => unknown)[] = [];
  const results: BenchResult[] = [];
  try {
    const sides = await startSides(version, closing);
    for (const each of CASES.filter(({ name }) => new RegExp(only).test(name))) {
      for (const side of sides) results.push(...(await play(each, side)));
      printLine(`rates: ${each.name}, at a load of ${loadavg()[0]?.toFixed(1)}`);
    }
  } finally {
    for (const close of closing.toReversed()) await close();
  }
  const load = `GETs at a fixed rate for ${SECONDS} s, from the first request on; for an overload, the last 5 s of 20`;
  return { bench: 'rates', conditions: { ...conditions, load }, results };
}

/** Each side has members of its own, so that neither meets the backlog of the other. */
async function startSides(nginxVersion: string, closing: (() => unknown)[]): Promise<Side[]> {
  const startMember = async (): Promise<string> => {
    const port = await freePort();
    const member = new TestProcess(process.execPath, [join(import.meta.dirname, 'rates-member.js'), String(port)]);
    closing.push(() => member.stop());
    return `127.0.0.1:${port}`;
  };
  const folder = scratchFolder('rates');
  closing.push(() => rmSync(folder, { recursive: true, force: true }));
  const routesFile = join(folder, 'routes.yaml');
  const routes = SERVICES.map((service) => ({ prefix: `/${service}`, service, allow: 'anyone' }));
  writeFileSync(routesFile, JSON.stringify({ routes }));
  const cluster = await TestCluster.start({ isApart: false, env: {} });
  closing.push(() => cluster.stop());
  const gateway = await cluster.startGateway({ nodeId: 'gateway-2', env: { MUSTER_GATEWAY_ROUTES_FILE: routesFile } });
  const ofNginx = new Map<string, string>();
  for (const service of SERVICES) {
    const agent = new Agent({
      service,
      httpUrl: `http://${await startMember()}`,
      coordinators: [cluster.coordinatorUrl],
    });
    closing.push(() => agent.leave());
    await agent.start();
    ofNginx.set(`/${service}`, await startMember());
  }
  const nginx = await plainNginx(ofNginx);
  closing.push(nginx.stop);
  const sides = [
    { name: 'our gateway', url: gateway.url, pid: gateway.service.pid },
    { name: `nginx ${nginxVersion}`, url: nginx.url, pid: nginx.pid },
  ];
  for (const url of sides.flatMap((side) => SERVICES.map((service) => `${side.url}/${service}/wait`)))
    await until(url, 30_000, async () => (await fetch(url)).ok || undefined);
  return sides;
}

async function play({ name, measured, beside, seconds = SECONDS }: Case, side: Side): Promise<BenchResult[]> {
  const port = Number(new URL(side.url).port);
  const [counted, other] = [new FixedRate(port, measured), beside && new FixedRate(port, beside)];
  const pids = processTree(side.pid);
  const cpuBefore = cpuSecondsOf(pids);
  await Promise.all([counted.send(seconds), other?.send(seconds)]);
  const { rssBytes } = memoryOf(side.pid);
  await counted.answered();
  const cpuMs = 1000 * (cpuSecondsOf(pids) - cpuBefore);
  counted.close();
  other?.close();
  // A worker answers this only when the backlog is gone.
  await fetch(`${side.url}/shop/last/work`).then((answer) => answer.text());
  const { sent, tookMs } = counted.result;
  const of = { case: `${name}: ${side.name}`, n: sent };
  return [
    { ...of, metric: 'failed', unit: 'count', value: sent - tookMs.length },
    ...(tookMs.length > 0 ? [{ ...of, metric: 'time of a good answer', unit: 'ms', ...spread(tookMs) }] : []),
    { ...of, metric: 'CPU of a request', unit: 'ms', value: cpuMs / (counted.count + (other?.count ?? 0)) },
    ...(side.name === 'our gateway' ? [{ ...of, n: 1, metric: 'memory', unit: 'MiB', value: rssBytes / 2 ** 20 }] : []),
  ];
}
