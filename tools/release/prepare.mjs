/**
 * Makes of a fresh clone the package that `npm install git+…` takes: npm installs what the clone needs to be built, runs
 * this as its `prepare` script, and packs `dist/cluster` and `dist/agent`. A git URL is one package to npm, so this one
 * has both the command and the exports of `muster-agent`.
 *
 * npm read the dependencies from the manifest of the clone, which is that of the workspace. What services and agent need
 * beside them is therefore packed as well.
 */
import { cpSync, existsSync, readFileSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { draftAgent } from './draft-agent.mjs';
import { draftCluster } from './draft-cluster.mjs';
import { statedVersion } from './version.mjs';

const root = resolve(import.meta.dirname, '..', '..');
/** Found from `root`, where npm puts everything that exists in one version only. */
const sourceOf = (name) => join(root, 'node_modules', ...name.split('/'));

for (const [part, draft] of Object.entries({ cluster: draftCluster, agent: draftAgent })) {
  const folder = join(root, 'dist', part);
  rmSync(folder, { recursive: true, force: true });
  await draft(root, folder, statedVersion(root));
  const { dependencies } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  for (const name of withTheirs(Object.keys(dependencies)))
    cpSync(sourceOf(name), join(folder, 'node_modules', ...name.split('/')), { recursive: true });
}

/** The packages and what they need, as far as it is for this machine. */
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
