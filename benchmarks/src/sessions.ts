/**
 * Parallel writes to shared sessions by several processes, on each store: every write adds one, and the sums at the end
 * tell how many were lost.
 */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT, scratchFolder } from '@muster/test-cluster';
import { findServer } from '@muster/test-servers';
import { IpcProcess } from '@muster/testing';
import { machineConditions } from './conditions.js';
import { printLine } from './progress.js';
import { type BenchReport, type BenchResult, spread } from './report.js';

export interface SessionsOptions {
  readonly writes: number;
  readonly processes: number;
}

const LOAD = join(ROOT, 'libs', 'platform', 'sessions', 'testing', 'load.ts');
/** One session for all writers, then a realistic number of signed-in users. */
const SESSION_COUNTS = [1, 100];

export async function sessions({ writes, processes }: SessionsOptions): Promise<BenchReport> {
  const folder = scratchFolder('sessions');
  const redis = await findServer('redis', { env: process.env });
  if (!redis.found) printLine(`without Redis: ${redis.reasons.join('; ')}`);
  const stores = [
    ...(redis.found ? [['Redis', redis.url] as const] : []),
    ['SQLite', `sqlite:${join(folder, 'sessions.db')}`] as const,
    ['files', `file:${join(folder, 'files')}`] as const,
  ];
  const results: BenchResult[] = [];
  try {
    for (const [name, url] of stores)
      for (const count of SESSION_COUNTS) {
        const title = `${name}, ${count === 1 ? 'one session' : `${count} sessions`}`;
        printLine(`${title} …`);
        results.push(...(await written(title, { url, count, writes, processes })));
      }
  } finally {
    if (redis.found) await redis.stop();
    rmSync(folder, { recursive: true, force: true });
  }
  return { bench: 'sessions', conditions: { ...machineConditions(), writes, processes }, results };
}

async function written(
  title: string,
  { url, count, writes, processes }: SessionsOptions & { readonly url: string; readonly count: number },
): Promise<BenchResult[]> {
  const namespace = `bench-${process.pid}-${count}`;
  const writers = Array.from({ length: processes }, (_, at) =>
    IpcProcess.start({ name: `writer ${at + 1}`, args: [LOAD, url, namespace], onSaid: () => {} }),
  );
  try {
    const [first] = writers;
    if (first === undefined) throw new Error('there has to be a writer');
    const tokens = (await first.ask({ call: 'begin', sessions: count })) as string[];
    await Promise.all(writers.map((writer) => writer.ask({ call: 'count', tokens })));
    const startedMs = performance.now();
    const shares = writers.map((_, at) => Math.floor((writes + at) / processes));
    const took = await Promise.all(
      writers.map((writer, at) => writer.ask({ call: 'write', tokens, writes: shares[at] }) as Promise<number[]>),
    );
    const seconds = (performance.now() - startedMs) / 1000;
    const sum = (await first.ask({ call: 'count', tokens })) as number;
    return [
      { case: title, metric: 'writes lost', unit: 'count', n: writes, value: writes - sum },
      { case: title, metric: 'writes', unit: '1/s', n: writes, value: writes / seconds },
      { case: title, metric: 'all asked at once, until stored', unit: 'ms', ...spread(took.flat()) },
    ];
  } finally {
    await Promise.all(writers.map((writer) => writer.kill()));
  }
}
