/** `npm run bench -- corpus`: plays or replays pairs, and counts the verdicts. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { messageOf } from '@muster/base';
import { programIn } from '@muster/testing';
import { busyLoops } from '../busy-loops.js';
import { machineConditions } from '../conditions.js';
import { printLine } from '../progress.js';
import type { BenchReport, BenchResult } from '../report.js';
import { advisesInsertedRollback, insertRelease } from './harmless-release.js';
import { APPLICATIONS, type Pair, PAIRS, pairsNamed, QUICK } from './pairs.js';
import { formatAlert } from './play/latency-peer.js';
import { printMessage } from './play/watch.js';
import { abortOnSignals, CACHE, createMutex, folderOf, installAll } from './prepare.js';
import { requireFleet, runIsolated } from './run-isolated.js';
import { type PairOptions, runPair } from './run-pair.js';
import { RECORDINGS, type Run, Runs } from './runs.js';
import { formatDetail } from './score/enough.js';
import { formatWindow } from './score/harm.js';
import { type Score, scoreOf } from './score/score.js';
import { blameRows, formatScore, totalRows, verdictRows } from './score/summary.js';

export interface CorpusOptions {
  readonly jobs: number;
  readonly busyLoops?: number;
  readonly quick?: boolean;
  readonly resume?: boolean;
  readonly replay?: boolean;
  readonly save?: boolean;
  readonly release?: string;
  readonly lead?: number;
}

const PLAYED = new Runs(join(CACHE, 'runs'), 'gz');
const COMMITTED = new Runs(join(RECORDINGS, 'current'));
const NAME_WIDTH = Math.max(...PAIRS.map(({ name }) => name.length));

const lineOf = (name: string, text: string): string => `${name.padEnd(NAME_WIDTH)}  ${text}`;
const chosen = (names: readonly string[], { quick }: CorpusOptions): Pair[] =>
  pairsNamed(names).filter(({ name }) => !quick || QUICK.includes(name));

function printPeer({ peer }: Run): void {
  if (peer) printLine(lineOf('  Prometheus', peer.map(formatAlert).join('; ')));
}

const answerOf = ({ fault: { cause } }: Pair): string =>
  cause === null
    ? 'no message'
    : `${cause.healsItself ? 'no message, or closes by itself and ' : ''}blames ${cause.parties.join(cause.isEach ? ' and ' : ' or ')}${cause.says ? `, and matches ${cause.says}` : ''}${cause.enough.map((one) => `; names ${formatDetail(one)}`).join('')}`;

/** Each pair with its right answer. */
export const listPairs = (names: readonly string[], options: CorpusOptions): string[] =>
  chosen(names, options)
    .map((pair) => lineOf(pair.name, answerOf(pair)))
    .toSorted();

/** Sets the exit code 1 if a pair has no result. */
export async function corpus(names: readonly string[], options: CorpusOptions): Promise<BenchReport> {
  const pairs = chosen(names, options);
  if (pairs.length === 0) throw new Error('None of these pairs is part of --quick.');
  const machine = options.replay ? {} : { ...machineConditions(), 'pairs at a time': options.jobs };
  const { runs, totals = [] } = options.replay ? replayAll(pairs, options) : { runs: await playAll(pairs, options) };
  const scoresOf = (some: readonly Pair[]) => some.flatMap(({ name }) => runs.get(name)?.score ?? []);
  const lacking = pairs.filter(({ name }) => !runs.has(name)).map(({ name }) => name);
  if (lacking.length > 0) process.exitCode = 1;
  const ofEach = APPLICATIONS.flatMap((one) =>
    verdictRows(one.name, scoresOf(pairs.filter(({ application }) => application === one))),
  );
  return {
    bench: 'corpus',
    conditions: {
      ...machine,
      'highest load': Math.max(0, ...pairs.map(({ name }) => runs.get(name)?.load ?? 0)),
      ...(lacking.length > 0 && { 'without a result': lacking.join(' ') }),
    },
    results: [
      ...ofEach.filter(({ value }) => value !== 0),
      ...blameRows('fleet', scoresOf(pairs)),
      ...totalRows('all pairs', scoresOf(pairs)),
      ...heartbeatRows(
        options.replay ? COMMITTED : PLAYED,
        pairs.filter(({ name }) => runs.has(name)),
      ),
      ...totals,
    ],
  };
}

function heartbeatRows(runs: Runs, pairs: readonly Pair[]): BenchResult[] {
  const sizes = pairs.flatMap(({ name }) => runs.heartbeatBytes(name));
  const value = sizes.reduce((sum, one) => sum + one, 0) / sizes.length;
  return sizes.length === 0
    ? []
    : [{ case: 'all pairs', metric: 'mean size of a heartbeat', unit: 'bytes', n: sizes.length, value }];
}

const isMiss = ({ verdict, blame }: Score): boolean =>
  blame?.isExact === false || (verdict !== 'right' && verdict !== 'no alarm');

/**
 * Returns the current recordings with today's scores, and the totals of all recordings, with the saved ones where they
 * differ. A recording of a released agent is shown only if its score changes.
 */
function replayAll(pairs: readonly Pair[], options: CorpusOptions): { runs: Map<string, Run>; totals: BenchResult[] } {
  const { save, release, lead = 0 } = options;
  if (save && release !== undefined) throw new Error('Scores with --release cannot be saved.');
  const inserted = { n: 0, value: 0 };
  const current = new Map<string, Run>();
  const scores: { readonly now: Score; readonly saved: Score }[] = [];
  for (const set of readdirSync(RECORDINGS)) {
    const runs = new Runs(join(RECORDINGS, set));
    for (const [name, known] of runs.read()) {
      const pair = pairs.find((one) => one.name === name);
      if (pair === undefined) continue;
      const { cause } = pair.fault;
      const rewrite =
        release === undefined ? undefined : insertRelease(runs.linesOf(name), cause, known.truth, release, lead);
      const messages = runs.replay(name, rewrite);
      if (rewrite) inserted.n += 1;
      if (advisesInsertedRollback(messages)) {
        inserted.value += 1;
        printLine(lineOf(name, 'advises to roll back the harmless release'));
      }
      const run = { ...known, score: scoreOf(cause, known, messages) };
      scores.push({ now: run.score, saved: known.score });
      const [now, before] = [formatScore(run.score), formatScore(known.score)];
      if (save) runs.save(name, run);
      if (set === 'current') current.set(name, run);
      else if (now === before) continue;
      if (pairs.length === 1) messages.forEach(printMessage);
      printLine(lineOf(name, now));
      if (isMiss(run.score)) printLine(lineOf('  wanted', answerOf(pair)));
      if (run.score.severity && run.score.severity.verdict !== 'right')
        printLine(lineOf('  customers', formatWindow(run.during)));
      if (now !== before) printLine(lineOf(`  was, in ${set}`, before));
      printPeer(run);
    }
  }
  const [now = [], saved = []] = (['now', 'saved'] as const).map((when) =>
    totalRows(
      'all recordings',
      scores.map((one) => one[when]),
    ),
  );
  const totals = now.flatMap((row) => {
    const old = saved.find(({ metric }) => metric === row.metric);
    return old === undefined || isDeepStrictEqual(old, row) ? [row] : [row, { ...old, peer: 'saved' }];
  });
  if (release !== undefined)
    totals.push({
      case: 'all recordings',
      metric: 'rollback of the harmless release',
      unit: 'of n pairs',
      ...inserted,
    });
  return { runs: current, totals };
}

async function playAll(pairs: readonly Pair[], options: CorpusOptions): Promise<Map<string, Run>> {
  const { jobs, resume, save } = options;
  if (!resume) PLAYED.remove(pairs.map(({ name }) => name));
  const done = PLAYED.read();
  const queue = pairs.filter(({ name }) => !done.has(name));
  printLine(`corpus: ${queue.length} to play, three to six minutes each; recordings go to ${PLAYED.folder}`);
  if (queue.some(({ fault }) => fault.hasPeer) && programIn('prometheus', process.env) === null)
    throw new Error('The slowdowns need prometheus on the PATH.');
  if (queue.some(({ fault }) => fault.needs?.fleet)) requireFleet();
  if (queue.length > 0) await installAll(queue.map(({ application }) => application));
  const signal = abortOnSignals();
  const shared = { signal, exclusively: createMutex(), onMessage: pairs.length === 1 ? printMessage : () => undefined };
  const work = async (): Promise<void> => {
    for (let pair = queue.shift(); pair !== undefined && !signal.aborted; pair = queue.shift())
      await playOne(pair, { ...shared, folder: folderOf(pair.application) });
  };
  const endLoops = busyLoops(options.busyLoops ?? 0);
  await Promise.all(Array.from({ length: jobs }, work)).finally(endLoops);
  if (signal.aborted) throw new Error('Interrupted. The same command with --resume plays the rest.');
  const all = PLAYED.read();
  for (const { name } of save ? pairs : []) {
    const run = all.get(name);
    if (run !== undefined) COMMITTED.save(name, run, PLAYED.recordingOf(name));
  }
  return all;
}

async function playOne(pair: Pair, options: PairOptions): Promise<void> {
  try {
    const { run, recording } = await (pair.fault.needs?.fleet ? runIsolated : runPair)(pair, options);
    PLAYED.save(pair.name, run, recording);
    printLine(lineOf(pair.name, formatScore(run.score)));
    printLine(lineOf('', formatWindow(run.during)));
    printPeer(run);
  } catch (error) {
    if (!options.signal.aborted) printLine(lineOf(pair.name, `does not count: ${messageOf(error)}`));
  }
}
