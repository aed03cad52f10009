/**
 * What readers of the live view cost a gateway, while a tenth of the members have a CPU peak each second. Measures
 * `brief` readers, then a hundredth as many `full` readers, which is load enough.
 */
import { readFileSync } from 'node:fs';
import { get, type IncomingMessage } from 'node:http';
import type { Beat, WatchDetail } from '@muster/contracts';
import { TestCluster, until } from '@muster/test-cluster';
import { machineConditions } from '../conditions.js';
import { memoryOf, processTree } from '../processes.js';
import { printLine } from '../progress.js';
import type { BenchReport, BenchResult } from '../report.js';

export interface WatchersOptions {
  readonly members: number;
  readonly readers: number;
  readonly seconds: number;
}

/** Beats in one request. Count. */
const BATCH = 500;
/** One in this many members reports a CPU peak per beat. */
const CHANGING_ONE_OF = 10;
/** Ticks in a second of processor time, as Linux counts them. */
const TICKS = 100;

export async function watchers({ members, readers, seconds }: WatchersOptions): Promise<BenchReport> {
  const conditions = {
    ...machineConditions(),
    members,
    readers,
    seconds,
    'members with a peak of CPU': '10 % a second',
  };
  const results: BenchResult[] = [];
  const cluster = await TestCluster.start({ isApart: false, env: {} });
  let beating: NodeJS.Timeout | null = null;
  try {
    const beats = new Beats(cluster.coordinatorUrl, members);
    beating = setInterval(() => void beats.send(), 1000);
    await until('all members are known', 60_000, async () => {
      const status = (await (await fetch(`${cluster.gatewayUrl}/cluster/status`)).json()) as { totalNodes: number };
      return status.totalNodes > members ? true : undefined;
    });
    // It would be one more reader.
    cluster.verdicts.stop();
    const { pid } = cluster.services.gateway;
    const idle = await watched(pid, seconds);
    results.push({ case: 'without readers', metric: 'of one core', unit: '%', n: seconds, value: idle.core });
    for (const detail of ['brief', 'full'] as const) {
      const open = new Readers(`${cluster.gatewayUrl}/cluster/watch?detail=${detail}`, detail);
      // Measure the steady state, without the initial snapshots.
      const wanted = detail === 'brief' ? readers : Math.ceil(readers / 100);
      await open.add(wanted);
      await until('all readers have their snapshot', 60_000, async () => (open.loading.size === 0 ? true : undefined));
      open.bytes = 0;
      open.scores = 0;
      const { core, mebibytes } = await watched(pid, seconds);
      const title = `${wanted} readers, ${detail}`;
      const perReader = open.bytes / open.count / seconds;
      printLine(`watchers: ${detail}, ${core.toFixed(0)} % of a core`);
      results.push(
        { case: title, metric: 'of one core', unit: '%', n: seconds, value: core },
        { case: title, metric: 'to each reader', unit: 'B/s', n: open.count, value: perReader },
        { case: title, metric: 'readers that stayed', unit: 'count', n: wanted, value: open.count },
        { case: title, metric: 'memory', unit: 'MiB', n: 1, value: mebibytes },
      );
      if (detail === 'brief')
        results.push({
          case: title,
          metric: 'changed scores in it',
          unit: '1/s',
          n: seconds,
          value: open.scores / seconds,
        });
      open.close();
    }
  } finally {
    if (beating !== null) clearInterval(beating);
    await cluster.stop();
  }
  return { bench: 'watchers', conditions, results };
}

export async function watched(pid: number, seconds: number): Promise<{ core: number; mebibytes: number }> {
  const before = ticksOf(pid);
  const startedMs = performance.now();
  await new Promise((resolve) => setTimeout(resolve, seconds * 1000));
  const took = (performance.now() - startedMs) / 1000;
  const mebibytes = processTree(pid).reduce((sum, one) => sum + memoryOf(one).rssBytes, 0) / 2 ** 20;
  return { core: ((ticksOf(pid) - before) / TICKS / took) * 100, mebibytes };
}

/** Processor time of all threads, in user and system. */
function ticksOf(pid: number): number {
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return Number(fields[11]) + Number(fields[12]);
}

class Readers {
  private readonly answers = new Set<IncomingMessage>();
  /** Readers that have had no pulse yet: their snapshot is still under way. */
  readonly loading = new Set<IncomingMessage>();
  bytes = 0;
  /** Changed scores that the first reader was sent. */
  scores = 0;

  constructor(
    private readonly url: string,
    readonly detail: WatchDetail,
  ) {}

  get count(): number {
    return this.answers.size;
  }

  /** Connects readers in small batches, as real users arrive. */
  async add(count: number): Promise<void> {
    for (let at = 0; at < count; at += 20)
      await Promise.all(Array.from({ length: Math.min(20, count - at) }, () => this.addOne()));
  }

  close(): void {
    for (const answer of this.answers) answer.destroy();
  }

  private addOne(): Promise<void> {
    return new Promise((resolve, reject) => {
      get(this.url, { agent: false }, (answer) => {
        if (answer.statusCode !== 200) return reject(new Error(`a reader was answered ${answer.statusCode}`));
        if (this.count === 0)
          answer.on('data', (chunk: Buffer) => (this.scores += chunk.toString().split('["member-').length - 1));
        this.answers.add(answer);
        this.loading.add(answer);
        answer.on('data', (chunk: Buffer) => {
          if (this.loading.has(answer) && chunk.includes('event: pulse')) this.loading.delete(answer);
        });
        answer.on('error', () => {}).on('close', () => this.answers.delete(answer));
        answer.on('data', (chunk: Buffer) => (this.bytes += chunk.length)).once('data', () => resolve());
        return undefined;
      }).on('error', reject);
    });
  }
}

/** Members that only beat, by HTTP. */
export class Beats {
  private seq = 0;
  private readonly startedUnixMs = Date.now();

  constructor(
    private readonly coordinatorUrl: string,
    private readonly members: number,
  ) {}

  async send(): Promise<void> {
    this.seq += 1;
    const all = Array.from({ length: this.members }, (_, at) => this.beat(at));
    for (let at = 0; at < all.length; at += BATCH)
      await fetch(`${this.coordinatorUrl}/cluster/beats`, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify(all.slice(at, at + BATCH)),
      })
        .then((answer) => answer.body?.cancel())
        .catch(() => undefined);
  }

  private beat(at: number): Beat {
    const isChanging = (at + this.seq) % CHANGING_ONE_OF === 0;
    return {
      v: 1,
      nodeId: `member-${at}`,
      incarnation: this.startedUnixMs,
      seq: this.seq,
      sentMonoMs: performance.now(),
      sentUnixMs: Date.now(),
      intervalMs: 1000,
      state: 'running',
      service: `service-${at % 8}`,
      zone: `zone-${at % 3}`,
      tags: {},
      resources: { cores: 2, memoryBytes: 1e9 },
      httpUrl: null,
      probeUrl: null,
      mainLagMs: 0,
      vitals: {
        cpuProcess: isChanging ? 0.6 : 0.1,
        cpuHost: 0.2,
        memory: 0.3,
        eventLoopDelayMs: 5,
        errorRate: 0,
        checks: [{ name: 'bus', ok: true }],
      },
    };
  }
}
