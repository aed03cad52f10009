/**
 * Replays the corpus with today's rules. `runs.jsonl` lists each known score, the misses too. After a change that is meant,
 * `npm run bench -- corpus --replay --save` shows and writes the new ones.
 *
 * @quick
 */
import { globSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { PAIRS, pairsNamed } from './pairs.js';
import { RECORDINGS, Runs } from './runs.js';
import { scoreOf } from './score/score.js';

describe.each(readdirSync(RECORDINGS))('recordings of the agent %s', (set) => {
  const runs = new Runs(join(RECORDINGS, set));

  test.each([...runs.read()])('%s has its known score', (name, run) => {
    const { verdict, falseAlarms, problems, severity, later, closed, seconds } = run.score;
    const replayed = scoreOf(pairsNamed([name])[0]!.fault.cause, run, runs.replay(name));
    expect(replayed).toMatchObject({ verdict, falseAlarms, problems, later, closed });
    expect(replayed.severity?.verdict).toBe(severity?.verdict);
    expect(replayed.lacks).toEqual(run.score.lacks);
    expect(replayed.blame).toEqual(run.score.blame);
    // A replay sends at its ticks, which are a second apart.
    expect(replayed.seconds ?? 0).toBeLessThanOrEqual((seconds ?? 0) + 1);
  });
});

test('every pair has a recording', () => {
  const runs = new Runs(join(RECORDINGS, 'current')).read();
  expect(PAIRS.map(({ name }) => name).filter((name) => !runs.has(name))).toEqual([]);
});

test('the recordings of the fleet and of the saga each take less than 2 MB, those of Strapi and Parse 1 MB, and all others 8 MB', () => {
  const bytesIn = (folders: string): number =>
    globSync(join(RECORDINGS, folders, '*.jsonl*')).reduce((sum, file) => sum + statSync(file).size, 0);
  expect(bytesIn('*/fleet')).toBeLessThan(2_000_000);
  expect(bytesIn('*/saga')).toBeLessThan(2_000_000);
  expect(bytesIn('*/{strapi,parse}')).toBeLessThan(1_000_000);
  expect(bytesIn('**') - bytesIn('*/{fleet,saga,strapi,parse}')).toBeLessThan(8_000_000);
});
