/**
 * Compares one gateway with three behind HAProxy (`docker/haproxy`): throughput, cost per request, and what clients
 * notice when a gateway is killed and restarted.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Gateway, ROOT, Service, TestCluster, until } from '@muster/test-cluster';
import { freePort } from '@muster/testing';
import { machineConditions } from '../conditions.js';
import { cpuSecondsOf, processTree } from '../processes.js';
import { printLine } from '../progress.js';
import { type BenchReport, type BenchResult, spread } from '../report.js';
import { closedLoop } from './closed-loop.js';
import { load } from './load.js';
import { versionOf } from './peers.js';

export interface GroupOptions {
  readonly rounds: number;
  /** Per turn. */
  readonly requests: number;
  readonly connections: number;
  /** Requests a second while a gateway is killed. */
  readonly rate: number;
}

interface Side {
  readonly name: string;
  readonly url: string;
  readonly pids: readonly number[];
  readonly perSecond: number[];
  readonly cpuMs: number[];
}

/** How long requests go on while one is killed. */
const KILL_SECONDS = 30;
const CHANGE_MS_MAX = 60_000;
const PATH = '/api/logs';

export async function group(options: GroupOptions): Promise<BenchReport> {
  const conditions = machineConditions();
  const version = versionOf('haproxy');
  if (version === null) throw new Error('haproxy is not installed: three gateways need something in front of them');
  const results: BenchResult[] = [];
  const cluster = await TestCluster.start({ isApart: false, env: {} });
  let balancer: Balancer | null = null;
  try {
    const first: Gateway = { url: cluster.gatewayUrl, service: cluster.services.gateway };
    const [further] = await Promise.all([
      Promise.all(['gateway-2', 'gateway-3'].map((nodeId) => cluster.startGateway({ nodeId }))),
      ...['backend-1', 'backend-2'].map((nodeId) =>
        cluster.join({ nodeId, service: 'consumer', intervalMs: 1000, linkSlot: null }),
      ),
    ]);
    const gateways = [first, ...further];
    balancer = await Balancer.start(gateways.map(({ url }) => new URL(url).host));
    const pids = gateways.map(({ service }) => service.pid);
    const sides: Side[] = [
      { name: 'one gateway', url: first.url, pids: pids.slice(0, 1), perSecond: [], cpuMs: [] },
      {
        name: `three behind HAProxy ${version}`,
        url: balancer.url,
        pids: [...pids, ...processTree(balancer.service.pid)],
        perSecond: [],
        cpuMs: [],
      },
    ];
    for (let round = 0; round <= options.rounds; round++) {
      // The first turn warms up and does not count.
      for (const side of sides) await turn(side, options, round > 0);
      printLine(`gateway-group: round ${round} of ${options.rounds}`);
    }
    for (const { name, perSecond } of sides)
      printLine(`gateway-group: ${name}, ${Math.round(spread(perSecond).p50)} requests a second`);
    results.push(...sides.flatMap(rowsOf), ...(await killed(cluster, balancer, first, options.rate)));
  } finally {
    await balancer?.stop();
    await cluster.stop();
  }
  return {
    bench: 'gateway-group',
    conditions: {
      ...conditions,
      load: `GETs over ${options.connections} connections, each as soon as the last was answered; ${options.rounds} turns of ${options.requests} each`,
      'CPU of a request': 'of all gateways, and of HAProxy',
      kill: `kill -9 of one of three gateways at ${options.rate} requests a second, started again as soon as HAProxy has it out`,
      shared:
        'client, backends, HAProxy and all gateways run on this machine: more gateways than free cores add nothing',
    },
    results,
  };
}

async function turn(side: Side, { connections, requests }: GroupOptions, isCounted: boolean): Promise<void> {
  const before = cpuSecondsOf(side.pids);
  const done = await closedLoop(`${side.url}${PATH}`, connections, requests);
  if (done.failed > 0) throw new Error(`${side.name}: ${done.failed} requests failed`);
  if (!isCounted) return;
  side.perSecond.push(done.answered / done.seconds);
  side.cpuMs.push(((cpuSecondsOf(side.pids) - before) * 1000) / done.answered);
}

const rowsOf = ({ name, perSecond, cpuMs }: Side): BenchResult[] => [
  { case: name, metric: 'requests per second', unit: 'count', ...spread(perSecond) },
  { case: name, metric: 'CPU of a request', unit: 'ms', ...spread(cpuMs) },
];

/** How long HAProxy sends to a dead gateway, and how soon to one that is started again. */
async function killed(cluster: TestCluster, balancer: Balancer, victim: Gateway, rate: number): Promise<BenchResult[]> {
  const case_ = 'one of three killed';
  const answers = load(`${balancer.url}${PATH}`, rate, KILL_SECONDS);
  const killedMs = performance.now();
  await victim.service.stop('SIGKILL');
  await balancer.says('DOWN');
  const outMs = performance.now() - killedMs;
  const startedMs = performance.now();
  const port = Number(new URL(victim.url).port);
  const again = cluster.startGateway({ nodeId: 'gateway-1' }, port).then(() => performance.now() - startedMs);
  await balancer.says('UP');
  const backMs = performance.now() - startedMs;
  const readyMs = await again;
  const all = await answers;
  const failed = all.filter(({ fault }) => fault !== '');
  printLine(`gateway-group: ${failed.length} of ${all.length} requests failed`);
  return [
    { case: case_, metric: 'failed requests', unit: 'count', n: all.length, value: failed.length },
    { case: case_, metric: 'time of an answer', unit: 'ms', ...spread(all.map(({ waitedMs }) => waitedMs)) },
    { case: case_, metric: 'out of HAProxy after', unit: 's', n: 1, value: outMs / 1000 },
    { case: case_, metric: 'back in HAProxy after its start', unit: 's', n: 1, value: backMs / 1000 },
    { case: case_, metric: 'of that, until it was ready', unit: 's', n: 1, value: readyMs / 1000 },
  ];
}

class Balancer {
  private constructor(
    readonly url: string,
    readonly service: Service,
    private readonly folder: string,
  ) {}

  /** Uses the shipped configuration, with a `server` line for each extra gateway. */
  static async start(hosts: readonly string[]): Promise<Balancer> {
    const folder = mkdtempSync(join(tmpdir(), 'muster-haproxy-'));
    const port = await freePort();
    const text = readFileSync(join(ROOT, 'docker', 'haproxy', 'haproxy.cfg'), 'utf8');
    const further = hosts.slice(2).map((host, at) => `  server gateway-${at + 3} ${host}\n`);
    const config = text.replace(/^ *server gateway-2 .*\n/m, (line) => line + further.join(''));
    writeFileSync(join(folder, 'haproxy.cfg'), config);
    const service = Service.run('haproxy', 'haproxy', ['-db', '-f', join(folder, 'haproxy.cfg')], {
      GATEWAY_LISTEN: `127.0.0.1:${port}`,
      GATEWAY_1: hosts[0] ?? '',
      GATEWAY_2: hosts[1] ?? '',
    });
    const balancer = new Balancer(`http://127.0.0.1:${port}`, service, folder);
    await until('HAProxy', 10_000, async () => ((await fetch(`${balancer.url}${PATH}`)).ok ? true : undefined));
    return balancer;
  }

  /** Waits until HAProxy logs this state for the first gateway. */
  async says(state: 'DOWN' | 'UP'): Promise<void> {
    const logLine = new RegExp(`gateways/gateway-1 is ${state}`);
    await until(`HAProxy to take the gateway for ${state}`, CHANGE_MS_MAX, async () =>
      logLine.test(this.service.output) ? true : undefined,
    );
  }

  async stop(): Promise<void> {
    await this.service.stop();
    rmSync(this.folder, { recursive: true, force: true });
  }
}
