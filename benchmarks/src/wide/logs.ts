/** Times the intake and the queries of log records in a local cluster, on the embedded database or on PostgreSQL. */
import { spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { appendFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { programOf, scratchFolder, until } from '@muster/test-cluster';
import type { OwnPostgres } from '@muster/test-servers';
import { LocalCluster } from '../local-cluster.js';
import { recordOf } from '../storage/records.js';
import { get, measure, runMuster, type Use } from './meter.js';
import { timePages } from './page.js';
import type { Size, Timing } from './ranking.js';

const PORT_OFFSET = 17_000;
const [PRODUCER, CONSUMER] = [8082, 8083].map((port) => `http://127.0.0.1:${port + PORT_OFFSET}`);
const POST_RECORDS = 1000;
const WAIT_MS_MAX = 900_000;
/** `grep` takes too little time for one run to show in the ticks of the system. */
const GREP_RUNS = 10;

/** Each holds a query, and the text with which `grep` counts the same lines. */
const QUERIES: Readonly<Record<string, readonly [query: string, grep?: string]>> = {
  'count a common word': ['/count?q=answered', 'answered'],
  'count a common attribute': ['/count?attribute=statusCode%3D200', '"statusCode":200'],
  'an absent phrase of common words': ['?q=captured+from+index', 'captured from index'],
  'a rare word': ['?q=quarantine', 'quarantine'],
  'a trace': [`?traceId=${recordOf(4711, 0, 'ordered').attributes['trace_id']}`],
  'a page of 1,000 records': ['?limit=1000'],
};

const pick = (bound: number): number => Math.floor(bound * Math.random());
const join30 = (make: () => string, separator: string): string => Array.from({ length: 30 }, make).join(separator);
const LONG_CHARS = 2000;
const LONG_LINES: Readonly<Record<string, () => string>> = {
  'stack traces': () =>
    join30(
      () => `    at Handler.step${pick(50)} (/app/node_modules/web/lib/layer-${pick(50)}.js:${pick(900)}:${pick(80)})`,
      '\n',
    ),
  base64: () => `payload ${randomBytes(LONG_CHARS).toString('base64')}`,
  'random words': () =>
    String.fromCharCode(...randomBytes(LONG_CHARS).map((byte) => (byte < 40 ? 32 : 97 + (byte % 26)))),
};

function formatLine(n: number, fromUnixMs: number): string {
  const { level, service, message, attributes, timeUnixMs } = recordOf(n, fromUnixMs + n, 'ordered');
  return JSON.stringify({
    level,
    time: timeUnixMs,
    service,
    msg: message,
    ...attributes,
    statusCode: n % 20 ? 200 : 404,
  });
}

class LogBench {
  readonly timings: Timing[] = [];
  private readonly fromUnixMs = Date.now() - 3_600_000;
  private sentCount = 0;

  constructor(
    private readonly database: string,
    private readonly pids: readonly number[],
    private readonly gatewayUrl: string,
    private readonly file: string,
  ) {}

  async fill(size: Size, records: number): Promise<void> {
    const firsts = Array.from(
      { length: (records - this.sentCount) / POST_RECORDS },
      (_, at) => this.sentCount + at * POST_RECORDS,
    );
    const bodies = firsts.map((first) =>
      Array.from({ length: POST_RECORDS }, (_, at) => formatLine(first + at, this.fromUnixMs)),
    );
    for (const lines of bodies) appendFileSync(this.file, `${lines.join('\n')}\n`);
    await this.time('take in 1,000 records', size, () => this.store(bodies), { runs: 1, count: bodies.length });
  }

  async query(size: Size): Promise<void> {
    for (const [feature, [query, text]] of Object.entries(QUERIES))
      await this.time(
        feature,
        size,
        () => get(`${CONSUMER}/logs${query}`),
        {},
        text === undefined ? undefined : await this.grep(text),
      );
    await this.time('muster logs', size, () => runMuster(['logs', '--url', this.gatewayUrl]));
    await this.time('the newest records beside a count', size, async () => {
      const counting = get(`${CONSUMER}/logs/count?q=e`);
      const waitsMs: number[] = [];
      const isCounted = counting.then(() => true);
      do {
        const fromMs = performance.now();
        await get(`${CONSUMER}/logs?limit=20`);
        waitsMs.push(performance.now() - fromMs);
      } while (!(await Promise.race([isCounted, Promise.resolve(false)])));
      return `longest wait ${Math.round(Math.max(...waitsMs))} ms`;
    });
    const page = [`logs, ${this.database}: the page`, `${this.gatewayUrl}/ui/logs`, 'is valid'] as const;
    this.timings.push(...(await timePages(this.pids, size, [page])));
  }

  /** The first kind of line stands for the peer of the others. */
  async storeLongLines(lineCount: number): Promise<void> {
    let peer: Timing['peer'];
    for (const [name, makeLine] of Object.entries(LONG_LINES)) {
      const format = (): string => JSON.stringify({ service: 'hooks', msg: makeLine().slice(0, LONG_CHARS) });
      const makeBodies = (): string[][] =>
        Array.from({ length: lineCount / 100 }, () => Array.from({ length: 100 }, format));
      const { cpuMs } = await this.time(`store ${name}`, 'large', () => this.store(makeBodies()), { runs: 2 }, peer);
      peer ??= { name, cpuMs };
    }
  }

  private async time(
    feature: string,
    size: Size,
    work: () => Promise<string | void>,
    use?: Use,
    peer?: Timing['peer'],
  ): Promise<Timing> {
    const timing = {
      feature: `logs, ${this.database}: ${feature}`,
      size,
      peer,
      ...(await measure(this.pids, work, use)),
    };
    this.timings.push(timing);
    return timing;
  }

  private async grep(text: string): Promise<Timing['peer']> {
    const run = async (): Promise<void> => {
      for (let n = 0; n < GREP_RUNS; n++)
        spawnSync('grep', ['-ciF', text, this.file], { env: { ...process.env, LC_ALL: 'C' } });
    };
    return { name: 'grep', cpuMs: (await measure([], run, { count: GREP_RUNS })).cpuMs };
  }

  private async store(bodies: readonly (readonly string[])[]): Promise<void> {
    for (const lines of bodies) {
      const request = { method: 'POST', headers: { 'content-type': 'application/x-ndjson' }, body: lines.join('\n') };
      await until('the intake', WAIT_MS_MAX, async () => (await fetch(`${PRODUCER}/logs`, request)).ok || undefined);
      this.sentCount += lines.length;
    }
    const isStored = async (): Promise<true | undefined> => {
      const { count } = (await (await fetch(`${CONSUMER}/logs/count`)).json()) as { count: number };
      return count >= this.sentCount || undefined;
    };
    await until(`${this.sentCount} stored records`, WAIT_MS_MAX, isStored, 200);
  }
}

/** `records` is the usual number. Without `postgres`, the embedded database is timed. */
export async function timeLogs(records: number, postgres?: OwnPostgres): Promise<Timing[]> {
  const folder = scratchFolder('wide');
  const cluster = LocalCluster.start({
    portOffset: PORT_OFFSET,
    program: programOf('cli'),
    arguments: ['--coordinators', '1', '--producers', '1', '--rate', '0'],
    env: postgres === undefined ? {} : { MUSTER_DATABASE_URL: postgres.url },
  });
  try {
    await cluster.allHealthy(4);
    const pids = [cluster.pid, ...(postgres === undefined ? [] : [postgres.pid])];
    const bench = new LogBench(postgres ? 'PostgreSQL' : 'embedded', pids, cluster.gatewayUrl, join(folder, 'app.log'));
    for (const [size, count] of [
      ['usual', records],
      ['large', 10 * records],
    ] as const) {
      await bench.fill(size, count);
      await bench.query(size);
    }
    await bench.storeLongLines(1000);
    return bench.timings;
  } finally {
    await cluster.stop();
    rmSync(folder, { recursive: true, force: true });
  }
}
