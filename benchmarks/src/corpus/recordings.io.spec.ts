/**
 * Replays a cross-section of the corpus with today's rules.
 *
 * @quick
 */
import { globSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expectKnownScore, listQuickRecordings, UNSCORED } from '../../testing/known-scores.js';
import { PAIRS } from './pairs.js';
import { RECORDINGS, Runs } from './runs.js';

test.each(listQuickRecordings())('in the recordings %s, %s has its known score', (folder, pair) => {
  expectKnownScore(folder, pair);
});

test('the recordings of the oldest agents open, and their faults are reported', () => {
  const runs = new Runs(join(RECORDINGS, UNSCORED));
  expect([...runs.read().keys()].flatMap((pair) => runs.replay(pair))).not.toEqual([]);
});

test('every pair has a recording', () => {
  const runs = new Runs(join(RECORDINGS, 'current')).read();
  expect(PAIRS.map(({ name }) => name).filter((name) => !runs.has(name))).toEqual([]);
});

test('the recordings of the fleet, the saga, Ghost, NocoDB, Manifest and `mixed` each take less than 2 MB, those of Strapi and Parse 1 MB, those of PostGraphile 1 MB, all others 7.525 MB, and their scores 0.55 MB', () => {
  const bytesIn = (folders: string): number =>
    globSync(join(RECORDINGS, folders, '*.jsonl.*')).reduce((sum, file) => sum + statSync(file).size, 0);
  expect(bytesIn('*/fleet')).toBeLessThan(2_000_000);
  expect(bytesIn('*/saga')).toBeLessThan(2_000_000);
  expect(bytesIn('*/ghost')).toBeLessThan(2_000_000);
  expect(bytesIn('*/nocodb')).toBeLessThan(2_000_000);
  expect(bytesIn('*/manifest')).toBeLessThan(2_000_000);
  expect(bytesIn('*/mixed')).toBeLessThan(2_000_000);
  expect(bytesIn('*/{strapi,parse}')).toBeLessThan(1_000_000);
  expect(bytesIn('*/postgraphile')).toBeLessThan(1_000_000);
  expect(bytesIn('**') - bytesIn('*/{fleet,saga,ghost,nocodb,manifest,mixed,strapi,parse,postgraphile}')).toBeLessThan(
    7_525_000,
  );
  expect(
    globSync(join(RECORDINGS, '*', 'runs.jsonl')).reduce((sum, file) => sum + statSync(file).size, 0),
  ).toBeLessThan(550_000);
});
