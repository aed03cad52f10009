/**
 * The `prepare` script for `npm install git+…`. npm installs the clone's dependencies, runs this, and packs
 * `dist/cluster` and `dist/agent`. A git URL is one package, so it has both the command and the exports of
 * `muster-agent`.
 *
 * npm takes dependencies from the workspace's root manifest, so the runtime dependencies must be packed too.
 */
import { cpSync, existsSync, readFileSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { draftAgent } from './draft-agent.mjs';
import { draftCluster } from './draft-cluster.mjs';
import { statedVersion } from './version.mjs';

const root = resolve(import.meta.dirname, '..', '..');
/** npm hoists every package with a single version to `root`. */
const sourceOf = (name) => join(root, 'node_modules', ...name.split('/'));

for (const [part, draft] of Object.entries({ cluster: draftCluster, agent: draftAgent })) {
  const folder = join(root, 'dist', part);
  rmSync(folder, { recursive: true, force: true });
  await draft(root, folder, statedVersion(root));
  const { dependencies } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  for (const name of withTheirs(Object.keys(dependencies)))
    cpSync(sourceOf(name), join(folder, 'node_modules', ...name.split('/')), { recursive: true });
}

/** The packages and their transitive dependencies, if installed on this machine. */
function withTheirs(names) {
  const found = new Set();
  const visit = (name) => {
    if (found.has(name) || !existsSync(sourceOf(name))) return;
    found.add(name);
    const manifest = JSON.parse(readFileSync(join(sourceOf(name), 'package.json'), 'utf8'));
    Object.keys({ ...manifest.dependencies, ...manifest.optionalDependencies }).forEach(visit);
  };
  names.forEach(visit);
  return found;
}
