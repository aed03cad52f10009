/** Chooses the successor for a handover: the responsive voter with the longest log. */
import type { PeerId, RaftStatus } from '@muster/raft';

/** Null if no voter can take over at once: waiting for one to catch up would block writes. */
export function successorOf({ peers }: Pick<RaftStatus, 'peers'>, silentTicksMax: number): PeerId | null {
  const successors = peers.filter(
    ({ voter, state, silentTicks }) => voter && state === 'replicate' && silentTicks <= silentTicksMax,
  );
  return successors.toSorted((a, b) => b.match - a.match || a.silentTicks - b.silentTicks)[0]?.id ?? null;
}
