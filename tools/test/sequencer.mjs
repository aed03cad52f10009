/**
 * Starts the largest specs first, so that every checkout runs them in the same order. With the times of an earlier run,
 * jest would start all the heaviest at once, and they would starve each other.
 */
import { statSync } from 'node:fs';

export default class BySize {
  /** @param {{ path: string }[]} tests @returns {{ path: string }[]} */
  sort(tests) {
    const sizes = new Map(tests.map(({ path }) => [path, statSync(path).size]));
    return tests.toSorted((a, b) => sizes.get(b.path) - sizes.get(a.path) || (a.path < b.path ? -1 : 1));
  }

  cacheResults() {}
}
