/**
 * Writes the standalone packages: `muster-cluster` (the command `muster` with all services) and `muster-agent` (for
 * embedding in users' services).
 *
 *   npm run pack [-- FOLDER]     default: dist/packages
 *
 * The names are descriptive and unclaimed. Install the files, never a registry package of the same name.
 */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { draftAgent } from './draft-agent.mjs';
import { draftCluster } from './draft-cluster.mjs';
import { npmPack } from './npm-pack.mjs';
import { statedVersion } from './version.mjs';

const root = resolve(import.meta.dirname, '..', '..');
const folder = resolve(process.argv[2] ?? join(root, 'dist', 'packages'));
mkdirSync(join(root, 'dist'), { recursive: true });
const drafts = mkdtempSync(join(root, 'dist', 'drafts-'));
try {
  const version = statedVersion(root);
  const made = [
    await draftCluster(root, join(drafts, 'muster-cluster'), version),
    await draftAgent(root, join(drafts, 'muster-agent'), version),
  ];
  mkdirSync(folder, { recursive: true });
  for (const { filename, size } of await npmPack(made, folder))
    console.log(`${relative(process.cwd(), join(folder, filename))}  ${(size / 1e6).toFixed(1)} MB`);
} finally {
  rmSync(drafts, { recursive: true, force: true });
}
