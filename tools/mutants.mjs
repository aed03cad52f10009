/**
 * `npm run mutants [-- --project P … --json --check]`: breaks lines on purpose and expects the project's tests to fail.
 * `--check` only verifies that each mutant still applies. For a file in a subfolder of `src`, only that folder's specs
 * run, because the others may need processes and minutes.
 *
 * The lists lie in the projects, `mutants.json`: [{ "file", "find", "replace", "why" }], where `find` must occur
 * exactly once in `file` and `why` says what the line is for. Nothing in the checkout is touched: each mutant is tried
 * in a copy of its project. A mutant that survives is printed with its place, and the exit code is 1, as it is for a
 * mutant that does not apply or does not even load.
 *
 * `specs` names another folder of specs that must catch the mutant. With it, a `file` may be in a library that the project
 * runs (`../../adapters/raft-node/src/…`).
 */
import { spawn } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { workspaceFolders } from './workspace.mjs';

const root = resolve(dirname(fileURLToPath(import.meta.url)), '..');
const LIST = 'mutants.json';
const LANES_MAX = 2;
/** A mutant that makes a test hang counts as killed. */
const RUN_MS_MAX = 120_000;
/** The baseline run may take longer on a busy machine. */
const WHOLE_RUN_MS_MAX = 600_000;
const OUTPUT_BYTES_MAX = 16 * 1024 * 1024;
const NOT_COPIED = new Set(['node_modules', '.nx']);

const { values: options } = parseArgs({
  options: {
    project: { type: 'string', multiple: true },
    json: { type: 'boolean' },
    check: { type: 'boolean' },
    jobs: { type: 'string' },
  },
});
const say = (text) => process.stderr.write(`${text}\n`);
const scratch = realpathSync(mkdtempSync(join(tmpdir(), 'muster-mutants-')));
const children = new Set();

class Unusable extends Error {}

/** The projects that have a `mutants.json`, or those named on the command line. */
function projects() {
  const all = workspaceFolders(root).filter((folder) => existsSync(join(root, folder, LIST)));
  const wanted = options.project ?? [];
  const unknown = wanted.filter((arg) => !all.some((folder) => basename(folder) === arg));
  if (unknown.length > 0)
    throw new Unusable(
      `no project with a ${LIST} is called ${unknown.join(' or ')}; there are: ${all.map((folder) => basename(folder)).join(', ')}`,
    );
  return wanted.length === 0 ? all : all.filter((folder) => wanted.includes(basename(folder)));
}

function mutantsOf(project) {
  const listed = JSON.parse(readFileSync(join(root, project, LIST), 'utf8'));
  return listed.map((mutant, position) => {
    for (const field of ['file', 'find', 'replace', 'why']) {
      if (typeof mutant[field] !== 'string')
        throw new Unusable(`${project}/${LIST}: mutant ${position + 1} has no text in "${field}"`);
    }
    const source = readFileSync(join(root, project, mutant.file), 'utf8');
    const found = source.split(mutant.find).length - 1;
    const [name, text] = [`${project}/${LIST}: mutant ${position + 1}`, JSON.stringify(mutant.find)];
    if (found !== 1)
      throw new Unusable(`${name} must find its text once in ${mutant.file}, it is there ${found} times: ${text}`);
    if (mutant.find === mutant.replace) throw new Unusable(`${name} changes nothing: ${text}`);
    const line = source.slice(0, source.indexOf(mutant.find)).split('\n').length;
    return { ...mutant, project, line };
  });
}

/** Copies a project so that its tests can run. Libraries without mutants come from the checkout. */
function copyOf(project, lane, mutants) {
  const home = join(scratch, String(lane));
  const folder = join(home, project);
  rmSync(home, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  const filter = (from) => !NOT_COPIED.has(basename(from));
  cpSync(join(root, project), folder, { recursive: true, filter });
  for (const file of readdirSync(root).filter((name) => /^tsconfig.*\.json$/.test(name)))
    cpSync(join(root, file), join(home, file));
  cpSync(join(root, 'tools', 'test'), join(home, 'tools', 'test'), { recursive: true });
  cpSync(join(root, 'jest.config.mjs'), join(folder, 'jest.config.mjs'));
  symlinkSync(join(home, 'tools'), join(folder, 'tools'));
  symlinkSync(join(root, 'node_modules'), join(home, 'node_modules'));
  if (existsSync(join(root, project, 'node_modules')))
    symlinkSync(join(root, project, 'node_modules'), join(folder, 'node_modules'));
  for (const library of new Set(mutants.flatMap(({ file }) => /^\.\.\/\.\.\/[^/]+\/[^/]+/.exec(file) ?? []))) {
    // Found before the link to the checkout, which lies one folder further up.
    const [copy, scope] = [join(folder, library), join(home, 'libs', 'node_modules', '@muster')];
    cpSync(join(root, project, library), copy, { recursive: true, filter });
    mkdirSync(scope, { recursive: true });
    symlinkSync(copy, join(scope, basename(library)));
  }
  return folder;
}

/** Runs jest in a copy. `killed`: a test failed or hung; `lived`: all passed; `broken`: the code did not load. */
function test(folder, specs, order, limitMs = RUN_MS_MAX) {
  // When jest bails it only prints text, and writes no report even with --json.
  const args = [
    '--experimental-vm-modules',
    '--disable-warning=ExperimentalWarning',
    join(root, 'node_modules', 'jest', 'bin', 'jest.js'),
    ...specs,
    '--bail',
    '--runInBand',
    '--silent',
    '--roots=<rootDir>',
    String.raw`--testPathIgnorePatterns=/node_modules/|/dist/|\.long\.spec\.ts$`,
    `--testSequencer=${join(root, 'tools', 'mutant-order.mjs')}`,
  ];
  return new Promise((done, failed) => {
    const child = spawn(process.execPath, args, {
      cwd: folder,
      stdio: ['ignore', 'ignore', 'pipe'],
      env: { ...process.env, FORCE_COLOR: '0', MUSTER_SPEC_ORDER: JSON.stringify(order) },
    });
    children.add(child);
    let [said, isLate] = ['', false];
    const limit = setTimeout(() => {
      isLate = true;
      child.kill('SIGKILL');
    }, limitMs);
    child.stderr.on('data', (chunk) => (said = (said + chunk).slice(-OUTPUT_BYTES_MAX)));
    child.on('error', failed);
    child.on('close', (code) => {
      clearTimeout(limit);
      children.delete(child);
      if (isLate) done({ verdict: 'killed', by: `no end within ${limitMs / 1000} s` });
      else if (code === 0 && /^Tests: .*passed/m.test(said)) done({ verdict: 'lived', by: '' });
      else if (/^Tests: .*failed/m.test(said)) done({ verdict: 'killed', by: /● (.*)/.exec(said)?.[1] ?? '' });
      else done({ verdict: 'broken', by: said.slice(-2000) || `no spec was found for: ${specs.join(' ')}` });
    });
  });
}

/** The folder of the specs that must catch the mutant; empty (all) for a file directly in `src`. */
function withinOf({ file, specs }) {
  if (specs !== undefined) return [specs];
  return dirname(file) === 'src' ? [] : [`${dirname(file)}/`];
}

/** Returns the specs of a baseline run, the quickest first. That run must pass, or every mutant would look killed. */
async function specsBySpeed(folder, project, mutants) {
  const report = join(scratch, 'report.json');
  const folders = mutants.map(withinOf);
  const within = folders.some((parts) => parts.length === 0) ? [] : [...new Set(folders.flat())];
  const whole = await test(folder, [...within, '--json', `--outputFile=${report}`], [], WHOLE_RUN_MS_MAX);
  if (whole.verdict !== 'lived')
    throw new Unusable(`${project}: its tests do not pass even without a mutant: ${whole.by}`);
  return JSON.parse(readFileSync(report, 'utf8'))
    .testResults.toSorted((one, other) => one.endTime - one.startTime - (other.endTime - other.startTime))
    .map(({ name }) => relative(folder, name));
}

/** The spec beside the file runs first, since most mutants end there, and then the others, the quickest first. */
async function tryMutant(folder, mutant, specs) {
  const startedMs = performance.now();
  const path = join(folder, mutant.file);
  const source = readFileSync(path, 'utf8');
  writeFileSync(
    path,
    source.replace(mutant.find, () => mutant.replace),
  );
  try {
    const result = await test(folder, withinOf(mutant), [mutant.file.replace(/\.ts$/, '.spec.ts'), ...specs]);
    return { ...mutant, ...result, ms: Math.round(performance.now() - startedMs) };
  } finally {
    writeFileSync(path, source);
  }
}

async function runProject(project, mutants, results) {
  const waiting = [...mutants];
  const length = Math.min(Number(options.jobs ?? LANES_MAX), mutants.length);
  const folders = Array.from({ length }, (_, lane) => copyOf(project, lane, mutants));
  const specs = await specsBySpeed(folders[0], project, mutants);
  const lanes = folders.map(async (folder) => {
    for (let mutant = waiting.shift(); mutant !== undefined; mutant = waiting.shift()) {
      const result = await tryMutant(folder, mutant, specs);
      results.push(result);
      say(
        `${result.verdict.padEnd(6)} ${project}/${result.file}:${result.line}  ${(result.ms / 1000).toFixed(1)} s  ${result.why}`,
      );
    }
  });
  const ended = await Promise.allSettled(lanes);
  for (const lane of ended) if (lane.status === 'rejected') throw lane.reason;
}

function show({ project, file, line, find, replace, why, verdict, by }) {
  const marked = (sign, text) =>
    text
      .split('\n')
      .map((part) => `    ${sign} ${part}`)
      .join('\n');
  say(`\n${verdict === 'lived' ? 'survived' : 'does not load'}: ${project}/${file}:${line}  ${why}`);
  say(`${marked('-', find)}\n${marked('+', replace)}`);
  if (by !== '') say(by);
}

function cleanUp() {
  for (const child of children) child.kill('SIGKILL');
  rmSync(scratch, { recursive: true, force: true });
}
for (const signal of ['SIGINT', 'SIGTERM'])
  process.once(signal, () => {
    cleanUp();
    process.exit(130);
  });

try {
  const results = [];
  const lists = projects().map((project) => ({ project, mutants: mutantsOf(project) }));
  if (lists.length === 0) throw new Unusable(`no project has a ${LIST}`);
  for (const { project, mutants } of options.check ? [] : lists) await runProject(project, mutants, results);
  const bad = results.filter(({ verdict }) => verdict !== 'killed');
  for (const mutant of bad) show(mutant);
  if (options.json)
    console.log(JSON.stringify({ mutants: results.length, killed: results.length - bad.length, results }, null, 2));
  if (options.check) say(`${lists.reduce((sum, { mutants }) => sum + mutants.length, 0)} mutants apply`);
  else say(`\n${results.length} mutants, ${results.length - bad.length} killed, ${bad.length} not`);
  process.exitCode = bad.length === 0 ? 0 : 1;
} catch (error) {
  say(
    error instanceof Unusable
      ? `mutants: ${error.message}`
      : `mutants: ${error instanceof Error ? error.stack : String(error)}`,
  );
  process.exitCode = 1;
} finally {
  cleanUp();
}
