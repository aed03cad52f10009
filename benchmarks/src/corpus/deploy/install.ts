/** Installs an application outside the workspace, with the packed agent of this checkout. Needs the npm registry. */
import { execFile } from 'node:child_process';
import { hash } from 'node:crypto';
import { cpSync, existsSync, globSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import { ROOT, scratchFolder } from '@muster/test-cluster';
import type { Application } from './application.js';
import type { Env } from './deployment.js';

type Installable = Pick<Application, 'name' | 'source' | 'env'>;

const STEP_MS_MAX = 900_000;
const NPM_INSTALL = ['install', '--prefer-offline', '--no-audit', '--ignore-scripts', '--include=dev'];

export const runnerIn =
  (folder: string) =>
  (command: string, args: readonly string[], env: Env = {}): Promise<unknown> =>
    promisify(execFile)(command, args, { cwd: folder, env: { ...process.env, ...env }, timeout: STEP_MS_MAX });

/** Resolves with the path of the tarball. It has no version, because installed applications keep referring to it. */
export async function packAgent(folder: string): Promise<string> {
  rmSync(folder, { recursive: true, force: true });
  await runnerIn(ROOT)(process.execPath, [join('tools', 'run.cjs'), '--pack', folder]);
  const tarball = join(folder, 'muster-agent.tgz');
  renameSync(join(folder, globSync('muster-agent-*.tgz', { cwd: folder }).join()), tarball);
  return tarball;
}

/** Repeats only the steps whose input has changed since the last time in `folder`. */
export async function install({ source, env }: Installable, folder: string, agent: string): Promise<void> {
  const [from, run] = [join(ROOT, source), runnerIn(folder)];
  const isBuilt = (path: string): boolean => ['node_modules', 'dist'].includes(basename(path));
  const files = globSync('**', { cwd: from, exclude: isBuilt }).filter((one) => statSync(join(from, one)).isFile());
  const sources = files.toSorted().map((one) => join(from, one));
  await ifChanged(join(folder, '.sources'), sources, async () => {
    for (const file of files) cpSync(join(from, file), join(folder, file));
    await run('npm', NPM_INSTALL);
    await run('npm', ['run', 'build', '--if-present'], env);
  });
  await ifChanged(join(folder, '.agent'), [...sources, agent], async () => {
    // Every build of a checkout has the same version.
    rmSync(join(folder, 'node_modules', 'muster-agent'), { recursive: true, force: true });
    await run('npm', [...NPM_INSTALL, agent]);
  });
}

/** In a temporary folder, which is removed when `use` ends. */
export async function withInstalled<T>(application: Installable, use: (folder: string) => Promise<T>): Promise<T> {
  const folder = scratchFolder(application.name);
  try {
    await install(application, folder, await packAgent(join(folder, 'packed')));
    return await use(folder);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

async function ifChanged(stamp: string, inputs: readonly string[], step: () => Promise<void>): Promise<void> {
  const digest = hash('sha256', Buffer.concat(inputs.map((file) => readFileSync(file))));
  if (existsSync(stamp) && readFileSync(stamp, 'utf8') === digest) return;
  rmSync(stamp, { force: true });
  await step();
  writeFileSync(stamp, digest);
}
