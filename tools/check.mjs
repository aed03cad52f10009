/**
 * `npm run check`: the static checks and the tests that a change affects, through Nx's graph and cache.
 *
 *   npm run check                 the change is what differs from the upstream branch, or else from HEAD
 *     --base REF                  what differs from REF
 *     --all                       every tier of every project; what is unchanged comes from the cache
 *     --dry-run                   only says what would run
 */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { planCheck } from './test/check-plan.mjs';
import { jestCommand, NX_RESULTS } from './test/jest.mjs';
import { NX, Run } from './test/run.mjs';
import { projects, root } from './test/specs.mjs';
import { checkProjects } from './test/static-checks.mjs';
import { summarise } from './test/summary.mjs';
import { TARGETS } from './test/tiers.mjs';

const OPTIONS = { base: { type: 'string' }, all: { type: 'boolean' }, 'dry-run': { type: 'boolean' } };
/** Reads every text of the repository, so it runs after any change and is never taken from the cache. */
const HINTS_SPEC = 'apps/cli/test/hints.spec.ts';
const TOOL_MS_MAX = 300_000;

const output = (program, args, options) =>
  execFileSync(program, args, { cwd: root, encoding: 'utf8', stdio: 'pipe', timeout: TOOL_MS_MAX, ...options });
const git = (...args) => output('git', args);

function mergeBase(ref) {
  try {
    return git('merge-base', 'HEAD', ref ?? '@{upstream}').trim();
  } catch (error) {
    if (ref === undefined) return 'HEAD';
    throw new Error(`--base ${ref}: ${error.stderr.trim() || 'it shares no commit with HEAD'}`, { cause: error });
  }
}

function changedFiles(base) {
  const listed =
    git('diff', '-z', '--name-only', '--no-renames', base) + git('ls-files', '-z', '-o', '--exclude-standard');
  return listed.split('\0').filter((file) => file !== '');
}

/** The tiers to run for each project's folder. */
function planOf(run, all, values) {
  if (values.all) return Object.fromEntries(all.map(({ folder }) => [folder, Object.keys(TARGETS)]));
  const base = mergeBase(values.base);
  const files = changedFiles(base);
  run.say(`${files.length === 1 ? '1 file differs' : `${files.length} files differ`} from ${base.slice(0, 8)}`);
  if (files.length === 0) return {};
  const args = [NX, 'show', 'projects', '--affected', '--json', `--base=${base}`];
  const names = JSON.parse(output(process.execPath, args, { env: run.env }));
  const affected = all.flatMap(({ name, folder }) => (names.includes(name) ? [folder] : []));
  return planCheck(files, affected);
}

function printPlan(all, plan) {
  const listOf = (tier, isPlanned) =>
    all
      .filter(({ folder, specs }) => plan[folder]?.includes(tier) === isPlanned && specs.some((s) => s.tier === tier))
      .map(({ name }) => name.replace('@muster/', ''))
      .join(', ');
  for (const tier of Object.keys(TARGETS)) console.log(`  ${tier}: ${listOf(tier, true) || 'none'}`);
  for (const tier of Object.keys(TARGETS))
    if (listOf(tier, false) !== '') console.log(`  left to \`npm run test:all\`, ${tier}: ${listOf(tier, false)}`);
}

/** Runs the plan, and returns the spec files that it holds. */
async function runPlan(run, all, plan) {
  const files = new Set([HINTS_SPEC]);
  const runTier = async (tier) => {
    const planned = all.filter(
      ({ folder, specs }) => plan[folder]?.includes(tier) && specs.some((s) => s.tier === tier),
    );
    if (planned.length === 0) return;
    for (const { specs } of planned) for (const spec of specs) if (spec.tier === tier) files.add(spec.file);
    run.passed.forget([...files]);
    if (tier !== 'unit') await run.needServers();
    const names = planned.map(({ name }) => name).join(',');
    const args = [NX, 'run-many', '-t', TARGETS[tier], '-p', names, '--outputStyle=static-failures-only'];
    await run.step(`${tier} tests`, { args });
  };
  const statics = async () => {
    const names = all.flatMap(({ name, folder }) => (folder in plan ? [name] : []));
    await checkProjects(run, names);
  };
  const tests = async () => {
    for (const tier of Object.keys(TARGETS)) await runTier(tier);
  };
  await Promise.all([statics(), tests()]);
  run.passed.forget([HINTS_SPEC]);
  await run.step('commands in texts exist', jestCommand(join(NX_RESULTS, 'uncached'), [HINTS_SPEC], { workers: 1 }));
  return [...files];
}

async function main() {
  const { values } = parseArgs({ options: OPTIONS });
  const run = new Run('check', { isSeedFixed: true, results: NX_RESULTS });
  const all = projects();
  const plan = planOf(run, all, values);
  if (Object.keys(plan).length === 0) return console.log('Nothing to check. `--base HEAD~1` checks the last commit.');
  printPlan(all, plan);
  if (values['dry-run']) return;
  let files;
  try {
    files = await runPlan(run, all, plan);
  } finally {
    await run.stopServers();
  }
  process.exitCode = summarise(run, files, { slowest: 0 });
}

await main().catch((error) => {
  console.error(`npm run check: ${error.message}`);
  process.exitCode = 1;
});
