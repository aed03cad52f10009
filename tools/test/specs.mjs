/** The spec files of the checkout, each with its project and what its name and tags say. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { workspaceFolders } from '../workspace.mjs';
import { specOf } from './tiers.mjs';

export const root = fileURLToPath(new URL('../..', import.meta.url)).replace(/[/\\]$/, '');

/** Tests the product as a whole, and with it every file that lies outside the projects. */
export const INTEGRATION_TESTS = 'integration-tests';

/**
 * @typedef {import('./tiers.mjs').Spec} Spec
 * @typedef {{ folder: string, name: string, specs: Spec[] }} Project
 */

/** @returns {Project[]} */
export function projects() {
  return workspaceFolders(root).map((folder) => ({
    folder,
    name: JSON.parse(readFileSync(join(root, folder, 'package.json'), 'utf8')).name,
    specs: specsIn(folder),
  }));
}

/** @param {string} folder @returns {Spec[]} */
export function specsIn(folder) {
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    const file = `${folder}/${entry.name}`;
    if (entry.isDirectory()) return ['node_modules', 'dist'].includes(entry.name) ? [] : specsIn(file);
    return entry.name.endsWith('.spec.ts') ? [specOf(file, readFileSync(join(root, file), 'utf8'))] : [];
  });
}
