/**
 * What `npm test` runs once everything is built: boundaries, lint, types, documents, then all tests against real
 * servers.
 *
 *   npm test                      everything
 *   npm test -- messaging agent   the tests of these projects only
 *   npm run test:long [-- …]      the drills that `npm test` leaves out (`*.long.spec.ts`), one file at a time
 *   npm run test:long -- --rest   those of them that have not passed on this commit's tree
 *
 * The last line is always `N passed, N failed, N skipped`; the lines before it say which tests did not run and why, and
 * which files took longest.
 * A missing server fails the run when CI is set, and is only told otherwise.
 */
import { spawn } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { delimiter, dirname, join, relative, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { findServer, SERVER_ENV, SERVER_KINDS } from '@muster/test-servers';
import { committedTree, hasPassed, rememberPassed } from './release/passed-tests.mjs';
import { workspaceFolders } from './workspace.mjs';

const root = resolve(dirname(fileURLToPath(import.meta.url)), '..');
const results = join(root, '.nx', 'test-results');
const nx = join(root, 'node_modules', 'nx', 'dist', 'bin', 'nx.js');
const isCi = !['', '0', 'false', undefined].includes(process.env.CI);
/** This project times whole clusters, so it runs alone, after the others. */
const ALONE = '@muster/integration-tests';
const STOP_GRACE_MS = 10_000;
const isLong = process.argv[2] === '--long';
const REST = '--rest';
const isRest = isLong && process.argv.includes(REST);
const LONG_SPEC = '.long.spec.ts';
/** A longer step is a hang, even on a busy machine. On an idle one, all of `npm test` takes a quarter of this. */
const STEP_MS_MAX = 60 * 60_000;
const SKIPPED_GROUPS_SHOWN = 40;
const SLOW_FILES_SHOWN = 5;

const startedMs = performance.now();
const say = (text) => console.log(`\n[test ${((performance.now() - startedMs) / 1000).toFixed(0)} s] ${text}`);
// The targets in nx.json say `node`: it has to be the one that runs this, whatever else is on the PATH.
const path = `${dirname(process.execPath)}${delimiter}${process.env.PATH}`;
// Nx would force colours on all tasks, even when output goes to a file.
const colour = process.stdout.isTTY ? {} : { FORCE_COLOR: '0' };
const env = {
  ...process.env,
  ...colour,
  PATH: path,
  NX_DAEMON: 'false',
  NX_TUI: 'false',
  MUSTER_TEST_RESULTS: results,
  MUSTER_TEST_LONG: isLong ? '1' : '0',
};
const failedSteps = [];
let running = null;
let servers = [];
let interruptedBy = null;

/** Every project of the workspace that has tests of the kind that this run is about, by package name. */
function projectsWithTests() {
  return workspaceFolders(root)
    .map((folder) => join(root, folder))
    .map((folder) => ({
      folder,
      name: JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')).name,
      specs: specsIn(folder).map((file) => relative(root, file)),
    }))
    .filter(({ specs }) => specs.length > 0);
}

function projectsCalled(words) {
  const all = projectsWithTests();
  const isCalled = (name, word) => name === word || name === `@muster/${word}`;
  const unknown = words.filter((word) => !all.some(({ name }) => isCalled(name, word)));
  if (unknown.length > 0) {
    const known = all.map(({ name }) => name.replace('@muster/', '')).join(', ') || 'none';
    const kind = isLong ? 'long tests' : 'tests';
    throw new Error(`no project with ${kind} is called ${unknown.join(' or ')}; there are: ${known}`);
  }
  return words.length === 0 ? all : all.filter(({ name }) => words.some((word) => isCalled(name, word)));
}

function specsIn(folder) {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const file = join(folder, entry.name);
    if (entry.isDirectory()) return ['node_modules', 'dist'].includes(entry.name) ? [] : specsIn(file);
    return entry.name.endsWith('.spec.ts') && entry.name.endsWith(LONG_SPEC) === isLong ? [file] : [];
  });
}

function withoutPassed(projects) {
  const count = (some) => some.flatMap(({ specs }) => specs).length;
  const rest = projects
    .map((project) => ({ ...project, specs: project.specs.filter((spec) => !hasPassed(root, spec)) }))
    .filter(({ specs }) => specs.length > 0);
  say(`${count(projects) - count(rest)} of ${count(projects)} files have passed in this state already`);
  return rest;
}

/** A pass counts for a release only with all servers, and if the checkout is still at `tree`. */
function remember(what, tree) {
  const isWhole = interruptedBy === null && servers.every((server) => server.found);
  if (isWhole && tree !== null && committedTree(root) === tree) rememberPassed(root, what, tree);
}

/** Runs a step in its own process group, so that its children can be stopped too. Resolves with its success. */
function step(title, args) {
  if (interruptedBy !== null) return Promise.resolve(false);
  say(title);
  return new Promise((done) => {
    running = spawn(process.execPath, args, {
      cwd: root,
      env,
      stdio: ['ignore', 'inherit', 'inherit'],
      detached: true,
    });
    const limit = setTimeout(() => {
      failedSteps.push(`${title} took more than ${STEP_MS_MAX / 60_000} minutes`);
      endGroup();
    }, STEP_MS_MAX);
    running.once('close', (code) => {
      clearTimeout(limit);
      running = null;
      if (code !== 0) failedSteps.push(title);
      done(code === 0);
    });
  });
}

/** Sends SIGTERM to the step's process group, and SIGKILL after the grace period. */
function endGroup() {
  const group = running?.pid;
  if (group === undefined) return;
  const send = (signal) => {
    try {
      process.kill(-group, signal);
    } catch {
      // The group has ended in the meantime, which is what was wanted.
    }
  };
  send('SIGTERM');
  setTimeout(() => send('SIGKILL'), STOP_GRACE_MS).unref();
}

function interrupt(signal) {
  if (interruptedBy !== null) return;
  interruptedBy = signal;
  say(`${signal}: stopping what was started`);
  endGroup();
}

const lookFor = (kind) => findServer(kind, { env: process.env, onProgress: (text) => say(text) });

/** In CI, where a missing server fails the run, retries servers that started too slowly or failed to download. */
async function foundServers(search) {
  return Promise.all(
    (await search).map((server) => (server.found || !isCi || interruptedBy !== null ? server : lookFor(server.kind))),
  );
}

function tellServers() {
  say('servers for the tests');
  for (const server of servers) {
    const name = SERVER_ENV[server.kind];
    delete env[name];
    if (!server.found) {
      console.log(`  ${server.kind}: none`);
      continue;
    }
    env[name] = server.url;
    console.log(`  ${server.kind}: ${server.foundBy}, ${server.detail}`);
    // Report a variable that names an unreachable server, even if another was found.
    for (const reason of server.passedOver.filter((text) => process.env[name] && text.startsWith('environment')))
      console.log(`    passed over ${reason}`);
  }
}

async function runTests(projects, tree) {
  rmSync(results, { recursive: true, force: true });
  mkdirSync(results, { recursive: true });
  const reporters = ['--reporters=default', `--reporters=${join(root, 'tools', 'test-reporter.mjs')}`];
  const how = ['--skip-nx-cache', '--outputStyle=stream-without-prefixes', '--'];
  const run = (title, names, parallel, files = []) =>
    step(title, [
      nx,
      'run-many',
      '-t',
      'test',
      '-p',
      names.join(','),
      `--parallel=${parallel}`,
      ...how,
      ...files,
      ...reporters,
    ]);
  const names = projects.map((project) => project.name);
  if (isLong) {
    for (const { name, specs } of projects)
      for (const spec of specs) if (await run(spec, [name], 1, [join(root, spec)])) remember(spec, tree);
    return;
  }
  const together = names.filter((name) => name !== ALONE);
  if (together.length > 0)
    await run(`tests of ${together.length === 1 ? together[0] : `${together.length} projects`}`, together, 2);
  if (names.includes(ALONE)) await run('integration tests', [ALONE], 1);
}

/** The counts of each run of jest. A project without counts did not finish, which is a failure. */
function collect(projects) {
  const files = readdirSync(results).map((name) => JSON.parse(readFileSync(join(results, name), 'utf8')));
  return projects.flatMap(({ folder, name }) => {
    const runs = files.filter((file) => file.rootDir === folder).map((run) => ({ name, ...run }));
    return runs.length > 0 ? runs : [{ name, passed: 0, failed: 1, skipped: [], isLost: true }];
  });
}

function tellSkipped(counts) {
  const groups = new Map();
  for (const { name, skipped } of counts) {
    for (const { file, group } of skipped) {
      const where = `${name} ${file}: ${group}`;
      groups.set(where, (groups.get(where) ?? 0) + 1);
    }
  }
  const missing = servers.filter((server) => !server.found);
  if (groups.size === 0 && missing.length === 0) return;
  console.log('\nNot run:');
  for (const [where, count] of [...groups].slice(0, SKIPPED_GROUPS_SHOWN)) console.log(`  ${count} of ${where}`);
  if (groups.size > SKIPPED_GROUPS_SHOWN) console.log(`  and ${groups.size - SKIPPED_GROUPS_SHOWN} groups more`);
  if (missing.length === 0) console.log('Why: the tests themselves skipped them; all servers were there.');
  for (const { kind, reasons } of missing) {
    console.log(`Why: no ${kind} was found, ${SERVER_ENV[kind]} stayed empty`);
    for (const reason of reasons) console.log(`  ${reason}`);
  }
  if (missing.length > 0)
    console.log(isCi ? 'CI is set, so this is a failure.' : 'Set CI=true to make this a failure.');
}

/** Lists the slowest files, so that authors notice when they add to them. */
function tellSlowest(counts) {
  const files = counts.flatMap(({ name, files: ran = [] }) => ran.map((file) => ({ ...file, name })));
  const slowest = files.toSorted((a, b) => b.runtimeMs - a.runtimeMs).slice(0, SLOW_FILES_SHOWN);
  if (slowest.length > 0) console.log('\nTook longest:');
  for (const { name, file, runtimeMs } of slowest)
    console.log(`  ${(runtimeMs / 1000).toFixed(1).padStart(6)} s  ${name} ${file}`);
}

function summarise(projects) {
  const counts = collect(projects);
  const sum = (count) => counts.reduce((total, project) => total + count(project), 0);
  for (const { name } of counts.filter((project) => project.isLost)) failedSteps.push(`${name} ended without a result`);
  tellSlowest(counts);
  tellSkipped(counts);
  if (failedSteps.length > 0) console.log(`\nFailed: ${failedSteps.join('; ')}`);
  const failed = sum((project) => project.failed);
  console.log(`\n${((performance.now() - startedMs) / 1000).toFixed(0)} s`);
  console.log(
    `${sum((project) => project.passed)} passed, ${failed} failed, ${sum((project) => project.skipped.length)} skipped`,
  );
  const isIncomplete = isCi && servers.some((server) => !server.found);
  return failed === 0 && failedSteps.length === 0 && !isIncomplete ? 0 : 1;
}

async function main() {
  const wanted = process.argv.slice(isLong ? 3 : 2).filter((word) => !isRest || word !== REST);
  const projects = isRest ? withoutPassed(projectsCalled(wanted)) : projectsCalled(wanted);
  const tree = committedTree(root);
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => interrupt(signal));
  const search = Promise.all(SERVER_KINDS.map(lookFor));
  if (wanted.length === 0 && !isLong) {
    await step('boundaries', [join(root, 'tools', 'check-boundaries.mjs')]);
    const bin = (name) => join(root, 'node_modules', name, 'bin', name);
    await step('all code has the form that `npm run format` gives', [bin('oxfmt'), '--check']);
    await step('lint of tools and examples', [
      bin('oxlint'),
      '--deny-warnings',
      'tools',
      'examples',
      'jest.preset.mjs',
    ]);
    await step('lint and types', [nx, 'run-many', '-t', 'lint', 'typecheck', '--parallel=2', '--outputStyle=static']);
    await step('dashboards are what their sources say', [join(root, 'tools', 'dashboards.mjs'), '--check']);
    await step('kubernetes/ is what its sources say', [join(root, 'tools', 'kubernetes.mjs'), '--check']);
    const configDocs = join(root, 'tools', 'config-docs.mjs');
    if (existsSync(configDocs)) await step('docs/reference/configuration.md is up to date', [configDocs, '--check']);
    await step('the reader of beats is what their schema says', [join(root, 'tools', 'beat-reader.mjs'), '--check']);
    await step('docs/api is what the services say', [join(root, 'tools', 'api-docs.mjs'), '--check']);
    await step('links in the documents lead somewhere', [join(root, 'tools', 'doc-links.mjs')]);
    await step('one version in all places', [join(root, 'tools', 'release', 'version.mjs'), '--check']);
    await step('docs/reference/errors.md explains every code', [join(root, 'tools', 'error-docs.mjs')]);
    await step('nothing public is lost since the releases', [join(root, 'tools', 'surface', 'main.mjs')]);
    await step('mutants apply to the code as it is', [join(root, 'tools', 'mutants.mjs'), '--check']);
  }
  servers = await foundServers(search);
  try {
    if (interruptedBy === null) {
      tellServers();
      await runTests(projects, tree);
    }
  } finally {
    await Promise.all(servers.map((server) => (server.found ? server.stop() : undefined)));
  }
  process.exitCode = interruptedBy === null ? summarise(projects) : 130;
  if (process.exitCode === 0 && wanted.length === 0) remember(isLong ? 'test:long' : 'test', tree);
}

await main().catch((error) => {
  console.error(`npm test: ${error.message}`);
  process.exitCode = 1;
});
