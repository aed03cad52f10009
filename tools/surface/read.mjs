/** The whole public surface of a built folder, be it this one or a past release: section -> name -> shape. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { readAgentPackage } from './agent-package.mjs';
import { readCommandLine } from './command-line.mjs';
import { readPackages } from './packages.mjs';
import { readServices } from './services.mjs';
import { readSettings } from './settings.mjs';
import { shape } from './shapes.mjs';
import { libraryFolder } from '../workspace.mjs';

export async function readSurface(folder) {
  if (!existsSync(join(libraryFolder(folder, 'contracts'), 'dist', 'index.js')))
    throw new Error(`${folder} holds no build of Muster: run npm run build there`);
  // The services start in another process meanwhile.
  const services = readServices(folder);
  services.catch(() => undefined);
  const { surface, nameOf } = await readPackages(folder);
  Object.assign(surface.packages, await readAgentPackage(folder));
  const commands = await readCommandLine(folder);
  const settings = await readSettings(folder);
  const { http, metrics, programs } = (await services)(nameOf);
  return { ...surface, commands: { ...commands, ...programs }, errors: errorsOf(folder), http, metrics, settings };
}

/** tools/error-docs.mjs ensures that the page lists every code. */
function errorsOf(folder) {
  const page = readFileSync(join(folder, 'docs', 'reference', 'errors.md'), 'utf8');
  const rows = [...page.matchAll(/^\| `([A-Z][A-Z0-9_]+)` \| ([^|]*) \|/gm)];
  return Object.fromEntries(rows.map(([, code, status]) => [code, shape(status.trim())]));
}
