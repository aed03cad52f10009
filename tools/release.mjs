/**
 * Makes a release in this checkout, and pushes nothing.
 *
 *   npm run release -- minor               or patch, major, or a version such as 0.2.0
 *   npm run release -- minor --dry-run     checks and shows all of it, changes nothing
 *
 * Checks the checkout, its changelog, versions and public surface. Runs the tests that have not passed on this
 * product. Then writes version, changelog and surface, makes the packages, the chart and the image, commits and tags. One more
 * commit gives the checkout the version that it has until the next release.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { missingPrograms, writeArtifacts } from './release/artifacts.mjs';
import { notesOf, unreleased, withRelease } from './release/changelog.mjs';
import { refusals } from './release/refusals.mjs';
import {
  compareVersions,
  placesOfVersion,
  statedVersion,
  strayVersions,
  versionAfter,
  wantedVersion,
  writeVersion,
} from './release/version.mjs';
import { PassedTests } from './test/passed-tests.mjs';
import { projects } from './test/specs.mjs';
import { CHECKS } from './test/static-checks.mjs';

const root = resolve(import.meta.dirname, '..');
const CHANGELOG = 'CHANGELOG.md';
const TEST_SCRIPTS = { 'test:all': '--all', 'test:long': '--long' };
const SURFACE = join('tools', 'surface', 'main.mjs');
const SURFACE_FILES = ['tools/surface/baseline.json', 'tools/surface/exceptions.json'];

const say = (text) => console.log(text);
const lines = (text) => text.split('\n').filter((line) => line !== '');
const changedFiles = () => lines(git('status', '--porcelain')).map((line) => line.slice(3));
const readChangelog = () => readFileSync(join(root, CHANGELOG), 'utf8');
const nameOf = (script) => `npm run ${script}`;
const today = () => new Date().toISOString().slice(0, 10);
const node = (args, options) => spawnSync(process.execPath, args, { cwd: root, encoding: 'utf8', ...options });

function git(...args) {
  const { status, stdout, stderr } = spawnSync('git', args, { cwd: root, encoding: 'utf8' });
  if (status === 0) return stdout.trimEnd();
  throw new Error(`git ${args[0]} refuses: ${lines(stderr ?? '').join(' ')}`);
}

function readArguments() {
  try {
    const { values, positionals } = parseArgs({ options: { 'dry-run': { type: 'boolean' } }, allowPositionals: true });
    if (positionals.length === 1) return { wanted: positionals[0], isDryRun: values['dry-run'] === true };
  } catch {
    // An unknown option gets the usage message below.
  }
  throw new Error('say which release: npm run release -- patch|minor|major|VERSION [--dry-run]');
}

function inspectCheckout(wanted) {
  const released = [...readChangelog().matchAll(/^## \[(\d+\.\d+\.\d+)\]/gm)].map(([, version]) => version);
  return {
    wanted,
    last: released.toSorted(compareVersions).at(-1),
    current: statedVersion(root),
    tags: lines(git('tag', '--list')),
    branch: git('branch', '--show-current'),
    changed: changedFiles(),
    strays: strayVersions(root),
    unreleased: unreleased(readChangelog()),
  };
}

/** Refuses changes that break programs written for the last release. */
function surfaceRefusals() {
  const { status, stdout, stderr } = node([SURFACE]);
  if (status === 0) {
    say(`  ✓ ${lines(stdout).at(-1)}`);
    return [];
  }
  say(stderr.trimEnd());
  return ['the public surface has lost what is listed above: give it back, or do as tools/surface/README.md says'];
}

/** The checks and specs of a script that have no pass which still counts. */
function unpassed(script) {
  const passed = new PassedTests(root);
  const isLong = script === 'test:long';
  const specs = projects().flatMap((project) => project.specs.filter(({ tier }) => (tier === 'long') === isLong));
  return [...(isLong ? [] : CHECKS), ...specs.map(({ file }) => file)].filter((name) => !passed.has(name));
}

/** Runs what has no pass which still counts. A missing server and a skipped test are failures. */
function test() {
  for (const [script, flag] of Object.entries(TEST_SCRIPTS)) {
    if (unpassed(script).length === 0) continue;
    say(`\n${nameOf(script)}, which has not passed in this state yet`);
    const { status } = node([join('tools', 'run.cjs'), '--test', flag, '--rest'], {
      stdio: 'inherit',
      env: { ...process.env, CI: 'true' },
    });
    if (status !== 0) throw new Error(`${nameOf(script)} failed: mend what it names above, commit that, and try again`);
    if (changedFiles().length > 0)
      throw new Error('files were changed while the tests ran: commit or stash them, and try again');
    const skipping = unpassed(script);
    if (skipping.length > 0)
      throw new Error(`tests were skipped in ${skipping.join(', ')}: install what they name above, and try again`);
  }
}

/** Rolls back if any step up to the commit fails. */
async function commitRelease(version, folder) {
  const files = [...placesOfVersion(root), CHANGELOG, ...SURFACE_FILES];
  try {
    writeFileSync(join(root, CHANGELOG), withRelease(readChangelog(), version, today()));
    writeVersion(root, version);
    const { status, stderr } = node([SURFACE, '--write']);
    if (status !== 0) throw new Error(`the public surface could not be written: ${stderr.trim()}`);
    const packages = await writeArtifacts(root, folder, { version });
    git('add', '--', ...files);
    git('commit', '--quiet', '--message', `Release ${version}`);
    return packages;
  } catch (error) {
    git('reset', '--quiet');
    git('checkout', '--quiet', 'HEAD', '--', ...files);
    throw new Error(`${error.message} (nothing is committed, and the files are as they were)`);
  }
}

async function release(version) {
  test();
  const folder = join('dist', `muster-${version}`);
  const packages = await commitRelease(version, join(root, folder));
  // Verbatim, because git would take the headings for comments.
  const notes = notesOf(readChangelog(), version);
  git('tag', '--annotate', '--cleanup=verbatim', '--message', `Muster ${version}\n\n${notes}\n`, `v${version}`);
  const next = versionAfter(version);
  writeVersion(root, next);
  git('commit', '--quiet', '--message', `Begin ${next}`, '--', ...placesOfVersion(root));
  say(`\nMuster ${version} is committed and tagged here, and nothing has left this machine.\n`);
  printPackages(packages, folder);
  printPushSteps(version);
}

/** The dry run: prints the steps, and packs into a temporary folder. */
async function rehearse(version) {
  const folder = mkdtempSync(join(tmpdir(), 'muster-release-'));
  try {
    const packages = await writeArtifacts(root, folder, { version, withImage: false });
    const missing = Object.keys(TEST_SCRIPTS).filter((script) => unpassed(script).length > 0);
    say('\nWithout --dry-run this would');
    if (missing.length > 0) say(`  run ${missing.map(nameOf).join(' and ')}`);
    say(`  write ${version} into ${placesOfVersion(root).length} files, and a new baseline of the public surface`);
    say(`  give the ${CHANGELOG} a heading: ## [${version}] - ${today()}`);
    say(`  build the image muster:${version}`);
    say(`  commit "Release ${version}", tag v${version}, and commit "Begin ${versionAfter(version)}"\n`);
    printPackages(packages, join('dist', `muster-${version}`));
    printPushSteps(version);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function printPackages(packages, folder) {
  for (const { filename, size } of packages) say(`  ${join(folder, filename)}  ${Math.ceil(size / 1000)} kB`);
}

function printPushSteps(version) {
  const remote = lines(git('remote'))[0] ?? 'REMOTE';
  say(`
To publish it, push the tag. That starts .github/workflows/release.yml.
  git push --atomic ${remote} main v${version}`);
}

async function main() {
  const { wanted, isDryRun } = readArguments();
  const facts = inspectCheckout(wanted);
  const version = wantedVersion(facts.last, wanted);
  say(version === null ? 'No release' : `Muster ${version}, after ${facts.last}`);
  const reasons = refusals(facts);
  const missing = missingPrograms({ withImage: !isDryRun });
  if (missing.length > 0) throw new Error(missing.join('; '));
  if (reasons.length === 0 || isDryRun) reasons.push(...surfaceRefusals());
  for (const reason of reasons) say(`  ✗ ${reason}`);
  if (isDryRun && version !== null) await rehearse(version);
  if (reasons.length > 0) process.exitCode = 1;
  else if (!isDryRun) await release(version);
}

await main().catch((error) => {
  console.error(`npm run release: ${error.message}`);
  process.exitCode = 1;
});
