/** How much failure is too much for one member, given the share of requests that fail at its peers. */

/** All shares are from 0 to 1. */
export interface Standard {
  /** Whether a member that fails along with all its peers is a finding. */
  readonly findsCommonFailure: boolean;
  /** The share of failures that is normal for the member, however well its peers do. */
  usualShare(): number;
  isSuspicious(share: number, peerShare: number): boolean;
  /** The shares of its test requests that fail if a member that failed `share` is still sick, and if it is well. */
  expectedShares(share: number, peerShare: number): { readonly ifSick: number; readonly ifWell: number };
}

/** A member is suspected only while it fails this share of its requests, and this multiple of its peers' share. */
export const SHARE_MIN = 0.1;
export const RATIO_MIN = 2;
/** Even a member that is well is expected to fail this share, so that one failure is never infinite evidence. */
export const SHARE_IF_WELL_MIN = 0.01;

/** For statuses from 500 on and broken answers, of which none is normal. */
export const ERROR_STANDARD: Standard = {
  findsCommonFailure: true,
  usualShare: () => 0,
  isSuspicious: (share, peerShare) => share >= SHARE_MIN && share >= RATIO_MIN * peerShare,
  expectedShares(share, peerShare) {
    const ifSick = Math.min(0.5, share);
    return { ifSick, ifWell: Math.min(ifSick / RATIO_MIN, Math.max(SHARE_IF_WELL_MIN, peerShare)) };
  },
};
