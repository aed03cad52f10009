/**
 * A server may be called by several names, and the key of its problem is one of those that are in use. A silence
 * follows the server, so it must not depend on which name that is.
 */
import type { Problem } from '@muster/contracts';
import type { ProblemState, StoredSilence } from '../state/problem-state.js';

type Named = Pick<StoredSilence, 'key' | 'aliases'>;

export const listKeys = ({ key, aliases = [] }: Named): string[] => (key === undefined ? [] : [key, ...aliases]);

/** Whether the key of one of the two, each a problem or a silence, is among the keys of the other. */
export const shareKey = (named: Named, other: Named): boolean =>
  listKeys(named).includes(other.key ?? '') || listKeys(other).includes(named.key ?? '');

/**
 * Whether a problem during this period of the maintenance has shown that the two keys name one server. Callers are
 * often stopped for the work, and then the next problem opens under the name that the remaining ones use.
 */
export function isOtherNameIn({ key = '', window }: StoredSilence, problem: Problem, state: ProblemState): boolean {
  if (!key.startsWith('dependency/') || !problem.key.startsWith('dependency/') || window === undefined) return false;
  return [...state.open, ...state.closed].some((earlier) => {
    const keys = listKeys(earlier);
    const wasOpenInPeriod = (earlier.closedAtUnixMs ?? Infinity) >= window.fromUnixMs;
    return wasOpenInPeriod && keys.includes(key) && keys.includes(problem.key);
  });
}
