/**
 * Chooses which coordinator to follow. Pure.
 *
 * A coordinator is sound if it has a quorum and knows its leader. Any other may be partitioned and out of date. Within
 * a cluster the log index only grows, so a coordinator behind the index already shown gets time to catch up.
 */
export interface WatchCandidate {
  /** Log index of its latest message. */
  readonly index: number;
  /** It has a quorum and knows its leader. */
  readonly isSound: boolean;
  /** How long it has continuously been sound but behind the shown index; otherwise 0. Milliseconds. */
  readonly behindForMs: number;
}

export interface WatchCurrent {
  readonly index: number;
  readonly isSound: boolean;
  /** It has sent nothing for longer than a pulse interval. */
  readonly isSilent: boolean;
}

/** A sound coordinator that lags for longer belongs to a refounded or restored cluster. Milliseconds. */
const BEHIND_MS_MAX = 5000;

export const isContent = (current: WatchCurrent | null): boolean =>
  current !== null && current.isSound && !current.isSilent;

/** Whether to leave `current` for the candidate. `shownIndex` is null while nothing was shown. */
export function isPreferred(
  candidate: WatchCandidate,
  current: WatchCurrent | null,
  shownIndex: number | null,
): boolean {
  const isBehind = shownIndex !== null && candidate.index < shownIndex;
  if (isBehind && (!candidate.isSound || candidate.behindForMs < BEHIND_MS_MAX)) return false;
  if (current === null) return true;
  if (candidate.isSound) return !isContent(current);
  // Both are cut off, or without a leader for a moment: the newer view is the better one.
  return !current.isSound && candidate.index > current.index;
}
