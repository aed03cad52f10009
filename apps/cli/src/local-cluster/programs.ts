/** Locates the programs of a cluster: next to this file when bundled, or in each app's `dist` when compiled. */
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

export type Program = 'cli' | 'coordinator' | 'producer' | 'consumer' | 'gateway';

export interface Programs {
  /** Path of what Node is to run. */
  readonly pathOf: (program: Program) => string;
  /** Options of Node for every program. They tie it to its parent, and make its stack traces name our sources. */
  readonly nodeArgs: readonly string[];
}

/** `from` is the URL of this module, or of the bundle that contains it. */
export function programsAt(from = import.meta.url): Programs {
  const at = (path: string): string => fileURLToPath(new URL(path, from));
  return existsSync(at('./coordinator.js'))
    ? {
        pathOf: (program) => at(program === 'cli' ? './muster.js' : `./${program}.js`),
        // A bundle maps its stack traces itself, because `--enable-source-maps` keeps all maps decoded in memory.
        nodeArgs: ['--require', at('./parent-guard.js')],
      }
    : {
        pathOf: (program) => at(`../../../${program}/dist/main.js`),
        nodeArgs: ['--enable-source-maps', '--require', at('../parent-guard.js')],
      };
}
