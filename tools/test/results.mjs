/** What `reporter.mjs` has written about each spec, and what counts as a pass. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** @typedef {{ file: string, runtimeMs: number, passed: number, failed: number, failures?: string[], skipped: string[] }} Result */

/**
 * @param {string} folder
 * @param {string[]} files the specs that were to run; one without a result counts as failed
 * @returns {Result[]}
 */
export function resultsOf(folder, files) {
  const names = existsSync(folder) ? readdirSync(folder, { recursive: true, encoding: 'utf8' }) : [];
  const results = names
    .filter((name) => name.endsWith('.json'))
    .flatMap((name) => JSON.parse(readFileSync(join(folder, name), 'utf8')));
  // A spec may have a cached result and a new one; a failure wins.
  results.sort((one, other) => one.failed - other.failed);
  const written = new Map(results.map((result) => [result.file, result]));
  return files.map((file) => written.get(file) ?? { file, runtimeMs: 0, passed: 0, failed: 1, skipped: [] });
}

/**
 * The files of one call of jest in which every test ran and passed.
 * @param {Result[]} results @param {{ hasSucceeded: boolean }} jest @returns {string[]}
 */
export function wholePasses(results, { hasSucceeded }) {
  // A failure outside the tests may be any file's.
  if (!hasSucceeded && results.every(({ failed }) => failed === 0)) return [];
  return results.filter(({ failed, skipped }) => failed === 0 && skipped.length === 0).map(({ file }) => file);
}
