/**
 * The time of `GET /logs` for each kind of filter, on a large database that is being written to.
 *
 * The log tables are evicted from all caches before each cold sample. The warm sample repeats the request.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { OwnPostgres } from '@muster/test-servers';
import { machineConditions } from '../conditions.js';
import { printProgress } from '../progress.js';
import { type BenchReport, type BenchResult, spread } from '../report.js';
import { evictLogs, prepareEviction } from './cold-cache.js';
import { recordOf } from './records.js';
import { Consumer, Feed, logBytes, running } from './stage.js';

export interface SearchOptions {
  readonly records: number;
  readonly samples: number;
  readonly rate: number;
  readonly only?: readonly string[];
  readonly folder?: string;
}

interface Stage {
  readonly feed: Feed;
  readonly postgres: OwnPostgres;
  readonly consumer: Consumer;
}

/** Ten million records span 50 weeks. Every other million arrives nine times as fast. */
function timeOf(n: number): number {
  const within = n % 2e6;
  return Date.UTC(2025, 0, 1) + (n - within) * 3000 + within * 600 + Math.min(within, 1e6) * 4800;
}

/** While the database is filled, its `now()` follows the records, so that the consumer makes a partition for each week. */
const clockAt = (time: string): string => `
  CREATE OR REPLACE FUNCTION public.now() RETURNS timestamptz LANGUAGE sql STABLE AS $$ SELECT ${time} $$;
  ALTER ROLE CURRENT_USER SET search_path = public, pg_catalog`;
const REAL_CLOCK = clockAt('pg_catalog.now()');

const FILL_RECORDS = 50_000;
const RESUMABLE_RECORDS = 500_000;
/** Time for consumer and broker to open their connections and compile their code. */
const WARM_UP_MS = 8000;
const WRITE_EVERY_MS = 100;

/** An early one, so that a search has to look through all later blocks. */
const { requestId, trace_id: traceId } = recordOf(4711, 0, 'ordered').attributes;

const CASES = {
  'no filter': '',
  'an hour long ago': 'from=2025-01-02T10:00:00Z&to=2025-01-02T11:00:00Z',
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
  'trace id': `traceId=${traceId}`,
  'trace id as text': `q=${traceId}`,
  'attribute, one record': `attribute=requestId=${requestId}`,
  'attribute, common': 'attribute=durationMs=17',
  'rare source': 'source=archive-1',
};

/** Continues where an earlier run stopped. */
async function fill({ feed, postgres, consumer }: Stage, records: number): Promise<void> {
  await postgres.ask('CREATE TABLE IF NOT EXISTS bench_filled AS SELECT 0 AS records');
  const [filled] = await postgres.ask<{ records: number }>('TABLE bench_filled');
  const first = filled?.records ?? 0;
  for (let from = first; from < records; from += FILL_RECORDS) {
    // Partitions advance unevenly, so a position is certain only when nothing is outstanding.
    if (from % RESUMABLE_RECORDS === 0) {
      await consumer.handled(from - first);
      await postgres.ask(`UPDATE bench_filled SET records = ${from}`);
    }
    await postgres.ask(clockAt(`to_timestamp(${timeOf(from) / 1000})`));
    await feed.publish(from, Math.min(records, from + FILL_RECORDS), (n) => recordOf(n, timeOf(n), 'ordered'));
    await consumer.handled(from - first);
    printProgress(`search: ${from} of ${records} records are stored`);
  }
  await consumer.handled(records - first);
  await postgres.ask(`UPDATE bench_filled SET records = greatest(records, ${records}); ${REAL_CLOCK}`);
}

async function write(feed: Feed, { records, rate }: SearchOptions, signal: AbortSignal): Promise<void> {
  const count = Math.ceil((rate * WRITE_EVERY_MS) / 1000);
  for (let from = records; !signal.aborted; from += count)
    await Promise.all([
      feed.publish(from, from + count, (n) => recordOf(n, Date.now(), 'ordered')),
      pause(WRITE_EVERY_MS),
    ]);
}

async function sample(stage: Stage, { samples, only = [''] }: SearchOptions): Promise<BenchResult[]> {
  const cases = Object.entries(CASES)
    .filter(([name]) => only.some((text) => name.startsWith(text)))
    .map(([name, query]) => ({
      name,
      query,
      found: 0,
      cold: [] as number[],
      warm: [] as number[],
    }));
  if (cases.length === 0) throw new Error(`--only matches none of: ${Object.keys(CASES).join('; ')}`);
  for (const endMs = performance.now() + WARM_UP_MS; performance.now() < endMs;)
    for (const { query } of cases) await stage.consumer.get(`/logs?${query}`);
  for (let round = 0; round < samples; round++)
    for (const one of cases) {
      await evictLogs(stage.postgres);
      for (const samplesMs of [one.cold, one.warm]) {
        const startMs = performance.now();
        one.found = (await stage.consumer.get<{ items: unknown[] }>(`/logs?${one.query}`)).items.length;
        samplesMs.push(performance.now() - startMs);
      }
      printProgress(`search: round ${round + 1} of ${samples}`);
    }
  return (['cold', 'warm'] as const).flatMap((cache) =>
    cases.map((one) => ({ case: one.name, metric: `${cache}, ${one.found} found`, unit: 'ms', ...spread(one[cache]) })),
  );
}

async function measure(stage: Stage, options: SearchOptions): Promise<BenchReport> {
  await stage.consumer.ready();
  await fill(stage, options.records);
  const { count } = await stage.consumer.get<{ count: number }>('/logs/count');
  const partitions = await stage.postgres.ask(`SELECT FROM pg_inherits WHERE inhparent = 'log_block_data'::regclass`);
  const conditions = {
    ...machineConditions(),
    records: count,
    partitions: partitions.length,
    'bytes per record': Math.round((await logBytes(stage.postgres)) / count),
  };
  if (options.samples === 0) return { bench: 'search', conditions, results: [] };
  await prepareEviction(stage.postgres);
  const [before, startMs] = [await stage.consumer.handled(0), performance.now()];
  const done = new AbortController();
  const [results] = await Promise.all([
    sample(stage, options).finally(() => done.abort()),
    write(stage.feed, { ...options, records: count }, done.signal),
  ]);
  const rate = (((await stage.consumer.handled(0)) - before) * 1000) / (performance.now() - startMs);
  return {
    bench: 'search',
    conditions: { ...conditions, 'stored meanwhile': `${Math.round(rate)} records/s` },
    results,
  };
}

export const search = (options: SearchOptions): Promise<BenchReport> =>
  running(Feed.start(), (feed) =>
    running(OwnPostgres.start(options.folder), async (postgres) => {
      await postgres.ask(REAL_CLOCK);
      return running(Consumer.start(feed, postgres), (consumer) => measure({ feed, postgres, consumer }, options));
    }),
  );
