/** How a closed problem has ended. */
import type { Problem } from '@muster/contracts';
import { formatSeconds } from './format.js';

/** A slowdown that lasts closes without having ended. */
export const isAccepted = ({ timeline }: Pick<Problem, 'timeline'>): boolean => timeline?.at(-1)?.kind === 'accepted';

/** `resolved after 3 min`. */
export function formatEnd(problem: Problem): string {
  const { openedAtUnixMs, closedAtUnixMs = 0, partOf } = problem;
  if (partOf !== undefined) return `merged into ${partOf}`;
  return `${isAccepted(problem) ? 'accepted as the new normal' : 'resolved'} after ${formatSeconds(closedAtUnixMs - openedAtUnixMs)}`;
}
