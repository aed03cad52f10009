/** What the agent knows of one library, and whether that applied to the application's copy. */
import { readFileSync } from 'node:fs';
import { type Hook, isEnabled } from '../hooks/disabled.js';
import { fieldsOf, safely } from '../hooks/guards.js';
import { whenLoaded } from '../hooks/libraries.js';

export interface Integration {
  /** The package, which is also the name for `MUSTER_DISABLE_HOOKS`. */
  readonly module: Hook;
  /** The lowest and the highest major version. Any other is left alone. */
  readonly majors: readonly [number, number];
  /** By file of the package. Each is called with the exports, once for each copy. */
  readonly patches: Readonly<Record<string, (exports: never) => unknown>>;
}

/** The names of the patched libraries, and those of the others with their versions. */
export const libraries = { patched: new Set<string>(), unsupported: new Set<string>() };

/** A version that cannot be read is taken to fit. */
export function isSupported({ majors: [lowest, highest] }: Integration, version: unknown): boolean {
  const major = parseInt(String(version));
  return !(major < lowest || major > highest);
}

export function install(integration: Integration): void {
  const { module, patches } = integration;
  if (!isEnabled(module)) return;
  for (const [file, patch] of Object.entries(patches))
    whenLoaded(`${module}/${file}`, (exports, path) => {
      const manifest = `${path.slice(0, -file.length)}package.json`;
      const { version } = fieldsOf(safely((): unknown => JSON.parse(readFileSync(manifest, 'utf8'))));
      if (!isSupported(integration, version)) return void libraries.unsupported.add(`${module} ${String(version)}`);
      patch(exports);
      libraries.patched.add(module);
    });
}
