/**
 * A past release, built from the history of this repository, to be run beside today's.
 *
 *   node tools/past-release.mjs [COMMIT]     builds it once, in ~/.cache/muster, and prints its folder
 *
 * Builds as a user would: `npm install` with the lock file of that time, then its own build. Takes about a minute the
 * first time, and needs the package registry for it.
 */
import { spawn, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = resolve(dirname(fileURLToPath(import.meta.url)), '..');
// Not in `node_modules`: below a folder of that name, the compiler cannot name the types of a release's own packages.
const releases = join(process.env.XDG_CACHE_HOME ?? join(homedir(), '.cache'), 'muster', 'releases');

/** Release 2.0, from which a rolling upgrade works. */
export const PREVIOUS_RELEASE = '97d81d15';

/** Resolves with the folder of the built release. Throws with what to do when the history does not hold it. */
export async function pastRelease(commit = PREVIOUS_RELEASE) {
  const found = spawnSync('git', ['rev-parse', '--verify', '--quiet', `${commit}^{commit}`], {
    cwd: root,
    encoding: 'utf8',
  });
  const id = found.stdout?.trim() ?? '';
  if (found.status !== 0 || id === '')
    throw new Error(
      `the history of ${root} does not hold ${commit}: a shallow clone gets the rest with 'git fetch --unshallow'`,
    );
  const folder = join(releases, id.slice(0, 12));
  if (existsSync(folder)) return folder;
  // Build in a temporary folder, so that an interrupted build is never used.
  const draft = `${folder}.${process.pid}`;
  mkdirSync(draft, { recursive: true });
  try {
    await run('sh', ['-c', 'git archive "$1" | tar -x -C "$2"', 'sh', id, draft], root);
    await run(process.execPath, [join(draft, 'tools', 'run.cjs'), '--build'], draft);
    if (!existsSync(folder)) renameSync(draft, folder);
  } finally {
    rmSync(draft, { recursive: true, force: true });
  }
  return folder;
}

function run(command, args, cwd) {
  return new Promise((done, failed) => {
    // jest sets NODE_ENV, with which a release would build its page for development and find it too large.
    const env = { ...process.env, NODE_ENV: undefined };
    // What it prints is progress; standard output is for the result.
    const child = spawn(command, args, { cwd, env, stdio: ['ignore', 2, 2] });
    child.once('error', failed);
    child.once('close', (code, signal) =>
      code === 0 ? done() : failed(new Error(`${[command, ...args].join(' ')} ended with ${signal ?? code}`)),
    );
  });
}

if (process.argv[1] === fileURLToPath(import.meta.url)) console.log(await pastRelease(process.argv[2]));
