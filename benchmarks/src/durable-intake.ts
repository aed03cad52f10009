/**
 * What syncing costs the intake of log records: the embedded bus, a producer and a consumer with its embedded database,
 * all on the disk of the temporary folder. Two builds run side by side, and take turns.
 */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { programOf, ROOT, scratchFolder, Service, until } from '@muster/test-cluster';
import { freePort } from '@muster/testing';
import { machineConditions } from './conditions.js';
import { built } from './intake.js';
import { type BenchReport, type BenchResult, spread } from './report.js';

export interface DurableIntakeOptions {
  readonly rounds: number;
  /** A commit; undefined runs today's code alone. */
  readonly release: string | undefined;
}

interface Load {
  readonly name: string;
  readonly senders: number;
  /** Of each sender, in one round. */
  readonly posts: number;
  readonly recordsPerPost: number;
  readonly pauseMs: number;
}

const LOADS: readonly Load[] = [
  { name: 'one slow sender', senders: 1, posts: 40, recordsPerPost: 1, pauseMs: 50 },
  { name: '32 senders of single records', senders: 32, posts: 50, recordsPerPost: 1, pauseMs: 0 },
  { name: '4 senders of 1,000 records', senders: 4, posts: 3, recordsPerPost: 1000, pauseMs: 0 },
];
const TIMEOUT_MS = 120_000;

interface Round {
  readonly answersMs: readonly number[];
  readonly acknowledgedPerSecond: number;
  readonly storedPerSecond: number;
}

class Pipeline {
  private readonly folder = scratchFolder('durable-intake');
  private readonly services: Service[] = [];
  private readonly urls = { producer: '', consumer: '' };
  private sent = 0;

  async start(build: string): Promise<void> {
    const [socket, file] = [join(this.folder, 'bus.sock'), join(this.folder, 'bus.sqlite')];
    this.services.push(Service.start('bus', [programOf('cli', build), 'bus', '--socket', socket, '--file', file], {}));
    for (const app of ['producer', 'consumer'] as const) {
      const port = String(await freePort());
      this.urls[app] = `http://127.0.0.1:${port}`;
      const service = Service.start(app, [programOf(app, build)], {
        MUSTER_BUS_URL: `embedded:${socket}`,
        MUSTER_HTTP_HOST: '127.0.0.1',
        MUSTER_HTTP_PORT: port,
        MUSTER_NODE_DATA_DIR: join(this.folder, app),
        MUSTER_CLUSTER_COORDINATORS: 'http://127.0.0.1:1',
        MUSTER_PRODUCER_RATE_PER_SECOND: '0',
      });
      this.services.unshift(service);
      await until(app, TIMEOUT_MS, async () => (await fetch(`${this.urls[app]}/health/ready`)).ok || undefined);
    }
  }

  async play({ senders, posts, recordsPerPost, pauseMs }: Load): Promise<Round> {
    const answersMs: number[] = [];
    const send = async (): Promise<void> => {
      for (let post = 0; post < posts; post++) {
        answersMs.push(await this.post(recordsPerPost));
        if (pauseMs > 0) await pause(pauseMs);
      }
    };
    const startMs = performance.now();
    const rate = (): number => (senders * posts * recordsPerPost * 1000) / (performance.now() - startMs);
    await Promise.all(Array.from({ length: senders }, send));
    const acknowledgedPerSecond = rate();
    await until('all records', TIMEOUT_MS, async () => {
      const { count } = (await (await fetch(`${this.urls.consumer}/logs/count`)).json()) as { count: number };
      return count === this.sent || undefined;
    });
    return { answersMs, acknowledgedPerSecond, storedPerSecond: rate() };
  }

  async stop(): Promise<void> {
    for (const service of this.services) await service.stop();
    rmSync(this.folder, { recursive: true, force: true });
  }

  /** Returns the time until the answer. Milliseconds. */
  private async post(count: number): Promise<number> {
    const records = Array.from({ length: count }, () => {
      const n = this.sent++;
      return { level: 'info', service: 'orders', source: `host-${n % 16}`, message: `request ${n} completed` };
    });
    const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(records) };
    const startMs = performance.now();
    const response = await fetch(`${this.urls.producer}/logs`, request);
    const text = await response.text();
    if (response.status !== 202) throw new Error(`the producer answered ${response.status}: ${text}`);
    return performance.now() - startMs;
  }
}

export async function durableIntake({ rounds, release }: DurableIntakeOptions): Promise<BenchReport> {
  const subjects = [undefined, ...(release === undefined ? [] : [release])].map((peer) => ({
    peer,
    build: peer === undefined ? ROOT : built(peer),
    pipeline: new Pipeline(),
  }));
  const conditions = machineConditions();
  const results: BenchResult[] = [];
  try {
    for (const { pipeline, build } of subjects) await pipeline.start(build);
    for (const load of LOADS) {
      const turns = subjects.map((subject) => ({ ...subject, played: [] as Round[] }));
      // The first round warms up.
      for (let round = 0; round <= rounds; round++)
        for (const { pipeline, played } of round % 2 === 0 ? turns : turns.toReversed())
          played.push(await pipeline.play(load));
      for (const { peer, played } of turns) results.push(...rowsOf(load, played.slice(1), peer));
    }
  } finally {
    for (const { pipeline } of subjects) await pipeline.stop();
  }
  return { bench: 'durable-intake', conditions, results };
}

function rowsOf(load: Load, played: readonly Round[], peer: string | undefined): BenchResult[] {
  const of = { case: load.name, ...(peer === undefined ? {} : { peer }) };
  const answers = { ...of, metric: 'answer', unit: 'ms', ...spread(played.flatMap(({ answersMs }) => answersMs)) };
  if (load.pauseMs > 0) return [answers];
  return [
    answers,
    { ...of, metric: 'acknowledged', unit: 'records/s', ...spread(played.map((it) => it.acknowledgedPerSecond)) },
    { ...of, metric: 'stored', unit: 'records/s', ...spread(played.map((it) => it.storedPerSecond)) },
  ];
}
