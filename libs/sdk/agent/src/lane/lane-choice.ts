/**
 * Which coordinators an agent keeps a lane to. Pure.
 *
 * Rendezvous hashing gives each node its own order of the coordinators. With more than `LANES_MAX` coordinators the
 * nodes spread evenly, and so do the nodes of a coordinator that is removed.
 */

/** Enough for every coordinator of a group of the usual size to observe each node directly. Count. */
export const LANES_MAX = 5;

/** At most `LANES_MAX` distinct URLs, the preferred one first. The order of `urls` does not matter. */
export function chosenCoordinators(nodeId: string, urls: readonly string[]): string[] {
  const weighed = [...new Set(urls)].map((url) => ({ url, weight: weight(`${nodeId}\n${url}`) }));
  return weighed
    .toSorted((one, other) => other.weight - one.weight || (one.url < other.url ? -1 : 1))
    .slice(0, LANES_MAX)
    .map(({ url }) => url);
}

/** FNV-1a, its bits mixed once more: by itself it leaves texts that differ in their last letter close together. */
function weight(text: string): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < text.length; at++) hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return (hash ^ (hash >>> 16)) >>> 0;
}
