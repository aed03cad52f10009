/**
 * Lets an operator resolve a problem that time alone does not end: a failed or missed run, or a crash at start. The
 * stored end of the problem is all that is needed, because no earlier failure opens it again, under any leader.
 */
import { RESOLVED_BY_OPERATOR } from '../text/timeline.js';
import type { ProblemEdit, ProblemState } from './problem-state.js';
import { addToTimeline } from './timeline.js';

/** The last of these is the fault of a server that is known only from the crashes that name it. */
const RESOLVABLE_FAULTS: readonly (string | undefined)[] = ['run-failed', 'run-missed', 'start', 'connections-dropped'];

export type Resolution =
  | { readonly edits: readonly ProblemEdit[] }
  | { readonly refusal: 'not-open' | 'not-resolvable' };

export function resolveProblem({ open }: ProblemState, key: string, nowUnixMs: number): Resolution {
  const problem = open.find((candidate) => candidate.key === key);
  if (problem === undefined || problem.partOf !== undefined) return { refusal: 'not-open' };
  if (problem.closedAtUnixMs !== undefined) return { edits: [] };
  if (!RESOLVABLE_FAULTS.includes(problem.faultKind)) return { refusal: 'not-resolvable' };
  const atUnixMs = Math.max(nowUnixMs, problem.openedAtUnixMs);
  const over = addToTimeline({ ...problem, closedAtUnixMs: atUnixMs }, [{ atUnixMs, ...RESOLVED_BY_OPERATOR }]);
  return { edits: [{ kind: 'put', problem: over }] };
}

/** Maps each key to the time at which its latest problem ended. A problem that was merged into another has not ended. */
export function mapEnds({ open, closed }: ProblemState): Map<string, number> {
  const ends = new Map<string, number>();
  for (const { key, closedAtUnixMs, partOf } of [...open, ...closed]) {
    if (closedAtUnixMs !== undefined && partOf === undefined)
      ends.set(key, Math.max(closedAtUnixMs, ends.get(key) ?? 0));
  }
  return ends;
}
