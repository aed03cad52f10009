/** Replaces slow modules of kafkajs with ours. Bundles do this at build time. */
import { createRequire } from 'node:module';
import { REPLACEMENTS } from './replacements.js';

const OURS = Symbol('replaced');

/** Call before kafkajs is loaded. Depends on its internal module layout. */
export function quickenKafkajs(require: NodeJS.Require = createRequire(import.meta.url)): void {
  for (const [name, replace] of Object.entries(REPLACEMENTS)) {
    const original = require(name) as object;
    const module = require.cache[require.resolve(name)];
    if (module !== undefined && !(OURS in original))
      module.exports = Object.assign(replace(original as never), { [OURS]: true });
  }
}
