/** `muster-agent` as users install it: its manifest, and the names that each entry point exports. */
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { shapeOfManifest } from './packages.mjs';
import { byText, shape } from './shapes.mjs';

/** Name -> shape; empty for a release that had no such package. The folder's own code lays the package out. */
export async function readAgentPackage(folder) {
  const drafter = join(folder, 'tools', 'release', 'draft-agent.mjs');
  if (!existsSync(drafter)) return {};
  const { draftAgent } = await import(pathToFileURL(drafter).href);
  const draft = mkdtempSync(join(tmpdir(), 'muster-surface-agent-'));
  try {
    await draftAgent(folder, draft, '0.0.0');
    const manifest = JSON.parse(readFileSync(join(draft, 'package.json'), 'utf8'));
    const entries = Object.entries(manifest.exports).flatMap(([path, target]) =>
      typeof target === 'string' ? [] : [[`${manifest.name}${path.slice(1)} exports`, entryOf(draft, target)]],
    );
    return Object.fromEntries([[manifest.name, shapeOfManifest(manifest)], ...entries]);
  } finally {
    rmSync(draft, { recursive: true, force: true });
  }
}

/** The ES module of an entry point lists all its names. Their types are compared with the library that has them. */
function entryOf(draft, target) {
  const [, names] = /export const \{(.*)\}/.exec(readFileSync(join(draft, target.import.default), 'utf8')) ?? [];
  const values = names?.split(',').map((name) => name.trim()) ?? [];
  return shape('entry point', {}, { values: values.sort(byText), exports: Object.keys(target) });
}
