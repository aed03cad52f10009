/**
 * The producer's CPU cost per log record, read from files in common formats or posted. A past release can be measured
 * on the same lines in the same run.
 *
 * The embedded bus runs in the benchmark's process, so that only the producer's CPU time counts.
 */
import { spawnSync } from 'node:child_process';
import { renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { startEmbeddedBroker } from '@muster/messaging';
import { ROOT, scratchFolder, Service, until } from '@muster/test-cluster';
import { freePort } from '@muster/testing';
import { machineConditions } from './conditions.js';
import { printLine } from './progress.js';
import type { BenchReport, BenchResult } from './report.js';

export interface IntakeOptions {
  readonly records: number;
  /** A commit; undefined runs today's code alone. */
  readonly release: string | undefined;
}

const TIMEOUT_MS = 300_000;
/** Each poll costs the producer a request. */
const POLL_EVERY_MS = 200;
const POST_RECORDS = 1000;
/** Unmeasured records that get the code compiled. */
const WARM_UP_RECORDS = 20_000;
const AT_UNIX_MS = 1_795_218_041_000;

const isoOf = (n: number): string => new Date(AT_UNIX_MS + n).toISOString();

/** One record each, as its logger writes it. */
const FORMS: Readonly<Record<string, (n: number) => string>> = {
  pino: (n) =>
    `{"level":30,"time":${AT_UNIX_MS + n},"pid":7,"hostname":"web-1","req":{"id":${n},"method":"GET","url":"/a"},"msg":"request completed"}`,
  logfmt: (n) => `time="${isoOf(n)}" level=info msg="request completed" id=${n} method=GET url=/a`,
  'Spring Boot': (n) => `${isoOf(n)}  INFO 7 --- [shop] [main] com.example.App : request ${n} completed`,
  'plain text': (n) => `request ${n} completed in 12 ms for a customer from the north`,
};

const ours = (n: number): object => ({
  level: 'info',
  service: 'orders',
  message: `request ${n} completed`,
  attributes: { method: 'GET', url: '/a', id: n },
});

/** A producer of one build on a bus of its own. */
class Subject {
  private constructor(
    private readonly url: string,
    private readonly file: string,
    readonly stop: () => Promise<void>,
  ) {}

  static async start(build: string): Promise<Subject> {
    const folder = scratchFolder('intake');
    const socketPath = join(folder, 'bus.sock');
    const broker = await startEmbeddedBroker({ socketPath, dataFile: ':memory:' });
    const port = await freePort();
    const file = join(folder, 'app.log');
    const service = Service.start('producer', [join(build, 'apps', 'producer', 'dist', 'main.js')], {
      MUSTER_BUS_URL: `embedded:${socketPath}`,
      MUSTER_HTTP_HOST: '127.0.0.1',
      MUSTER_HTTP_PORT: String(port),
      MUSTER_NODE_DATA_DIR: folder,
      MUSTER_CLUSTER_COORDINATORS: 'http://127.0.0.1:1',
      MUSTER_LOG_LEVEL: 'error',
      MUSTER_PRODUCER_RATE_PER_SECOND: '0',
      MUSTER_PRODUCER_FILE: file,
      MUSTER_PRODUCER_FILE_POLL_MS: '10',
      MUSTER_PRODUCER_FILE_ROTATED_QUIET_MS: '0',
    });
    const subject = new Subject(`http://127.0.0.1:${port}`, file, async () => {
      await service.stop();
      await broker.close();
      rmSync(folder, { recursive: true, force: true });
    });
    await until('the producer', TIMEOUT_MS, async () =>
      (await fetch(`${subject.url}/health/ready`)).ok ? true : undefined,
    ).catch(async (error: unknown) => {
      await subject.stop();
      throw new Error(`${String(error)}\n${service.output}`);
    });
    return subject;
  }

  /** Puts a file in place and waits until the bus has all of it. */
  async follow(lines: readonly string[]): Promise<void> {
    const wanted = (await this.acknowledged()) + lines.length;
    writeFileSync(`${this.file}.new`, lines.map((line) => `${line}\n`).join(''));
    renameSync(`${this.file}.new`, this.file);
    await until(
      'the lines',
      TIMEOUT_MS,
      async () => ((await this.acknowledged()) >= wanted ? true : undefined),
      POLL_EVERY_MS,
    );
  }

  async post(records: readonly object[]): Promise<void> {
    for (let from = 0; from < records.length; from += POST_RECORDS) {
      const response = await fetch(`${this.url}/logs`, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify(records.slice(from, from + POST_RECORDS)),
      });
      if (response.status !== 202)
        throw new Error(`the producer answered ${response.status}: ${await response.text()}`);
      await response.arrayBuffer();
    }
  }

  /** CPU time since the producer started. */
  async cpuMicros(): Promise<number> {
    const text = await (await fetch(`${this.url}/metrics`)).text();
    return Number(/^process_cpu_seconds_total\S* (\S+)/m.exec(text)?.[1]) * 1e6;
  }

  private async acknowledged(): Promise<number> {
    return ((await (await fetch(`${this.url}/stats`)).json()) as { acknowledged: number }).acknowledged;
  }
}

async function measure(
  build: string,
  act: (subject: Subject, from: number, to: number) => Promise<void>,
  records: number,
) {
  const subject = await Subject.start(build);
  try {
    await act(subject, 0, WARM_UP_RECORDS);
    const [startedMs, before] = [performance.now(), await subject.cpuMicros()];
    await act(subject, WARM_UP_RECORDS, WARM_UP_RECORDS + records);
    const elapsedMs = performance.now() - startedMs;
    return { perRecord: ((await subject.cpuMicros()) - before) / records, perSecond: (records * 1000) / elapsedMs };
  } finally {
    await subject.stop();
  }
}

export async function intake({ records, release }: IntakeOptions): Promise<BenchReport> {
  const conditions = machineConditions();
  const builds = [
    { build: ROOT, peer: undefined },
    ...(release === undefined ? [] : [{ build: built(release), peer: release }]),
  ];
  const range = (from: number, to: number): number[] => Array.from({ length: to - from }, (_, n) => from + n);
  const cases: ReadonlyArray<readonly [string, (subject: Subject, from: number, to: number) => Promise<void>]> = [
    ...Object.entries(FORMS).map(
      ([name, form]) =>
        [
          `followed, ${name}`,
          (subject: Subject, from: number, to: number) => subject.follow(range(from, to).map(form)),
        ] as const,
    ),
    [`posted, ${POST_RECORDS} at a time`, (subject, from, to) => subject.post(range(from, to).map(ours))],
  ];
  const results: BenchResult[] = [];
  for (const [name, act] of cases)
    for (const { build, peer } of builds) {
      printLine(`intake: ${name}${peer === undefined ? '' : `, ${peer}`}`);
      const { perRecord, perSecond } = await measure(build, act, records);
      const of = { case: name, n: records, ...(peer === undefined ? {} : { peer }) };
      results.push({ ...of, metric: 'CPU of the producer', unit: 'µs/record', value: perRecord });
      results.push({ ...of, metric: 'until the bus has them', unit: 'records/s', value: perSecond });
    }
  return { bench: 'intake', conditions: { ...conditions, bus: 'embedded, in memory' }, results };
}

/** The folder of a past release, built when it is needed for the first time. */
export function built(commit: string): string {
  const tool = spawnSync(process.execPath, [join(ROOT, 'tools', 'past-release.mjs'), commit], {
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  if (tool.status !== 0) throw new Error(`release ${commit} cannot be built`);
  return tool.stdout.trim();
}
