/** Defines how the agent hooks into one library, and records whether the application's copy could be patched. */
import { readFileSync } from 'node:fs';
import { whenDecorated } from '../hooks/decorated.js';
import { type Hook, isEnabled } from '../hooks/disabled.js';
import { whenConstructed } from '../hooks/emitters.js';
import { fieldsOf, safely } from '../hooks/guards.js';
import { whenLoaded } from '../hooks/libraries.js';

export interface Integration {
  /** Names the npm package. `MUSTER_DISABLE_HOOKS` takes the same name. */
  readonly module: Hook;
  /** Gives the lowest and the highest supported major version. Any other version is not patched. */
  readonly majors: readonly [number, number];
  /** Maps files of the package to patches. A patch is called once for each loaded copy of its file. */
  readonly patches: Readonly<Record<string, (exports: never, version: string) => unknown>>;
  /** Maps names of decorated classes to patches. This is how the ES modules of NestJS are reached. */
  readonly classes?: Readonly<Record<string, (type: never, folder: string) => unknown>>;
  /**
   * Maps names of methods to patches, for other ES modules and for minified code. Each method must be defined only by
   * the subclass of `EventEmitter` that is to be patched.
   */
  readonly emitters?: Readonly<Record<string, (prototype: object) => unknown>>;
}

/**
 * Records the libraries that were found. `patched` holds names, `unsupported` holds names with versions, and `versions`
 * holds every library in the form `pg@8.16.0`.
 */
export const libraries = { patched: new Set<string>(), unsupported: new Set<string>(), versions: new Set<string>() };

/** True if the integration supports the major version. A version that cannot be read counts as supported. */
export function isSupported({ majors: [lowest, highest] }: Integration, version: unknown): boolean {
  const major = parseInt(String(version));
  return !(major < lowest || major > highest);
}

const installed = new Set<Integration>();

export function install(integration: Integration): void {
  const { module, patches, classes = {}, emitters = {} } = integration;
  if (!isEnabled(module) || installed.has(integration)) return;
  installed.add(integration);
  const apply = (folder: string, patch: (version: string) => unknown): void => {
    // The setting is checked again, because dotenv may have disabled the hook since it was installed.
    if (!isEnabled(module)) return;
    const { version } = fieldsOf(safely((): unknown => JSON.parse(readFileSync(`${folder}package.json`, 'utf8'))));
    if (typeof version === 'string') libraries.versions.add(`${module}@${version}`);
    if (!isSupported(integration, version)) return void libraries.unsupported.add(`${module} ${String(version)}`);
    patch(String(version));
    libraries.patched.add(module);
  };
  for (const [file, patch] of Object.entries(patches))
    whenLoaded(`${module}/${file}`, (exports, path) =>
      apply(path.slice(0, -file.length), (version) => patch(exports, version)),
    );
  for (const [method, patch] of Object.entries(emitters))
    whenConstructed(module, method, (prototype, folder) => apply(folder, () => patch(prototype)));
  for (const [name, patch] of Object.entries(classes))
    whenDecorated(module, name, (type, folder) => apply(folder, () => patch(type, folder)));
}
