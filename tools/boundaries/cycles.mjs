/** Finds files that import each other in a circle. Imports of types count. */
import { posix } from 'node:path';

/** The folders whose files must form no circle. */
const ACYCLIC = /^libs\/(?:cores\/(?:reports|charts|problems)\/src|sdk\/agent\/src\/observe)\//;

export class FileImports {
  #imports = new Map();

  add(file, specifier) {
    if (!ACYCLIC.test(file)) return;
    const target = posix.join(posix.dirname(file), specifier).replace(/\.js$/, '.ts');
    this.#imports.set(file, (this.#imports.get(file) ?? new Set()).add(target));
  }

  problems() {
    const [found, visited] = [[], new Set()];
    const visit = (file, path) => {
      if (path.includes(file))
        found.push(`files import each other: ${[...path.slice(path.indexOf(file)), file].join(' -> ')}`);
      if (visited.has(file)) return;
      visited.add(file);
      for (const target of this.#imports.get(file) ?? []) visit(target, [...path, file]);
    };
    for (const file of this.#imports.keys()) visit(file, []);
    return found;
  }
}
