/**
 * Matches silences with the problems of a server that has several names. The key of such a problem is one of the names
 * that callers currently use, so the key can change. A silence must apply to the server under any of its names.
 */
import type { Problem } from '@muster/contracts';
import type { ProblemState, StoredSilence } from '../state/problem-state.js';

type Named = Pick<StoredSilence, 'key' | 'aliases'>;

const listKeys = ({ key, aliases = [] }: Named): string[] => (key === undefined ? [] : [key, ...aliases]);

/** True if the key of either argument is the key or an alias of the other. Each argument is a problem or a silence. */
export const shareKey = (first: Named, second: Named): boolean =>
  listKeys(first).includes(second.key ?? '') || listKeys(second).includes(first.key ?? '');

/**
 * True if the maintenance and the given problem are about one server under different names. The proof is any problem
 * that was open during the maintenance and lists both names. This matters when some callers are stopped for the
 * maintenance, and the remaining callers use another name.
 */
export function isSameServerUnderOtherName(maintenance: StoredSilence, problem: Problem, state: ProblemState): boolean {
  const { key = '', window } = maintenance;
  const areDependencies = key.startsWith('dependency/') && problem.key.startsWith('dependency/');
  if (!areDependencies || window === undefined) return false;
  return [...state.open, ...state.closed].some((witness) => {
    const keys = listKeys(witness);
    const wasOpenInPeriod = (witness.closedAtUnixMs ?? Infinity) >= window.fromUnixMs;
    return wasOpenInPeriod && keys.includes(key) && keys.includes(problem.key);
  });
}
