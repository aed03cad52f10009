/**
 * Decides how much of its traffic a member keeps when it answers 429.
 *
 * A member that sheds load answers 429 more often than its peers, and is spared. A throttled customer meets 429 at all
 * members alike, so no traffic moves. Nor does it move to peers that refuse or fail as much in other ways.
 */

/** The shares of one member's recent answers. 0..1. */
export interface Refusals {
  readonly throttledShare: number;
  /** Includes the throttled answers. */
  readonly unsuccessfulShare: number;
}

export const TOO_MANY_REQUESTS = 429;
/** A throttling member keeps at least this share of its requests, so that it can show when it has room again. */
const KEPT_SHARE_MIN = 0.1;
/** A member loses this many points of its traffic for each point of 429 that it has more than its peers. */
const LOSS_PER_POINT = 3;
/** Equal members differ by chance. Up to this multiple of the standard deviation of one answer, no traffic moves. */
const CHANCE_FACTOR = 0.4;

/** Returns the share of its requests that each member keeps, in the order of `members`. */
export function computeKeptShares(members: readonly Refusals[]): readonly number[] {
  const throttledExcess = computeExcessOverPeers(members.map(({ throttledShare }) => throttledShare));
  const unsuccessfulExcess = computeExcessOverPeers(members.map(({ unsuccessfulShare }) => unsuccessfulShare));
  return throttledExcess.map((excess, index) =>
    Math.max(KEPT_SHARE_MIN, 1 - LOSS_PER_POINT * Math.min(excess, unsuccessfulExcess[index] ?? 0)),
  );
}

/** Returns how far each share lies above the mean of the others, beyond what chance explains. */
function computeExcessOverPeers(shares: readonly number[]): readonly number[] {
  if (shares.length < 2) return shares.map(() => 0);
  const total = shares.reduce((sum, share) => sum + share, 0);
  return shares.map((ownShare) => {
    const peerShare = Math.max(0, total - ownShare) / (shares.length - 1);
    const byChance = CHANCE_FACTOR * Math.sqrt(peerShare * (1 - peerShare));
    return Math.max(0, ownShare - peerShare - byChance);
  });
}
