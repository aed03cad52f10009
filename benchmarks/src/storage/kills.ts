/**
 * Rounds of kill -9 among consumer, broker and PostgreSQL, while a client posts records. A round ends when records are
 * stored again, so each kill meets a working pipeline. At the end, every acknowledged id must be stored exactly once.
 */
import { randomInt } from 'node:crypto';
import { rmSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { scratchFolder, until } from '@muster/test-cluster';
import { type OwnKafka, OwnPostgres, startOwnKafka } from '@muster/test-servers';
import { machineConditions } from '../conditions.js';
import { load, Pipeline, readBack, resultsOf, stored } from '../pipeline.js';
import { processTree } from '../processes.js';
import { printLine } from '../progress.js';
import { type BenchReport, type BenchResult, spread } from '../report.js';
import { running } from './stage.js';

export interface KillsOptions {
  readonly rounds: number;
  readonly rate: number;
}

interface Stage {
  readonly kafka: OwnKafka;
  readonly postgres: OwnPostgres;
  readonly pipeline: Pipeline;
}

const SERVICE = 'bench-kills';
const ROUND_MS_MAX = 120_000;
const PAUSE_MS_MAX = 600;
/** A killed broker cannot register again until its old session has ended, which takes 9 s by default. */
const BROKER_SETTINGS = { 'broker.session.timeout.ms': 2000, 'broker.heartbeat.interval.ms': 300 };

const KILL = {
  consumer: ({ pipeline }: Stage) => pipeline.crashConsumer(),
  broker: ({ kafka }: Stage) => kafka.restart('SIGKILL'),
  PostgreSQL: ({ postgres }: Stage) => {
    for (const pid of processTree(postgres.pid)) killUnlessEnded(pid);
    return postgres.restart();
  },
};
const TURNS: ReadonlyArray<ReadonlyArray<keyof typeof KILL>> = [
  ['consumer'],
  ['PostgreSQL'],
  ['broker'],
  ['PostgreSQL'],
  ['consumer', 'broker', 'PostgreSQL'],
  ['PostgreSQL'],
];

function killUnlessEnded(pid: number): void {
  try {
    process.kill(pid, 'SIGKILL');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
  }
}

async function storesAgain({ pipeline }: Stage): Promise<void> {
  let first: number | undefined;
  const hasGrown = async (): Promise<true | undefined> => {
    const count = await stored(pipeline.consumerUrl, SERVICE);
    first ??= count;
    return count > first || undefined;
  };
  await until('more stored records', ROUND_MS_MAX, hasGrown, 250).catch(async (error: unknown) => {
    throw new Error(`${String(error)}\n${await pipeline.consumerReport()}`);
  });
}

async function killInTurns(stage: Stage, rounds: number): Promise<BenchResult[]> {
  const outagesMs = new Map<string, number[]>();
  await storesAgain(stage);
  for (let round = 0; round < rounds; round++) {
    await pause(randomInt(PAUSE_MS_MAX));
    const victims = TURNS[round % TURNS.length]!;
    const startMs = performance.now();
    await Promise.all(victims.map((victim) => KILL[victim](stage)));
    await storesAgain(stage);
    const [name, tookMs] = [victims.join(', '), performance.now() - startMs];
    outagesMs.set(name, [...(outagesMs.get(name) ?? []), tookMs]);
    printLine(`kills: round ${round + 1} of ${rounds}, ${name}: storing again after ${Math.round(tookMs)} ms`);
  }
  return [...outagesMs].map(([name, ms]) => ({
    case: name,
    metric: 'kill -9 until storing again',
    unit: 'ms',
    ...spread(ms),
  }));
}

async function drill(stage: Stage, { rounds, rate }: KillsOptions): Promise<BenchResult[]> {
  const done = new AbortController();
  const [outages, loaded] = await Promise.all([
    killInTurns(stage, rounds).finally(() => done.abort()),
    load(stage.pipeline.producerUrl, SERVICE, { seconds: Infinity, rate }, done.signal),
  ]);
  const results = resultsOf({ ...(await readBack(stage.pipeline, SERVICE, loaded)), restartMs: [] });
  // A page boundary of the API could hide a second copy of a record.
  const [rows] = await stage.postgres.ask<{ count: string }>('SELECT count(*) FROM log_record');
  return [
    ...results,
    { case: 'PostgreSQL', metric: 'counted by SQL', unit: 'records', n: 1, value: Number(rows?.count) },
    ...outages,
  ];
}

export async function kills(options: KillsOptions): Promise<BenchReport> {
  const conditions = { ...machineConditions(), rounds: options.rounds, 'rate wanted': `${options.rate} records/s` };
  const data = scratchFolder('kills');
  const results = await running(startOwnKafka(process.env, BROKER_SETTINGS), (kafka) =>
    running(OwnPostgres.start(), (postgres) =>
      running(Pipeline.start({ kafka, postgres }, data), (pipeline) => drill({ kafka, postgres, pipeline }, options)),
    ),
  ).finally(() => rmSync(data, { recursive: true, force: true }));
  return { bench: 'kills', conditions, results };
}
