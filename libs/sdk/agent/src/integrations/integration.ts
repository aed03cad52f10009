/** What the agent knows of one library, and whether that applied to the application's copy. */
import { readFileSync } from 'node:fs';
import { whenDecorated } from '../hooks/decorated.js';
import { type Hook, isEnabled } from '../hooks/disabled.js';
import { whenConstructed } from '../hooks/emitters.js';
import { fieldsOf, safely } from '../hooks/guards.js';
import { whenLoaded } from '../hooks/libraries.js';

export interface Integration {
  /** The package, which is also the name for `MUSTER_DISABLE_HOOKS`. */
  readonly module: Hook;
  /** The lowest and the highest major version. Any other is left alone. */
  readonly majors: readonly [number, number];
  /** By file of the package. Each is called with the exports, once for each copy. */
  readonly patches: Readonly<Record<string, (exports: never) => unknown>>;
  /** For ES modules of NestJS: by the name of a class with a decorator. */
  readonly classes?: Readonly<Record<string, (type: never, folder: string) => unknown>>;
  /** For other ES modules and for minified code: by a method that only this subclass of `EventEmitter` defines. */
  readonly emitters?: Readonly<Record<string, (prototype: object) => unknown>>;
}

/** The names of the patched libraries, and those of the others with their versions. `versions` has all: `pg@8.16.0`. */
export const libraries = { patched: new Set<string>(), unsupported: new Set<string>(), versions: new Set<string>() };

/** A version that cannot be read is taken to fit. */
export function isSupported({ majors: [lowest, highest] }: Integration, version: unknown): boolean {
  const major = parseInt(String(version));
  return !(major < lowest || major > highest);
}

const installed = new Set<Integration>();

export function install(integration: Integration): void {
  const { module, patches, classes = {}, emitters = {} } = integration;
  if (!isEnabled(module) || installed.has(integration)) return;
  installed.add(integration);
  const apply = (folder: string, patch: () => unknown): void => {
    // dotenv may have switched it off since.
    if (!isEnabled(module)) return;
    const { version } = fieldsOf(safely((): unknown => JSON.parse(readFileSync(`${folder}package.json`, 'utf8'))));
    if (typeof version === 'string') libraries.versions.add(`${module}@${version}`);
    if (!isSupported(integration, version)) return void libraries.unsupported.add(`${module} ${String(version)}`);
    patch();
    libraries.patched.add(module);
  };
  for (const [file, patch] of Object.entries(patches))
    whenLoaded(`${module}/${file}`, (exports, path) => apply(path.slice(0, -file.length), () => patch(exports)));
  for (const [method, patch] of Object.entries(emitters))
    whenConstructed(module, method, (prototype, folder) => apply(folder, () => patch(prototype)));
  for (const [name, patch] of Object.entries(classes))
    whenDecorated(module, name, (type, folder) => apply(folder, () => patch(type, folder)));
}
