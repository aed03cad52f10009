/**
 * Requests per CPU second of a gateway, compared with HAProxy, nginx and a minimal Node proxy on the same backends.
 *
 * The proxies take turns for several rounds, so that other load affects them equally.
 */
import { TestCluster } from '@muster/test-cluster';
import { machineConditions } from '../conditions.js';
import { cpuSecondsOf, memoryOf, processTree } from '../processes.js';
import { tell } from '../progress.js';
import { type BenchReport, type BenchResult, spread } from '../report.js';
import { hostOf } from './backends.js';
import { closedLoop } from './closed-loop.js';
import { PEERS, PLAIN, type RunningPeer } from './peers.js';

export interface CostOptions {
  readonly rounds: number;
  /** Per turn. */
  readonly requests: number;
  readonly connections: number;
  /** Node arguments of each additional gateway. */
  readonly nodeArgs: readonly (readonly string[])[];
}

interface Runner {
  readonly name: string;
  readonly url: string;
  readonly pid: number;
  readonly perCpuSecond: number[];
  readonly perSecond: number[];
  rssBytes: number;
}
const BACKENDS = 2;

export async function cost(options: CostOptions): Promise<BenchReport> {
  const conditions = machineConditions();
  const cluster = await TestCluster.start({ isApart: false, env: {} });
  const peers: RunningPeer[] = [];
  const runners: Runner[] = [];
  const enter = (name: string, url: string, pid: number): void =>
    void runners.push({ name, url, pid, perCpuSecond: [], perSecond: [], rssBytes: 0 });
  try {
    const nodeIds = Array.from({ length: BACKENDS }, (_, at) => `backend-${at + 1}`);
    await Promise.all(
      nodeIds.map((nodeId) => cluster.join({ nodeId, service: 'consumer', intervalMs: 1000, linkSlot: null })),
    );
    const hosts = await Promise.all(nodeIds.map((nodeId) => hostOf(cluster, nodeId)));
    const gateway = async (name: string, nodeId: string, nodeArgs: readonly string[]): Promise<void> => {
      const { url, service } = await cluster.startGateway({ nodeId, nodeArgs, env: { MUSTER_LOG_LEVEL: 'info' } });
      enter(name, `${url}/api/logs`, service.pid);
    };
    await Promise.all([
      gateway('our gateway', 'gateway-2', []),
      ...options.nodeArgs.map((nodeArgs, at) =>
        gateway(`our gateway, node ${nodeArgs.join(' ')}`, `gateway-${at + 3}`, nodeArgs),
      ),
    ]);
    for (const peer of [PLAIN, ...PEERS]) {
      const version = peer.version();
      if (version === null) continue;
      const running = await peer.start(hosts);
      peers.push(running);
      enter(`${peer.name} ${version}`, `${running.url}/logs`, running.pid);
    }
    // The first turn warms up and does not count.
    for (let round = 0; round <= options.rounds; round++) {
      for (const runner of runners) await turn(runner, options, round > 0);
      tell(`gateway-cost: round ${round} of ${options.rounds}`);
    }
  } finally {
    await Promise.all(peers.map((peer) => peer.stop()));
    await cluster.stop();
  }
  return {
    bench: 'gateway-cost',
    conditions: {
      ...conditions,
      load: `GETs over ${options.connections} connections, each as soon as the last was answered; ${options.rounds} turns of ${options.requests} each`,
      counted: 'CPU time of the whole process, user and system; metrics and logs on',
    },
    results: runners.flatMap(rowsOf),
  };
}

async function turn(runner: Runner, { connections, requests }: CostOptions, isCounted: boolean): Promise<void> {
  const pids = processTree(runner.pid);
  const before = cpuSecondsOf(pids);
  const done = await closedLoop(runner.url, connections, requests);
  const cpuSeconds = cpuSecondsOf(pids) - before;
  if (done.failed > 0) throw new Error(`${runner.name}: ${done.failed} requests failed`);
  runner.rssBytes = pids.reduce((sum, pid) => sum + memoryOf(pid).rssBytes, 0);
  if (!isCounted) return;
  runner.perCpuSecond.push(done.answered / cpuSeconds);
  runner.perSecond.push(done.answered / done.seconds);
}

const rowsOf = ({ name, perCpuSecond, perSecond, rssBytes }: Runner): BenchResult[] => [
  { case: name, metric: 'requests per CPU second', unit: 'count', ...spread(perCpuSecond) },
  { case: name, metric: 'requests per second', unit: 'count', ...spread(perSecond) },
  { case: name, metric: 'memory after it', unit: 'MiB', n: 1, value: rssBytes / 2 ** 20 },
];
