/**
 * Replays recordings with today's rules. `runs.jsonl` lists each known score, the misses too. After a change that is meant,
 * `npm run bench -- corpus --replay --save` shows and writes the new ones.
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { pairsNamed, QUICK } from '../src/corpus/pairs.js';
import { RECORDINGS, Runs } from '../src/corpus/runs.js';
import type { Message } from '../src/corpus/score/messages.js';
import { scoreOf } from '../src/corpus/score/score.js';

/** Agents of release 1.1.1 do not classify their failures, so their recordings only have to open. */
export const UNSCORED = '1.1.1';
const OF_SAGA = ['saga/caught-constraint', 'saga/topic-dries-up', 'saga/hot-partition'];

/** Lists the recordings for which `npm test` has time: a cross-section, and those of older agents. */
export function listQuickRecordings(): [folder: string, pair: string][] {
  const isQuick = (folder: string, pair: string): boolean =>
    folder === 'current' ? QUICK.includes(pair) || OF_SAGA.includes(pair) : folder !== UNSCORED;
  return readdirSync(RECORDINGS).flatMap((folder) =>
    [...new Runs(join(RECORDINGS, folder)).read().keys()]
      .filter((pair) => isQuick(folder, pair))
      .map((pair): [string, string] => [folder, pair]),
  );
}

/** Returns the messages of the replay. */
export function expectKnownScore(folder: string, pair: string): Message[] {
  const runs = new Runs(join(RECORDINGS, folder));
  const run = runs.read().get(pair)!;
  const { verdict, falseAlarms, problems, severity, later, closed, seconds } = run.score;
  const messages = runs.replay(pair);
  const replayed = scoreOf(pairsNamed([pair])[0]!.fault.cause, run, messages);
  expect(replayed).toMatchObject({ verdict, falseAlarms, problems, later, closed });
  expect(replayed.severity?.verdict).toBe(severity?.verdict);
  expect(replayed.lacks).toEqual(run.score.lacks);
  expect(replayed.blame).toEqual(run.score.blame);
  // A replay sends at its ticks, which are a second apart.
  expect(replayed.seconds ?? 0).toBeLessThanOrEqual((seconds ?? 0) + 1);
  return messages;
}
