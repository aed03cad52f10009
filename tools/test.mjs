/**
 * What `npm test` runs once everything is built: the static checks and all tests against real servers, without a cache.
 *
 *   npm test                      everything but the long tier
 *   npm test -- agent PATH …      the tests of these projects, folders or files only
 *     --tier unit|io|e2e          only this tier
 *     -t TITLE                    only the tests whose title matches
 *     --times                     lists the time of every file
 *   npm run test:long [-- …]      the drills (`*.long.spec.ts`), one file at a time
 *     --rest                      those that have not passed on this commit's tree
 *
 * A missing server fails the run when CI is set, and is only reported otherwise.
 */
import { parseArgs } from 'node:util';
import { committedTree, hasPassed, rememberPassed } from './release/passed-tests.mjs';
import { jestCommand } from './test/jest.mjs';
import { isCi, Run } from './test/run.mjs';
import { selectSpecs } from './test/selection.mjs';
import { INTEGRATION_TESTS, projects, root } from './test/specs.mjs';
import { checkRepository, lintAndTypes } from './test/static-checks.mjs';
import { summarise } from './test/summary.mjs';
import { TARGETS, WORKERS } from './test/tiers.mjs';

const OPTIONS = {
  long: { type: 'boolean' },
  rest: { type: 'boolean' },
  times: { type: 'boolean' },
  tier: { type: 'string', multiple: true },
  title: { type: 'string', short: 't' },
};

/** Whole clusters run one at a time and mostly wait, so all other work runs beside them. */
async function runTiers(run, specs, { title, isWhole }) {
  const groups = Object.groupBy(specs, ({ file, tier }) => {
    if (tier === 'unit') return 'unit';
    return tier === 'e2e' && file.startsWith(`${INTEGRATION_TESTS}/`) ? 'clusters' : 'rest';
  });
  const jest = async (group, label, workers) => {
    const files = groups[group]?.map(({ file }) => file);
    if (files === undefined) return;
    if (group !== 'unit') await run.needServers();
    const count = files.length === 1 ? '1 file' : `${files.length} files`;
    await run.step(`${label}: ${count}`, jestCommand(group, files, { workers, title }));
  };
  const others = async () => {
    if (isWhole) {
      await checkRepository(run);
      await lintAndTypes(run);
    }
    await jest('unit', 'unit tests', WORKERS.unit);
    await jest('rest', 'io and e2e tests', WORKERS.io);
  };
  await Promise.all([others(), jest('clusters', 'e2e tests of whole clusters', 1)]);
}

async function runLong(run, specs, { title, remember }) {
  if (specs.length > 0) await run.needServers();
  for (const { file } of specs) {
    const hasPassedNow = await run.step(file, jestCommand(file, [file], { workers: WORKERS.long, title }));
    if (hasPassedNow && title === undefined) remember(file);
  }
}

async function main() {
  const { values, positionals: args } = parseArgs({ options: OPTIONS, allowPositionals: true });
  const { long: isLong, title } = values;
  const unknown = values.tier?.find((tier) => !Object.hasOwn(TARGETS, tier));
  if (unknown !== undefined) throw new Error(`--tier is unit, io or e2e, not '${unknown}'`);
  const chosen = selectSpecs(projects(), args, isLong ? ['long'] : (values.tier ?? Object.keys(TARGETS)));
  const specs = values.rest ? chosen.filter(({ file }) => !hasPassed(root, file)) : chosen;
  const isWhole = args.length === 0 && values.tier === undefined && title === undefined;
  const tree = committedTree(root);
  const run = new Run('test', { isSeedFixed: isCi });
  /** A pass counts for a release only with all servers, and if the checkout has not changed meanwhile. */
  const remember = (what) => {
    const isComplete = !run.isInterrupted && run.servers.every((server) => server.found);
    if (isComplete && tree !== null && committedTree(root) === tree) rememberPassed(root, what, tree);
  };
  if (values.rest)
    run.say(`${chosen.length - specs.length} of ${chosen.length} files have passed in this state already`);
  try {
    await (isLong ? runLong(run, specs, { title, remember }) : runTiers(run, specs, { title, isWhole }));
  } finally {
    await run.stopServers();
  }
  const files = specs.map(({ file }) => file);
  const slowest = values.times ? files.length : undefined;
  process.exitCode = summarise(run, files, { slowest, showsSkipped: title === undefined });
  if (process.exitCode === 0 && isWhole) remember(isLong ? 'test:long' : 'test');
}

await main().catch((error) => {
  console.error(`npm test: ${error.message}`);
  process.exitCode = 1;
});
