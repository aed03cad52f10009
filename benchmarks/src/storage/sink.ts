/** How fast a consumer stores a backlog from Kafka, how much disk the records take, and what SQL reads of them. */
import { OwnPostgres } from '@muster/test-servers';
import { machineConditions } from '../conditions.js';
import { built } from '../intake.js';
import { cpuSecondsOf, memoryOf, processTree } from '../processes.js';
import { printLine } from '../progress.js';
import type { BenchReport, BenchResult } from '../report.js';
import { recordOf } from './records.js';
import { sqlBuffers } from './sql-buffers.js';
import { Consumer, Feed, logBytes, running } from './stage.js';

export interface SinkOptions {
  readonly records: number;
  readonly randomIds?: boolean;
  /** Commits of past releases, which then store the same records. */
  readonly release?: readonly string[];
}

async function measure(
  consumer: Consumer,
  postgres: OwnPostgres,
  records: number,
  name: string,
): Promise<BenchResult[]> {
  const markAt = async (count: number) => ({
    records: await consumer.handled(count),
    seconds: performance.now() / 1000,
    consumer: cpuSecondsOf([consumer.process.pid]),
    postgres: cpuSecondsOf(processTree(postgres.pid), { withEndedChildren: true }),
  });
  const [first, last] = [await markAt(1), await markAt(records)];
  const each = (what: keyof typeof first): number => (last[what] - first[what]) / (last.records - first.records);
  const { count } = await consumer.get<{ count: number }>('/logs/count');
  return [
    { metric: 'stored', unit: 'records', value: count },
    { metric: 'rate', unit: 'records/s', value: 1 / each('seconds') },
    { metric: 'CPU of the consumer', unit: 'µs/record', value: each('consumer') * 1e6 },
    { metric: 'CPU of PostgreSQL', unit: 'µs/record', value: each('postgres') * 1e6 },
    { metric: 'tables and indexes', unit: 'bytes/record', value: (await logBytes(postgres)) / count },
    { metric: 'memory of the consumer', unit: 'MiB', value: memoryOf(consumer.process.pid).rssBytes / 2 ** 20 },
  ].map((result) => ({ ...result, case: name, n: 1 }));
}

export function sink({ records, randomIds = false, release = [] }: SinkOptions): Promise<BenchReport> {
  const ids = randomIds ? 'random' : 'ordered';
  const builds = new Map<string, string | undefined>([['this checkout', undefined]]);
  for (const commit of release) builds.set(commit, built(commit));
  const conditions = { ...machineConditions(), ids, postgres: 'default settings, commits are synced' };
  return running(Feed.start(), async (feed) => {
    printLine(`sink: publishing ${records} records`);
    const firstUnixMs = Date.now() - records;
    const recordAt = (n: number) => recordOf(n, firstUnixMs + n, ids);
    await feed.publish(0, records, recordAt);
    const results: BenchResult[] = [];
    for (const [name, build] of builds) {
      printLine(`sink: ${name} stores them`);
      const measured = await running(OwnPostgres.start(), async (postgres) => [
        ...(await running(Consumer.start(feed, postgres, build), (consumer) =>
          measure(consumer, postgres, records, name),
        )),
        ...(await sqlBuffers(postgres, name, records, recordAt)),
      ]);
      results.push(...measured);
    }
    return { bench: 'sink', conditions, results };
  });
}
