/** Times the intake and the queries of log records on the embedded database, or on Kafka and PostgreSQL. */
import { spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { appendFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import { scratchFolder, until } from '@muster/test-cluster';
import { recordOf } from '../storage/records.js';
import { type Database, type LogStage, withLogStage } from './log-stage.js';
import { get, measure, runMuster, type Use } from './meter.js';
import { timePages } from './page.js';
import type { Size, Timing } from './ranking.js';

const POST_RECORDS = 1000;
const WAIT_MS_MAX = 900_000;
/** `grep` takes too little time for one run to show in the ticks of the system. */
const GREP_RUNS = 10;
const TAILED_POSTS = 5;
const ABSENT_PHRASE = '?q=captured+from+index';

/** Each holds a query, and the text with which `grep` counts the same lines. */
const QUERIES: Readonly<Record<string, readonly [query: string, grep?: string]>> = {
  'count a common word': ['/count?q=answered', 'answered'],
  'count a common attribute': ['/count?attribute=statusCode%3D200', '"statusCode":200'],
  'count an attribute with 250 values': ['/count?attribute=durationMs%3D17', '"durationMs":17,'],
  'an absent phrase of common words': [ABSENT_PHRASE, 'captured from index'],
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

/** Asks for the newest records again and again while another query runs, and returns the longest wait as a remark. */
async function askBeside(logsUrl: string, query: string): Promise<string> {
  const isAnswered = get(logsUrl + query).then(() => true);
  const waitsMs: number[] = [];
  do {
    const fromMs = performance.now();
    await get(`${logsUrl}?limit=20`);
    waitsMs.push(performance.now() - fromMs);
  } while (!(await Promise.race([isAnswered, Promise.resolve(false)])));
  return `longest wait ${Math.round(Math.max(...waitsMs))} ms`;
}

async function readLogEvents(stream: Readable, count: number): Promise<void> {
  let shownCount = 0;
  for await (const line of createInterface(stream)) if (line === 'event: log' && ++shownCount === count) break;
  stream.destroy();
}

class LogBench {
  readonly timings: Timing[] = [];
  private readonly fromUnixMs = Date.now() - 3_600_000;
  private sentCount = 0;

  constructor(
    private readonly database: string,
    private readonly stage: LogStage,
    private readonly file: string,
  ) {}

  async fill(size: Size, records: number): Promise<void> {
    const bodies = this.makeBodies((records - this.sentCount) / POST_RECORDS);
    for (const lines of bodies) appendFileSync(this.file, `${lines.join('\n')}\n`);
    await this.time('take in 1,000 records', size, () => this.store(bodies), { runs: 1, count: bodies.length });
  }

  async query(size: Size): Promise<void> {
    const logsUrl = `${this.stage.consumerUrl}/logs`;
    for (const [feature, [query, text]] of Object.entries(QUERIES))
      await this.time(
        feature,
        size,
        () => get(logsUrl + query),
        {},
        text === undefined ? undefined : await this.grep(text),
      );
    await this.time('muster logs', size, () => runMuster(['logs', '--url', this.stage.gatewayUrl]));
    await this.time('the newest records beside a count', size, () => askBeside(logsUrl, '/count?q=e'));
    await this.time('the newest records beside a search', size, () => askBeside(logsUrl, ABSENT_PHRASE));
    const page = [`logs, ${this.database}: the page`, `${this.stage.gatewayUrl}/ui/logs`, 'is valid'] as const;
    this.timings.push(...(await timePages(this.stage.pids, size, [page])));
  }

  async tail(): Promise<void> {
    const work = async (): Promise<void> => {
      const { body } = await fetch(`${this.stage.consumerUrl}/logs/tail`);
      const shown = readLogEvents(Readable.fromWeb(body!), TAILED_POSTS * POST_RECORDS);
      await Promise.all([shown, this.store(this.makeBodies(TAILED_POSTS))]);
    };
    await this.time('take in 1,000 records, with a live tail', 'large', work, { runs: 2, count: TAILED_POSTS });
  }

  /** `args` make `muster` move so many records. */
  async move(command: 'backup' | 'restore', args: readonly string[], records: number): Promise<void> {
    const work = (): Promise<string> =>
      runMuster([command, ...args, '--only', 'database', '--url', this.stage.gatewayUrl]);
    await this.time(`muster ${command}, for 1,000 records`, 'large', work, { runs: 1, count: records / 1000 });
  }

  /** The first kind of line stands for the peer of the others. */
  async storeLongLines(lineCount: number): Promise<void> {
    let peer: Timing['peer'];
    for (const [name, makeLine] of Object.entries(LONG_LINES)) {
      const format = (): string => JSON.stringify({ service: 'hooks', msg: makeLine().slice(0, LONG_CHARS) });
      const makeLongBodies = (): string[][] =>
        Array.from({ length: lineCount / 100 }, () => Array.from({ length: 100 }, format));
      const { cpuMs } = await this.time(
        `store ${name}`,
        'large',
        () => this.store(makeLongBodies()),
        { runs: 2 },
        peer,
      );
      peer ??= { name, cpuMs };
    }
  }

  private makeBodies(count: number): string[][] {
    return Array.from({ length: count }, (_, post) =>
      Array.from({ length: POST_RECORDS }, (__, at) =>
        formatLine(this.sentCount + post * POST_RECORDS + at, this.fromUnixMs),
      ),
    );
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
      ...(await measure(this.stage.pids, work, use)),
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
      await until(
        'the intake',
        WAIT_MS_MAX,
        async () => (await fetch(`${this.stage.producerUrl}/logs`, request)).ok || undefined,
      );
      this.sentCount += lines.length;
    }
    const isStored = async (): Promise<true | undefined> => {
      const { count } = (await (await fetch(`${this.stage.consumerUrl}/logs/count`)).json()) as { count: number };
      return count >= this.stage.storedCount + this.sentCount || undefined;
    };
    await until(`${this.sentCount} stored records`, WAIT_MS_MAX, isStored, 200);
  }
}

/** Runs `work` on a new cluster with an empty database. */
const withBench = (database: Database, file: string, work: (bench: LogBench) => Promise<void>): Promise<Timing[]> =>
  withLogStage(database, async (stage) => {
    const bench = new LogBench(database, stage, file);
    await work(bench);
    return bench.timings;
  });

/** `records` is the usual number. Only so many are saved and restored, because the large number would take minutes. */
export async function timeLogs(database: Database, records: number): Promise<Timing[]> {
  const folder = scratchFolder('wide');
  const [file, backup] = [join(folder, 'app.log'), join(folder, 'backup')];
  try {
    const timings = await withBench(database, file, async (bench) => {
      await bench.fill('usual', records);
      await bench.query('usual');
      await bench.move('backup', [backup], records);
      await bench.fill('large', 10 * records);
      await bench.query('large');
      await bench.tail();
      await bench.storeLongLines(1000);
    });
    const restore = (bench: LogBench): Promise<void> => bench.move('restore', [backup, '--confirm', 'muster'], records);
    return [...timings, ...(await withBench(database, file, restore))];
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
