/**
 * Requests per CPU second of a gateway, compared with HAProxy, nginx and minimal Node proxies on the same backends.
 *
 * The proxies take turns for several rounds, so that other load affects them equally. Every other round runs
 * backwards, so that none always follows the same.
 */
import { TestCluster } from '@muster/test-cluster';
import { machineConditions } from '../conditions.js';
import { built } from '../intake.js';
import { memoryOf, processTree, threadsOf } from '../processes.js';
import { printLine } from '../progress.js';
import { type BenchReport, type BenchResult, spread } from '../report.js';
import { hostOf } from './backends.js';
import { closedLoop } from './closed-loop.js';
import { NODE_PEERS, PEERS, type RunningPeer } from './peers.js';

export interface CostOptions {
  readonly rounds: number;
  /** Per turn. */
  readonly requests: number;
  readonly connections: number;
  /** Above 1, an additional gateway runs with so many threads. */
  readonly threads: number;
  /** Node arguments of each additional gateway. */
  readonly nodeArgs: readonly (readonly string[])[];
  /** The commit of a past release whose gateway runs beside. */
  readonly release?: string;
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
/** Not counted: V8 is still compiling. */
const WARM_UP_ROUNDS = 4;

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
    const gateway = async (name: string, nodeArgs: readonly string[], threads = 1, build?: string): Promise<void> => {
      const nodeId = `gateway-${runners.length + 2}`;
      const env = { MUSTER_LOG_LEVEL: 'info', MUSTER_GATEWAY_THREADS: String(threads) };
      const { url, service } = await cluster.startGateway({ nodeId, nodeArgs, env, build });
      enter(name, `${url}/api/logs`, service.pid);
    };
    await gateway('our gateway', []);
    if (options.release !== undefined)
      await gateway(`the gateway of ${options.release}`, [], 1, built(options.release));
    if (options.threads > 1) await gateway(`our gateway, ${options.threads} threads`, [], options.threads);
    for (const nodeArgs of options.nodeArgs) await gateway(`our gateway, node ${nodeArgs.join(' ')}`, nodeArgs);
    for (const peer of [...NODE_PEERS, ...PEERS]) {
      const version = peer.version();
      if (version === null) continue;
      const running = await peer.start(hosts);
      peers.push(running);
      enter(`${peer.name} ${version}`.trim(), `${running.url}/logs`, running.pid);
    }
    for (let round = 1 - WARM_UP_ROUNDS; round <= options.rounds; round++) {
      for (const runner of round % 2 === 0 ? runners : runners.toReversed()) await turn(runner, options, round > 0);
      printLine(round > 0 ? `proxy: round ${round} of ${options.rounds}` : 'proxy: warming up');
    }
  } finally {
    await Promise.all(peers.map((peer) => peer.stop()));
    await cluster.stop();
  }
  return {
    bench: 'proxy',
    conditions: {
      ...conditions,
      load: `GETs over ${options.connections} connections, each as soon as the last was answered; ${options.rounds} turns of ${options.requests} each`,
      counted: 'CPU time of the whole process, user and system; metrics and logs on',
    },
    results: rowsOf(runners),
  };
}

async function turn(runner: Runner, { connections, requests }: CostOptions, isCounted: boolean): Promise<void> {
  const pids = processTree(runner.pid);
  // By threads, whose times are exact; those of a process count in hundredths of a second.
  const used = (): number => pids.flatMap(threadsOf).reduce((sum, thread) => sum + thread.cpuSeconds, 0);
  const before = used();
  const done = await closedLoop(runner.url, connections, requests);
  const cpuSeconds = used() - before;
  if (done.failed > 0) throw new Error(`${runner.name}: ${done.failed} requests failed`);
  runner.rssBytes = pids.reduce((sum, pid) => sum + memoryOf(pid).rssBytes, 0);
  if (!isCounted) return;
  runner.perCpuSecond.push(done.answered / cpuSeconds);
  runner.perSecond.push(done.answered / done.seconds);
}

/** The first runner is our gateway. Ratios compare the turns of one round. */
function rowsOf(runners: readonly Runner[]): BenchResult[] {
  const ours = runners[0]?.perCpuSecond ?? [];
  const rows = (metric: string, unit: string, samplesOf: (runner: Runner) => number[]): BenchResult[] =>
    runners.map((runner) => {
      const { n, p50, max } = spread(samplesOf(runner));
      return { case: runner.name, metric, unit, n, p50, max };
    });
  return [
    ...rows('requests per CPU second', 'count', ({ perCpuSecond }) => perCpuSecond),
    ...rows('ours to this, per CPU second', 'ratio', ({ perCpuSecond }) =>
      perCpuSecond.map((theirs, round) => (ours[round] ?? 0) / theirs),
    ).slice(1),
    ...rows('requests per second', 'count', ({ perSecond }) => perSecond),
    ...rows('memory after it', 'MiB', ({ rssBytes }) => [rssBytes / 2 ** 20]),
  ];
}
