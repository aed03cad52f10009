/** Reads the tags that say what a member runs, and where. The agent's have a prefix, so that none is a user's. */
import type { Beat } from '@muster/contracts';

type Tags = Beat['tags'];

const ENVIRONMENT_LENGTH_MAX = 100;
const SPELLINGS: ReadonlyMap<string | undefined, string> = new Map([
  ['prod', 'production'],
  ['prd', 'production'],
  ['stage', 'staging'],
  ['stg', 'staging'],
  ['dev', 'development'],
]);

export const releaseIn = (tags: Tags): string | undefined => tags['muster-release'] || undefined;
/** The main file. Only the preload knows it. */
export const programIn = (tags: Tags): string | undefined => tags['muster-program'] || undefined;
/** Empty for a pod that does not know its namespace. */
export const namespaceIn = (tags: Tags): string | undefined => tags['namespace'] ?? tags['muster-namespace'];

/** Different spellings of one environment give the same name. */
export function environmentIn(tags: Tags): string | undefined {
  const name = tags['muster-environment']?.trim().toLowerCase().slice(-ENVIRONMENT_LENGTH_MAX) || undefined;
  return SPELLINGS.get(name) ?? name;
}
