/**
 * The test commands, once everything is built. None of them uses a cache.
 *
 *   npm test                      the quick checks and tests; needs only Node
 *   npm run test:all              all static checks, and every tier but `long`, against real servers
 *     --without-quick             only what `npm test` leaves
 *   npm run test:long             the drills (`*.long.spec.ts`)
 *
 *   … -- agent PATH …             all tests of these projects, folders or files, quick or not
 *     --tier unit|io|e2e          all tests of this tier
 *     -t TITLE                    all tests whose title matches
 *     --times                     lists the time of every file
 *     --rest                      only what has not passed since it or the product changed
 *
 * A missing server fails the run when CI is set, and is only reported otherwise.
 */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { isCi, Run } from './test/run.mjs';
import { selectSpecs } from './test/selection.mjs';
import { projects, root } from './test/specs.mjs';
import { CHECKS, QUICK_CHECKS } from './test/static-checks.mjs';
import { runLong, runTiers } from './test/suites.mjs';
import { leftByQuick, summarise } from './test/summary.mjs';
import { TARGETS } from './test/tiers.mjs';

const OPTIONS = {
  all: { type: 'boolean' },
  'without-quick': { type: 'boolean' },
  long: { type: 'boolean' },
  rest: { type: 'boolean' },
  times: { type: 'boolean' },
  tier: { type: 'string', multiple: true },
  title: { type: 'string', short: 't' },
};

/** The static checks and specs that the arguments ask for. */
function choose(all, values, args) {
  const unknown = values.tier?.find((tier) => !Object.hasOwn(TARGETS, tier));
  if (unknown !== undefined) throw new Error(`--tier is unit, io or e2e, not '${unknown}'`);
  const specs = selectSpecs(all, args, values.long ? ['long'] : (values.tier ?? Object.keys(TARGETS)));
  const isWhole = !values.long && args.length === 0 && values.tier === undefined && values.title === undefined;
  const checks = isWhole ? CHECKS : [];
  const part = (isQuick) => ({
    checks: checks.filter((check) => QUICK_CHECKS.includes(check) === isQuick),
    specs: specs.filter((spec) => spec.isQuick === isQuick),
  });
  if (values['without-quick']) return part(false);
  return isWhole && !values.all ? { ...part(true), left: part(false) } : { checks, specs };
}

async function main() {
  const { values, positionals: args } = parseArgs({ options: OPTIONS, allowPositionals: true });
  const all = projects();
  const { left, ...chosen } = choose(all, values, args);
  const results = join(root, '.nx', 'test-runs', String(process.pid));
  const run = new Run('test', { isSeedFixed: isCi, results });
  const isDue = (name) => !values.rest || !run.passed.has(name);
  const [checks, specs] = [chosen.checks.filter(isDue), chosen.specs.filter(({ file }) => isDue(file))];
  if (values.rest)
    run.say(
      `${chosen.specs.length - specs.length} of ${chosen.specs.length} files have passed, and are unchanged since`,
    );
  try {
    await (values.long ? runLong : runTiers)(run, { checks, specs, title: values.title, isBrief: left !== undefined });
  } finally {
    await run.stopServers();
  }
  const files = specs.map(({ file }) => file);
  process.exitCode = summarise(run, files, {
    slowest: values.times ? files.length : undefined,
    showsSkipped: values.title === undefined,
    closing: left && leftByQuick(left, selectSpecs(all, [], ['long'])),
  });
  rmSync(results, { recursive: true, force: true });
}

await main().catch((error) => {
  console.error(`npm test: ${error.message}`);
  process.exitCode = 1;
});
