/** Reads the tags that say what a member runs, and where. The agent's have a prefix, so that none is a user's. */
import type { Beat } from '@muster/contracts';

type Tags = Beat['tags'];

export const releaseIn = (tags: Tags): string | undefined => tags['muster-release'] || undefined;
/** The main file. Only the preload knows it. */
export const programIn = (tags: Tags): string | undefined => tags['muster-program'] || undefined;
/** Empty for a pod that does not know its namespace. */
export const namespaceIn = (tags: Tags): string | undefined => tags['namespace'] ?? tags['muster-namespace'];

export function environmentIn(tags: Tags): string | undefined {
  const name = tags['muster-environment']?.toLowerCase() || undefined;
  return name === 'prod' ? 'production' : name;
}
