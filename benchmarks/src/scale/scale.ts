/** What a cluster costs by the number of its members, and how each cost grows from one size to the next. */
import { get } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import { until } from '@muster/test-cluster';
import { machineConditions } from '../conditions.js';
import { cpuSecondsOf, memoryOf, processTree } from '../processes.js';
import { printLine, printProgress } from '../progress.js';
import { type BenchReport, type BenchResult, spread } from '../report.js';
import { nodeIdOf } from '../sample-beat.js';
import { playTrial, startKafka } from './kafka-trials.js';
import { CHECKED, gaugeOf, LargeCluster, SERVICES, WAIT_MS_MAX } from './large-cluster.js';
import { restart } from './restart.js';

export interface ScaleOptions {
  readonly members: readonly number[];
  readonly seconds: number;
  readonly kills: number;
  readonly reads: number;
  /** If there are any, nothing else is measured. */
  readonly restarts?: readonly string[];
  readonly compact: boolean;
  readonly calls: boolean;
  /** The number of Kafka's brokers. Default: the embedded bus. */
  readonly kafka?: number;
  /** They need Kafka. If there are any, nothing else is measured. */
  readonly trials?: readonly string[];
  /** The number of coordinators in the trials that kill members. */
  readonly coordinators: number;
  /** In those trials, the members report no routes, and beat in bunches. */
  readonly light: boolean;
  /** The commit of a past release that plays the trials too. */
  readonly release?: string;
}

type Row = Omit<BenchResult, 'case'>;

/** Longer than a gateway keeps a polled status ready, and out of step with its pulses and with saving its view. */
const UNREAD_MS = 23_200;
/** Time for the changes of a join or a restart to be published. */
const SETTLE_MS = 3000;

export async function scale(options: ScaleOptions): Promise<BenchReport> {
  if (options.members.some((count) => count <= SERVICES))
    throw new Error(`--members must be above ${SERVICES}: the coordinators and the gateway are members too`);
  const { kafka: brokerCount, trials = [] } = options;
  if (trials.length > 0 && brokerCount === undefined) throw new Error('--trials needs --kafka');
  if (trials.length === 0 && options.release !== undefined) throw new Error('--release needs --trials');
  if (trials.length === 0 && options.light) throw new Error('--light needs --trials');
  const bus =
    brokerCount === undefined
      ? 'in bunches over the embedded bus'
      : `${options.light ? 'in bunches' : 'one by one'} over ${brokerCount} of Kafka's brokers`;
  const calls = options.calls || (brokerCount !== undefined && !options.light);
  const conditions = {
    ...machineConditions(),
    seconds: options.seconds,
    ...(trials.length > 0 && { coordinators: options.coordinators }),
    heartbeats: `one a second, ${bus}, ${options.compact ? 'compact' : 'JSON'}${calls ? ', with 50 routes and five targets' : ''}`,
    lanes: `from each member to each coordinator, checked at ${CHECKED}`,
  };
  const sizes: { count: number; rows: Row[] }[] = [];
  await using cleanup = new AsyncDisposableStack();
  const kafka = brokerCount === undefined ? undefined : await startKafka(brokerCount, cleanup);
  for (const count of options.members) {
    const rows = trials.length === 0 ? await measure(count, { ...options, calls }, kafka?.url) : [];
    for (const trial of trials) rows.push(...printed(await playTrial(trial, kafka!, count, options)));
    sizes.push({ count, rows });
  }
  const figures = sizes.flatMap(({ count, rows }) => rows.map((row) => ({ case: `${count} members`, ...row })));
  if (trials.length > 0) return { bench: 'scale', conditions, results: figures };
  const ratios = sizes.slice(1).flatMap(({ count, rows }, before) =>
    rows.map((row, at) => ({
      case: `${count} / ${sizes[before]!.count}`,
      metric: row.metric,
      unit: 'ratio',
      n: 1,
      value: typical(row) / typical(sizes[before]!.rows[at]!),
    })),
  );
  return { bench: 'scale', conditions, results: [...figures, ...ratios.filter(({ value }) => Number.isFinite(value))] };
}

const typical = ({ value, p50 }: Row): number => value ?? p50 ?? Number.NaN;

async function measure(
  members: number,
  { seconds, kills, reads, restarts = [], compact, calls }: ScaleOptions,
  kafkaUrl: string | undefined,
): Promise<Row[]> {
  const cluster = await LargeCluster.start(members, { beats: { compact, calls }, kafkaUrl });
  try {
    const lanes = await cluster.complete(await cluster.group.leader(WAIT_MS_MAX));
    printLine(`scale: ${members} members are HEALTHY`);
    await sleep(SETTLE_MS);
    if (restarts.length > 0) {
      const rows = printed(await steadyCosts(cluster, seconds));
      for (const kind of restarts) rows.push(...printed(await restart(cluster, kind)));
      return rows;
    }
    const dropped = await gaugeOf(cluster.group.seats[0]!, 'coordinator_outbox_dropped_changes');
    return [
      ...printed([{ metric: 'events lost while all members joined', unit: 'count', n: 1, value: dropped }]),
      { metric: 'direct lanes at the leader', unit: 'count', n: 1, value: lanes },
      ...printed(await steadyCosts(cluster, seconds)),
      ...printed(await timedReads('status at the gateway', `${cluster.gatewayUrl}/cluster/status`, reads)),
      ...(kills === 0 ? [] : await failovers(cluster, kills)),
    ];
  } finally {
    await cluster.stop();
  }
}

function printed(rows: Row[]): Row[] {
  for (const row of rows) printLine(`scale: ${row.metric}: ${typical(row).toFixed(0)} ${row.unit}`);
  return rows;
}

/** Measures a process for a while: its share of a core in percent, and its resident memory with that of its children. */
async function watched(pid: number, seconds: number): Promise<{ core: number; mebibytes: number }> {
  const before = cpuSecondsOf([pid]);
  const startedMs = performance.now();
  await sleep(seconds * 1000);
  const tookSeconds = (performance.now() - startedMs) / 1000;
  const mebibytes = processTree(pid).reduce((sum, member) => sum + memoryOf(member).rssBytes, 0) / 2 ** 20;
  return { core: ((cpuSecondsOf([pid]) - before) / tookSeconds) * 100, mebibytes };
}

/** Coordinators differ by whether their lanes are checked, and by whether the gateway follows them. */
async function steadyCosts({ group, gateway }: LargeCluster, seconds: number): Promise<Row[]> {
  const [ofGateway, ...others] = await Promise.all([gateway, ...group.seats].map(({ pid }) => watched(pid, seconds)));
  const [least, , most] = others.toSorted((a, b) => a.core - b.core);
  return Object.entries({ 'busiest coordinator': most!, 'idlest coordinator': least!, gateway: ofGateway! }).flatMap(
    ([name, { core, mebibytes }]) => [
      { metric: `${name}, of one core`, unit: '%', n: seconds, value: core },
      { metric: `${name}, memory`, unit: 'MiB', n: 1, value: mebibytes },
    ],
  );
}

/** Each second one read that finds new readings and one right after it; bare `JSON.stringify` and gzip beside. */
async function timedReads(name: string, url: string, count: number): Promise<Row[]> {
  const [cold, first, second, bare]: [number[], number[], number[], number[]] = [[], [], [], []];
  for (let read = 0; read < count; read++) {
    if (read > 0) await sleep(UNREAD_MS);
    cold.push(await timed(() => download(url)));
  }
  const status: unknown = await (await fetch(url)).json();
  for (let read = 0; read < count; read++) {
    await sleep(1000);
    first.push(await timed(() => download(url)));
    second.push(await timed(() => download(url)));
    bare.push(await timed(() => gzipSync(JSON.stringify(status), { level: 2 })));
  }
  return [
    { metric: `${name}, when nobody has read it lately`, unit: 'ms', ...spread(cold) },
    { metric: `${name}, read after a pulse`, unit: 'ms', ...spread(first) },
    { metric: `${name}, next read`, unit: 'ms', ...spread(second) },
    { metric: 'JSON.stringify and gzip of the status alone', unit: 'ms', ...spread(bare) },
    { metric: `${name}, as JSON`, unit: 'kB', n: 1, value: JSON.stringify(status).length / 1000 },
    { metric: `${name}, on the wire`, unit: 'kB', n: 1, value: (await download(url)) / 1000 },
  ];
}

async function timed(work: () => unknown): Promise<number> {
  const startedMs = performance.now();
  await work();
  return performance.now() - startedMs;
}

/** Returns the size of the body as it was sent. */
function download(url: string): Promise<number> {
  return new Promise((resolve, reject) => {
    get(url, { headers: { 'accept-encoding': 'gzip, br' }, signal: AbortSignal.timeout(WAIT_MS_MAX) }, (answer) => {
      if (answer.statusCode !== 200) reject(new Error(`${url} answered ${answer.statusCode}`));
      let bytes = 0;
      answer.on('data', (chunk: Buffer) => (bytes += chunk.length));
      answer.on('end', () => resolve(bytes)).on('error', reject);
    }).on('error', reject);
  });
}

/** From kill -9 of the leader until another coordinator confirms a write. */
async function failovers(cluster: LargeCluster, kills: number): Promise<Row[]> {
  const { group } = cluster;
  const timesMs: number[] = [];
  const endsMs: number[] = [];
  let suspected = 0;
  for (let kill = 1; kill <= kills; kill++) {
    const leader = await group.leader(WAIT_MS_MAX);
    const others = group.seats.filter((seat) => seat !== leader);
    const url = `${others[0]!.url}/cluster/members/${nodeIdOf(0)}/${kill % 2 === 1 ? 'cordon' : 'uncordon'}`;
    const order = async (): Promise<true | undefined> => {
      const answer = await fetch(url, { method: 'POST', headers: { 'content-type': 'application/json' }, body: '{}' });
      if (!answer.ok && answer.status !== 503)
        printProgress(`scale: the order was answered ${answer.status}: ${await answer.text()}`);
      return answer.ok ? true : undefined;
    };
    const killedMs = performance.now();
    const ended = timed(() => leader.stop('SIGKILL'));
    await until('an order to be confirmed', WAIT_MS_MAX, order, 5);
    timesMs.push(performance.now() - killedMs);
    endsMs.push(await ended);
    printLine(
      `scale: leader gone after ${endsMs.at(-1)!.toFixed(0)} ms, next order after ${timesMs.at(-1)!.toFixed(0)} ms`,
    );
    await sleep(SETTLE_MS);
    suspected += Math.max(0, cluster.members - SERVICES - (await cluster.healthy()));
    if (kill === kills) break;
    await group.start(leader);
    await cluster.complete(leader);
    await sleep(SETTLE_MS);
  }
  return [
    { metric: 'leader killed, next order', unit: 'ms', ...spread(timesMs) },
    { metric: 'leader killed, until the kernel has closed its sockets', unit: 'ms', ...spread(endsMs) },
    { metric: 'members not HEALTHY 3 s later', unit: 'count', n: kills, value: suspected },
  ];
}
