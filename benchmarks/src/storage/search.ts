/**
 * The time of `GET /logs` for each kind of filter, on a large database that is being written to.
 *
 * Before each cold sample PostgreSQL is restarted, and the files of the log tables are evicted from the page cache
 * (Linux, GNU dd). The warm sample repeats the request. Caches below the operating system stay as they are.
 */
import { execFile } from 'node:child_process';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import { until } from '@muster/test-cluster';
import { OwnPostgres } from '@muster/test-servers';
import { machineConditions } from '../conditions.js';
import { tellProgress } from '../progress.js';
import { type BenchReport, type BenchResult, spread } from '../report.js';
import { recordOf } from './records.js';
import { Consumer, Feed, logBytes, running } from './stage.js';

export interface SearchOptions {
  readonly records: number;
  readonly samples: number;
  readonly rate: number;
  readonly folder?: string;
}

interface Stage {
  readonly feed: Feed;
  readonly postgres: OwnPostgres;
  readonly consumer: Consumer;
}

/** Ten million records span 29 days. Every other million arrives nine times as fast. */
function timeOf(n: number): number {
  const within = n % 2e6;
  return Date.UTC(2026, 0, 1) + (n - within) * 250 + within * 50 + Math.min(within, 1e6) * 400;
}

const FILL_RECORDS = 50_000;
/** Time for the records that piled up during a restart, so that a sample meets the stated rate of writes. */
const CATCH_UP_MS = 500;
const WRITE_EVERY_MS = 100;

const CASES = {
  'no filter': '',
  'an hour long ago': 'from=2026-01-02T10:00:00Z&to=2026-01-02T11:00:00Z',
  'common service': 'service=gateway',
  'rare service': 'service=archive',
  'rare level': 'level=fatal',
  'service and levels': 'service=support&level=error,fatal',
  'common word': 'q=token',
  'rare word': 'q=quarantine',
  'word of a past incident': 'q=lagging',
  'absent word': 'q=segfault',
  'two letters, rare': 'q=qx',
  'two letters, absent': 'q=zq',
  'common word, absent at its level': 'q=accepted&level=info',
  'one of 9,000 users': 'q=u-4711',
  'absent hexadecimal id': 'q=5f3a9c01d7e2',
};

/** Continues where an earlier run stopped. */
async function fill({ feed, postgres, consumer }: Stage, records: number): Promise<void> {
  await postgres.ask('CREATE TABLE IF NOT EXISTS bench_filled AS SELECT 0 AS records');
  const [filled] = await postgres.ask<{ records: number }>('TABLE bench_filled');
  const first = filled?.records ?? 0;
  for (let from = first; from < records; from += FILL_RECORDS) {
    await feed.publish(from, Math.min(records, from + FILL_RECORDS), (n) => recordOf(n, timeOf(n), 'ordered'));
    await consumer.handled(from - first);
    await postgres.ask(`UPDATE bench_filled SET records = ${from}`);
    tellProgress(`search: ${from} of ${records} records are stored`);
  }
  await consumer.handled(records - first);
  await postgres.ask(`UPDATE bench_filled SET records = greatest(records, ${records})`);
}

async function write(feed: Feed, { records, rate }: SearchOptions, signal: AbortSignal): Promise<void> {
  const count = Math.ceil((rate * WRITE_EVERY_MS) / 1000);
  for (let from = records; !signal.aborted; from += count)
    await Promise.all([
      feed.publish(from, from + count, (n) => recordOf(n, Date.now(), 'ordered')),
      pause(WRITE_EVERY_MS),
    ]);
}

/** Resolves when the consumer writes again. */
async function coolDown({ postgres, consumer }: Stage): Promise<void> {
  // Restarts in quick succession would abort every round of packing.
  const packing = `SELECT FROM pg_locks WHERE locktype = 'advisory' OR mode = 'ShareUpdateExclusiveLock' AND relation = 'log_recent'::regclass`;
  await until('the end of packing', 60_000, async () => (await postgres.ask(packing)).length === 0 || undefined);
  // Objects of users have numbers from 16384. Beyond a gigabyte, a table continues in NAME.1 and so on.
  const files = await postgres.ask<{ path: string }>(`
    SELECT current_setting('data_directory') || '/' || pg_relation_filepath(oid) || coalesce('.' || nullif(part, 0), '') AS path
    FROM pg_class, generate_series(0, (pg_relation_size(oid) - 1) >> 30) AS part WHERE oid >= 16384`);
  const evict = 'for file; do dd if="$file" iflag=nocache count=0 status=none || exit; done';
  await postgres.restart(() => promisify(execFile)('sh', ['-c', evict, 'sh', ...files.map(({ path }) => path)]));
  await consumer.handled((await consumer.handled(0)) + 1);
  await pause(CATCH_UP_MS);
}

async function sample(stage: Stage, samples: number): Promise<BenchResult[]> {
  const cases = Object.entries(CASES).map(([name, query]) => ({
    name,
    query,
    found: 0,
    cold: [] as number[],
    warm: [] as number[],
  }));
  for (let round = 0; round < samples; round++)
    for (const one of cases) {
      await coolDown(stage);
      for (const samplesMs of [one.cold, one.warm]) {
        const startMs = performance.now();
        one.found = (await stage.consumer.get<{ items: unknown[] }>(`/logs?${one.query}`)).items.length;
        samplesMs.push(performance.now() - startMs);
      }
      tellProgress(`search: round ${round + 1} of ${samples}`);
    }
  return (['cold', 'warm'] as const).flatMap((cache) =>
    cases.map((one) => ({ case: one.name, metric: `${cache}, ${one.found} found`, unit: 'ms', ...spread(one[cache]) })),
  );
}

async function measure(stage: Stage, options: SearchOptions): Promise<BenchReport> {
  await stage.consumer.ready();
  await fill(stage, options.records);
  const { count } = await stage.consumer.get<{ count: number }>('/logs/count');
  const conditions = {
    ...machineConditions(),
    records: count,
    'bytes per record': Math.round((await logBytes(stage.postgres)) / count),
    writes: `${options.rate} records/s`,
  };
  if (options.samples === 0) return { bench: 'search', conditions, results: [] };
  const done = new AbortController();
  const [results] = await Promise.all([
    sample(stage, options.samples).finally(() => done.abort()),
    write(stage.feed, { ...options, records: count }, done.signal),
  ]);
  return { bench: 'search', conditions, results };
}

export const search = (options: SearchOptions): Promise<BenchReport> =>
  running(Feed.start(), (feed) =>
    running(OwnPostgres.start(options.folder), (postgres) =>
      running(Consumer.start(feed, postgres), (consumer) => measure({ feed, postgres, consumer }, options)),
    ),
  );
