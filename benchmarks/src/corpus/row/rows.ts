/** `npm run bench -- corpus --in-a-row`: plays or replays the faults of applications in a row. */
import { join } from 'node:path';
import { messageOf } from '@muster/base';
import { machineConditions } from '../../conditions.js';
import { printLine } from '../../progress.js';
import type { BenchReport } from '../../report.js';
import { pairsNamed } from '../pairs.js';
import { abortOnSignals, CACHE, createMutex, folderOf, installAll } from '../prepare.js';
import type { PairOptions } from '../run-pair.js';
import { RECORDINGS, Runs } from '../runs.js';
import { planRows, type RowPlan } from './plan.js';
import { type PlayedRow, playRow } from './play-row.js';
import { type Calm, type FaultScore, scoreRow } from './score-row.js';
import { countScores, formatRow } from './summary.js';

export interface RowOptions {
  readonly jobs: number;
  readonly seed?: number;
  readonly replay?: boolean;
  readonly save?: boolean;
}

export interface RowRun extends PlayedRow {
  readonly scores: readonly FaultScore[];
}

const DEFAULT_SEED = 1;
/** By application and seed. */
const PLAYED_ROWS = new Runs<RowRun>(join(CACHE, 'rows'), 'gz');
/** By application. */
export const COMMITTED_ROWS = new Runs<RowRun>(join(RECORDINGS, '..', 'corpus-rows'));
const FROM_CALM = new Runs(join(RECORDINGS, 'current'));

const nameOfPlay = (application: string, seed: number): string => `${application}-seed-${seed}`;

/** Replays the committed recording of a pair, so that calm and row are judged by the same release of the rules. */
export function replayFromCalm(name: string): Calm {
  const cause = pairsNamed([name])[0]?.fault.cause;
  const observed = FROM_CALM.read().get(name);
  if (!cause || !observed) throw new Error(`${name} has no recording from calm: play it with --save first.`);
  return { cause, observed, messages: FROM_CALM.replay(name) };
}

/** The order and the pauses that a seed gives. */
export const listRows = (names: readonly string[], { seed = DEFAULT_SEED }: RowOptions): string[] =>
  planRows(pairsNamed(names), seed).flatMap(({ steps, leftOut }) => [
    ...steps.map(({ pair, pauseSeconds }) => `${pair.name}, then a pause of ${pauseSeconds} s`),
    ...leftOut.map(({ name, reason }) => `${name}: left out, because ${reason}`),
  ]);

export async function runRows(names: readonly string[], options: RowOptions): Promise<BenchReport> {
  const machine = options.replay ? {} : machineConditions();
  const runs = options.replay ? replayRows(names, options) : await playRows(names, options);
  const all = [...runs.values()];
  const scores = all.flatMap((run) => run.scores);
  return {
    bench: 'corpus in a row',
    conditions: {
      ...machine,
      seed: [...new Set(all.map(({ seed }) => seed))].join(', '),
      'highest load': Math.max(0, ...all.map(({ load }) => load)),
    },
    results: [
      ...[...runs].flatMap(([application, run]) => countScores(application, run.scores)),
      ...(runs.size > 1 ? countScores('all rows', scores) : []),
    ],
  };
}

function replayRows(names: readonly string[], { seed, save }: RowOptions): Map<string, RowRun> {
  const runs = seed === undefined ? COMMITTED_ROWS : PLAYED_ROWS;
  const saved = runs.read();
  const replayed = new Map<string, RowRun>();
  for (const application of new Set(pairsNamed(names).map((pair) => pair.application.name))) {
    const name = seed === undefined ? application : nameOfPlay(application, seed);
    const known = saved.get(name);
    if (known === undefined) continue;
    const messages = runs.replay(name);
    const run = { ...known, scores: scoreRow(known.faults, messages, replayFromCalm) };
    formatRow(run, messages, run.scores, known.scores).forEach(printLine);
    if (save) COMMITTED_ROWS.save(application, run, seed === undefined ? undefined : runs.recordingOf(name));
    replayed.set(application, run);
  }
  if (replayed.size === 0) throw new Error(`${runs.folder} has no such row: play it without --replay first.`);
  return replayed;
}

/** Sets the exit code 1 if a row has no result. */
async function playRows(names: readonly string[], options: RowOptions): Promise<Map<string, RowRun>> {
  if (names.length === 0) throw new Error('--in-a-row needs the name of an application, such as unleash.');
  const plans = planRows(pairsNamed(names), options.seed ?? DEFAULT_SEED);
  const empty = plans.find(({ steps }) => steps.length === 0);
  if (empty) throw new Error(`None of these faults of ${empty.application.name} fits into a row; --list says why.`);
  printLine(`corpus: about 100 s for each fault of a row; recordings go to ${PLAYED_ROWS.folder}`);
  await installAll(plans.map(({ application }) => application));
  const signal = abortOnSignals();
  const shared = { signal, exclusively: createMutex(), onMessage: (): void => undefined };
  const played = new Map<string, Played>();
  const queue = [...plans];
  const work = async (): Promise<void> => {
    for (let plan = queue.shift(); plan !== undefined && !signal.aborted; plan = queue.shift()) {
      const result = await tryPlay(plan, { ...shared, folder: folderOf(plan.application) });
      if (result !== null) played.set(plan.application.name, result);
    }
  };
  await Promise.all(Array.from({ length: options.jobs }, work));
  // Rows are judged only after all have ended, because a replay blocks this process and so stalls their customers.
  const runs = new Map([...played].map(([application, result]) => [application, keep(application, result, options)]));
  if (signal.aborted) throw new Error('Interrupted.');
  if (runs.size < plans.length) process.exitCode = 1;
  return runs;
}

type Played = Awaited<ReturnType<typeof playRow>>;

async function tryPlay(plan: RowPlan, options: PairOptions): Promise<Played | null> {
  try {
    return await playRow(plan, options);
  } catch (error) {
    if (!options.signal.aborted) printLine(`${plan.application.name} has no result: ${messageOf(error)}`);
    return null;
  }
}

/** Judges, saves and prints a live row. */
function keep(application: string, { row, messages, recording }: Played, { save }: RowOptions): RowRun {
  const run = { ...row, scores: scoreRow(row.faults, messages, replayFromCalm) };
  PLAYED_ROWS.save(nameOfPlay(application, row.seed), run, recording);
  if (save) COMMITTED_ROWS.save(application, run, recording);
  formatRow(row, messages, run.scores).forEach(printLine);
  return run;
}
