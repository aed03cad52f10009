/** Installs libraries that the workspace does not have. Each set of them is installed once, in the user's cache. */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { TestProcess } from '@muster/testing';

const CACHE = join(process.env['XDG_CACHE_HOME'] || join(homedir(), '.cache'), 'muster', 'contract');
const OPTIONS = ['--ignore-scripts', '--no-audit', '--no-fund', '--prefer-offline', '--legacy-peer-deps'];
export const INSTALL_MS = 600_000;

/** Installs packages, and resolves with their `node_modules`. Give exact versions, and list peer dependencies too. */
export async function installed(packages: readonly string[]): Promise<string> {
  const folder = join(CACHE, createHash('sha256').update(packages.toSorted().join()).digest('hex').slice(0, 16));
  if (!existsSync(folder)) {
    mkdirSync(CACHE, { recursive: true });
    const draft = mkdtempSync(`${folder}-`);
    try {
      const npm = new TestProcess('npm', ['install', ...OPTIONS, '--prefix', draft, ...packages], { cwd: draft });
      if (!(await npm.succeeds(INSTALL_MS))) throw new Error(`cannot install ${packages.join(' ')}: ${npm.report()}`);
      if (!existsSync(folder)) renameSync(draft, folder);
    } finally {
      rmSync(draft, { recursive: true, force: true });
    }
  }
  return join(folder, 'node_modules');
}

/** Resolves with the packages in the versions that the registry tags `latest` now, in the form that `installed` takes. */
export async function findLatest(names: readonly string[]): Promise<string[]> {
  const folder = mkdtempSync(join(tmpdir(), 'muster-latest-'));
  try {
    const options = [...OPTIONS, '--prefer-online', '--package-lock-only', '--save-exact', '--prefix', folder];
    const args = [
      ...options.filter((option) => option !== '--prefer-offline'),
      ...names.map((name) => `${name}@latest`),
    ];
    const npm = new TestProcess('npm', ['install', ...args], { cwd: folder });
    if (!(await npm.succeeds(INSTALL_MS))) throw new Error(`cannot find the latest versions: ${npm.report()}`);
    const { dependencies } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as { dependencies: object };
    return Object.entries(dependencies).map(([name, version]) => `${name}@${String(version)}`);
  } finally {
    rmSync(folder, { recursive: true });
  }
}
