/**
 * Compares the public surface of Muster with that of its releases. Fails when something is gone or has changed for
 * those who use it; what is new is listed.
 *
 *   node tools/surface/main.mjs [FROM [TO]]              each a release or a built folder; default: all releases, this folder
 *   node tools/surface/main.mjs --write VERSION [FOLDER]  keeps the surface of a release in docs/releases
 *
 * A release is named by its version, or by its commit if it has none. See README.md beside this file. Needs a build.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { compare } from './compare.mjs';
import { exceptionsFor, unexcused } from './exceptions.mjs';
import { readSurface } from './read.mjs';
import { fromLines, toLines } from './shapes.mjs';

const root = resolve(dirname(fileURLToPath(import.meta.url)), '..', '..');
const releases = join(root, 'docs', 'releases');
const exceptionsFile = join(root, 'tools', 'surface', 'exceptions.json');
const VERSION = /^\d+\.\d+\.\d+$/;
const COMMIT = /^[0-9a-f]{7,40}$/;
/** Commits bef4165 and 6ed1d30e have their files under these versions, whose surfaces equal theirs. */
const VERSIONS_OF_COMMITS = ['0.1.0', '1.4.0'];
const isGuardedCommit = (name) => COMMIT.test(name) || VERSIONS_OF_COMMITS.includes(name);
const isRelease = (name) => VERSION.test(name) || COMMIT.test(name);

const fileOf = (version) => join(releases, `surface-${version}.json`);

/** The commits that count as released, then the highest version. */
function guardedReleases() {
  const names = readdirSync(releases).flatMap((name) => /^surface-(.*)\.json$/.exec(name)?.[1] ?? []);
  const versions = names
    .filter((name) => VERSION.test(name))
    .sort((a, b) => a.localeCompare(b, 'en', { numeric: true }));
  const highest = versions.slice(-1);
  return [...names.filter((name) => isGuardedCommit(name) && !highest.includes(name)), ...highest];
}

/** What is lost since any of the releases, and what is new since the last of them. */
async function compareWith(names, now) {
  const found = await Promise.all(names.map(async (name) => compare(await surfaceOf(name), now)));
  return { losses: [...new Set(found.flatMap(({ losses }) => losses))], additions: found.at(-1)?.additions ?? [] };
}

/** One fact a line, so that a diff shows what changed. */
function write(surface) {
  const sections = Object.entries(surface).sort(([a], [b]) => (a < b ? -1 : 1));
  const text = sections.map(([section, names]) => {
    const lines = Object.entries(toLines(names)).map(
      ([key, fact]) => `    ${JSON.stringify(key)}: ${JSON.stringify(fact)}`,
    );
    return `  ${JSON.stringify(section)}: {\n${lines.join(',\n')}\n  }`;
  });
  return `{\n${text.join(',\n')}\n}\n`;
}

const parse = (text) =>
  Object.fromEntries(Object.entries(JSON.parse(text)).map(([section, lines]) => [section, fromLines(lines)]));

async function surfaceOf(what) {
  if (!isRelease(what)) return parse(write(await readSurface(resolve(what))));
  if (!existsSync(fileOf(what)))
    throw new Error(`${fileOf(what)} is missing: ${what} is no release, or its surface was not kept`);
  return parse(readFileSync(fileOf(what), 'utf8'));
}

/** Saves the surface of this checkout, or of a past release in `folder`. */
async function keep(version, folder) {
  if (!isRelease(version ?? '')) throw new Error('--write needs a version, such as 1.2.3, or a commit');
  const text = write(await readSurface(resolve(folder ?? root)));
  if (folder === undefined) await endExceptions(version, text);
  mkdirSync(releases, { recursive: true });
  writeFileSync(fileOf(version), text);
  console.log(`docs/releases/surface-${version}.json is written`);
}

/**
 * Prints the exceptions. Keeps those that the guarded commits still need, because the next release is compared with
 * those commits as well as with this release.
 */
async function endExceptions(version, text) {
  if (existsSync(fileOf(version)) && readFileSync(fileOf(version), 'utf8') !== text)
    throw new Error(`${version} is released, with another surface than this folder has: ${fileOf(version)} stays`);
  const guarded = guardedReleases();
  if (guarded.length === 0 || guarded.includes(version)) return;
  const last = new Intl.ListFormat('en-GB').format(guarded);
  const problems = problemsOf((await compareWith(guarded, parse(text))).losses);
  if (problems.length > 0)
    throw new Error(`nothing is written, for this is lost since ${last}:\n${listed('-', problems)}`);
  const exceptions = readExceptions();
  if (exceptions.length === 0) return;
  console.log(
    `Changed on purpose since ${last}:\n${listed(
      '-',
      exceptions.map(
        ({ loss, reason }) => `${Array.isArray(loss) ? `${loss.length} changes, such as ${loss[0]}` : loss}. ${reason}`,
      ),
    )}\n`,
  );
  const commits = guarded.filter(isGuardedCommit);
  const { losses } = await compareWith(commits, parse(text));
  writeFileSync(exceptionsFile, `${JSON.stringify(exceptionsFor(losses, exceptions), null, 2)}\n`);
}

const listed = (mark, lines) => lines.map((line) => `  ${mark} ${line}`).join('\n');

const readExceptions = () => JSON.parse(readFileSync(exceptionsFile, 'utf8'));
const problemsOf = (losses) => unexcused(losses, readExceptions());

async function main() {
  const args = process.argv.slice(2);
  if (args[0] === '--write') return keep(...args.slice(1));
  const [given, to = root] = args;
  const names = given === undefined ? guardedReleases() : [given];
  const from = new Intl.ListFormat('en-GB').format(names);
  const { losses, additions } = await compareWith(names, await surfaceOf(to));
  if (additions.length > 0) console.log(`New since ${names.at(-1)}:\n${listed('+', additions)}\n`);
  // Exceptions apply only between all guarded releases and this checkout.
  const problems = given === undefined ? problemsOf(losses) : losses;
  if (problems.length > 0) {
    console.error(`Lost since ${from}:\n${listed('-', problems)}\n`);
    console.error('Programs written for it may break. What to do: tools/surface/README.md');
    process.exitCode = 1;
  } else console.log(`nothing public is lost since ${from}; ${additions.length} additions`);
}

await main().catch((error) => {
  console.error(`surface: ${error.message}`);
  process.exitCode = 2;
});
