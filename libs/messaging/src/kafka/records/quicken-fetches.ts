/** Replaces the record decoder of kafkajs with ours. Bundles do this at build time. */
import { createRequire } from 'node:module';
import { type FetchReader, fetchReader } from './record-batches.js';

const READER = 'kafkajs/src/protocol/requests/fetch/v4/decodeMessages';
const OURS = Symbol('reads batches itself');

/** Call before kafkajs is used. Depends on its internal module layout. */
export function quickenFetches(require: NodeJS.Require = createRequire(import.meta.url)): void {
  const original = require(READER) as FetchReader;
  const module = require.cache[require.resolve(READER)];
  if (module !== undefined && !(OURS in original))
    module.exports = Object.assign(fetchReader(original), { [OURS]: true });
}
