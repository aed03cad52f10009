/** Runs spec files through jest, each tier in the way that suits it, and records those that pass. */
import { join } from 'node:path';
import { jestCommand, workers } from './jest.mjs';
import { resultsOf, wholePasses } from './results.mjs';
import { sideBySide } from './run.mjs';
import { INTEGRATION_TESTS } from './specs.mjs';
import { runChecks } from './static-checks.mjs';
import { counted } from './summary.mjs';
import { longSchedule } from './tiers.mjs';

/**
 * @typedef {import('./run.mjs').Run} Run
 * @typedef {import('./tiers.mjs').Spec} Spec
 * @typedef {{ checks: string[], specs: Spec[], title?: string, isBrief?: boolean }} Plan
 *   `title` runs only the tests that match it; `isBrief` prints progress instead of a line for each file.
 */

/** Whole clusters run one at a time and mostly wait, so all other work runs beside them. The few quick files that are
 * no unit tests take long each, and start at once so that no core is idle at the end.
 * @param {Run} run @param {Plan} plan @returns {Promise<void>} */
export async function runTiers(run, { checks, specs, title, isBrief }) {
  const groups = Object.groupBy(specs, ({ file, tier, isQuick, isAlone }) => {
    if (isAlone) return 'alone';
    if (tier === 'unit') return 'unit';
    if (isQuick) return 'quick';
    return tier === 'e2e' && file.startsWith(`${INTEGRATION_TESTS}/`) ? 'clusters' : 'rest';
  });
  const runGroup = async (name, label, count) => {
    if (groups[name] === undefined) return;
    const options = { name, workers: count, title, progress: isBrief ? label : undefined };
    await runJest(run, `${label}: ${counted(groups[name].length, 'file')}`, groups[name], options);
  };
  const others = async () => {
    await runChecks(run, checks);
    await runGroup('unit', 'unit tests', workers('unit'));
    await runGroup('rest', 'io and e2e tests', workers('io'));
  };
  const oneAtATime = async () => {
    await runGroup('quick', 'quick io and e2e tests', 1);
    await runGroup('clusters', 'e2e tests of whole clusters', 1);
  };
  await Promise.all([others(), oneAtATime()]);
  await runGroup('alone', 'e2e tests that need the machine', 1);
}

/** @param {Run} run @param {Plan} plan @returns {Promise<void>} */
export async function runLong(run, { specs, title }) {
  const { together, alone } = longSchedule(specs);
  let started = 0;
  const runFile = (spec, output) => {
    const label = `${spec.file} (${++started} of ${specs.length})`;
    return runJest(run, label, [spec], { name: spec.file, workers: 1, title, output });
  };
  await sideBySide(together, workers('long'), (spec) => runFile(spec, together.length > 1 ? 'at-end' : 'live'));
  for (const spec of alone) await runFile(spec, 'live');
}

const needsServers = ({ tier, isQuick }) => tier !== 'unit' && !isQuick;

async function runJest(run, label, specs, { name, output, ...options }) {
  if (specs.some(needsServers)) await run.needServers();
  if (run.isInterrupted) return;
  const files = specs.map(({ file }) => file);
  run.passed.forget(files);
  const hasSucceeded = await run.step(label, { ...jestCommand(join(run.results, name), files, options), output });
  // Without a server, some specs define fewer tests and skip none.
  const hasServers = run.servers.every(({ found }) => found);
  const complete = specs.filter((spec) => hasServers || !needsServers(spec)).map(({ file }) => file);
  const passes = wholePasses(resultsOf(run.results, files), { hasSucceeded });
  run.passed.remember(passes.filter((file) => complete.includes(file)));
}
