/** Locates the programs of a cluster: next to this file when bundled, or in each app's `dist` when compiled. */
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

export type Program = 'cli' | 'coordinator' | 'producer' | 'consumer' | 'gateway';

export interface Programs {
  /** Path of what Node is to run. */
  readonly pathOf: (program: Program) => string;
  /** URL of the module to preload into every program. */
  readonly parentGuard: string;
}

/** `from` is the URL of this module, or of the bundle that contains it. */
export function programsAt(from = import.meta.url): Programs {
  const at = (path: string): string => fileURLToPath(new URL(path, from));
  return existsSync(at('./coordinator.js'))
    ? {
        pathOf: (program) => at(program === 'cli' ? './muster.js' : `./${program}.js`),
        parentGuard: new URL('./parent-guard.js', from).href,
      }
    : {
        pathOf: (program) => at(`../../../${program}/dist/main.js`),
        parentGuard: new URL('../parent-guard.js', from).href,
      };
}
