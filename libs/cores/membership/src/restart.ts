/**
 * Settles the records of the processes that have ended together with the only coordinator of a cluster.
 *
 * Nobody could see those processes end, so their return would count as a failure of each, and two restarts would get
 * them damped. The coordinator reports the time in which nothing was watched instead.
 */
import type { SingleCommand } from './command.js';
import type { Member } from './member.js';

const REASON = { kind: 'ended-unwatched' } as const;

/** True if all the members announced their end. Call it before the commands of `settleAfterRestart` apply. */
export const haveAllLeft = (members: readonly Member[]): boolean =>
  members.every(({ record }) => record.status === 'LEFT' || record.status === 'LEAVING');

/** A damped member is forgotten, because its penalty would otherwise outlast the restart. */
export function settleAfterRestart(
  members: readonly Member[],
  at: { term: number; atUnixMs: number },
): SingleCommand[] {
  return members.flatMap(({ record: { nodeId, incarnation, status, marks }, seq }) => {
    const about = { ...at, nodeId, incarnation, reason: REASON };
    const left = status === 'LEFT' ? [] : [{ ...about, kind: 'left', seq } as const];
    return marks.includes('damped') ? [...left, { ...about, kind: 'forget' } as const] : left;
  });
}
