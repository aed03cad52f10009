/** The end of a run: the slowest files, what did not run and why, how to repeat each failure, and the counts. */
import { stripVTControlCharacters } from 'node:util';
import { resultsOf } from './results.mjs';
import { isCi } from './run.mjs';
import { QUICK_SECONDS_MAX, tierOf } from './tiers.mjs';

const SKIPPED_GROUPS_SHOWN = 40;
const SLOW_FILES_SHOWN = 5;
/** The end of a log may be all that is kept of it, so it repeats the start of each failure. */
const FAILURES_SHOWN = { count: 10, length: 400 };

/**
 * Prints the summary, whose last line is `N passed, N failed, N skipped`, and returns the exit code.
 * @param {import('./run.mjs').Run} run
 * @param {string[]} files the specs that were to run; one without a result counts as failed
 * @param {{ slowest?: number, showsSkipped?: boolean, closing?: string }} options `closing` precedes the counts.
 * @returns {number}
 */
export function summarise(run, files, { slowest = SLOW_FILES_SHOWN, showsSkipped = true, closing } = {}) {
  if (run.isInterrupted) return 130;
  const results = resultsOf(run.results, files);
  const missing = run.servers.filter((server) => !server.found);
  printSlowest(results, slowest);
  printSkipped(showsSkipped ? results : [], missing);
  printFailures(run, results);
  if (closing !== undefined) console.log(`\n${closing}`);
  const sum = (count) => results.reduce((total, result) => total + count(result), 0);
  const failed = sum((result) => result.failed);
  console.log(`\n${process.uptime().toFixed(0)} s`);
  console.log(
    `${sum(({ passed }) => passed)} passed, ${failed} failed, ${sum(({ skipped }) => skipped.length)} skipped`,
  );
  return failed === 0 && run.failedSteps.length === 0 && !(isCi && missing.length > 0) ? 0 : 1;
}

/** @param {number} count @param {string} noun @returns {string} */
export const counted = (count, noun) => `${count} ${noun}${count === 1 ? '' : 's'}`;

/**
 * What `npm test` leaves to which command.
 * @param {{ checks: string[], specs: import('./tiers.mjs').Spec[] }} left @param {unknown[]} long @returns {string}
 */
export function leftByQuick({ checks, specs }, long) {
  const countOf = (tier) => specs.filter((spec) => spec.tier === tier).length;
  return `Left to \`npm run test:all\`:
  ${counted(countOf('unit'), 'unit file')} with the tag @slow, which take more than ${QUICK_SECONDS_MAX} s each
  ${countOf('io')} io and ${counted(countOf('e2e'), 'e2e file')}, on real Kafka, PostgreSQL, Redis and Chromium
  ${counted(checks.length, 'check')}: ${checks.join('; ')}
Left to \`npm run test:long\`:
  ${counted(long.length, 'file')} of drills`;
}

function printSlowest(results, count) {
  const slowest = results.toSorted((one, other) => other.runtimeMs - one.runtimeMs).slice(0, count);
  if (slowest.length > 1) console.log('\nTook longest:');
  for (const { file, runtimeMs } of slowest.length > 1 ? slowest : [])
    console.log(`  ${(runtimeMs / 1000).toFixed(1).padStart(6)} s  ${file}`);
}

function printSkipped(results, missing) {
  const places = results.flatMap(({ file, skipped }) => skipped.map((group) => `${file}: ${group}`));
  const groups = [...Map.groupBy(places, (place) => place)];
  if (groups.length === 0 && missing.length === 0) return;
  console.log('\nNot run:');
  for (const [place, tests] of groups.slice(0, SKIPPED_GROUPS_SHOWN)) console.log(`  ${tests.length} of ${place}`);
  if (groups.length > SKIPPED_GROUPS_SHOWN) console.log(`  and ${groups.length - SKIPPED_GROUPS_SHOWN} groups more`);
  if (missing.length === 0) return console.log('Why: the tests themselves skipped them; no server was missing.');
  for (const { kind, reasons } of missing) {
    console.log(`Why: no ${kind} was found`);
    for (const reason of reasons) console.log(`  ${reason}`);
  }
  console.log(isCi ? 'CI is set, so this is a failure.' : 'Set CI=true to make this a failure.');
}

function printFailures({ failedSteps, seed }, results) {
  const files = results.filter(({ failed }) => failed > 0).map(({ file }) => file);
  if (failedSteps.length > 0) console.log(`\nFailed: ${failedSteps.map(({ title }) => title).join('; ')}`);
  for (const failure of results.flatMap(({ failures = [] }) => failures).slice(0, FAILURES_SHOWN.count))
    console.log(`  ● ${stripVTControlCharacters(failure).replaceAll(/\s+/g, ' ').slice(0, FAILURES_SHOWN.length)}`);
  const script = files.some((file) => tierOf(file) === 'long') ? 'npm run test:long' : 'npm test';
  const commands = failedSteps.flatMap(({ repeat }) => repeat ?? []);
  if (files.length > 0) commands.push(`MUSTER_PROPERTY_SEED=${seed} ${script} -- ${files.join(' ')}`);
  if (commands.length > 0) console.log(`\nTo repeat:\n  ${commands.join('\n  ')}`);
}
