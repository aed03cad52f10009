/**
 * Finds the application's own copies of CommonJS libraries, loaded before or later, by `require` or by `import`. It
 * loads none itself. A library inside a bundle is out of reach.
 */
import Module from 'node:module';
import { sep } from 'node:path';
import { after, type Fields, fieldsOf, safely } from './guards.js';

type Patch = (exports: never, path: string) => void;

const patches = [] as (readonly [suffix: string, patch: Patch])[];
const cache = (): Fields => fieldsOf(fieldsOf(Module)['_cache']);

/** The CommonJS files that Node has loaded. */
export const loadedFiles = (): string[] => Object.keys(cache());

/** For a file whose only export is a function. */
export const moduleAt = (path: string): unknown => cache()[path];

/** Calls `patch` once for each copy of `file`, such as `pg/lib/index.js`. */
export function whenLoaded(file: string, patch: Patch): void {
  const suffix = `/node_modules/${file}`.replaceAll('/', sep);
  if (patches.length === 0)
    after(Module.prototype, 'load', (_, module: Module) => patches.forEach(([end, one]) => apply(module, end, one)));
  patches.push([suffix, patch]);
  for (const module of Object.values(cache())) apply(module as Module, suffix, patch);
}

const apply = (module: Module, suffix: string, patch: Patch): void =>
  safely(() => {
    if (module.loaded && module.filename.endsWith(suffix)) patch(module.exports as never, module.filename);
  });

export const prototypeOf = (exports: unknown, name: string): unknown => fieldsOf(fieldsOf(exports)[name]).prototype;
