/** Why a request to a Raft group failed. */
import type { PeerId } from '@muster/raft';

/**
 * `not-leader`: ask `leaderId`. `busy`: retry later. `refused`: a retry will not help. `lost`: the entry was
 * overwritten and had no effect. `unknown`: timed out or stopped; the request may still take effect.
 */
export type UnavailableCode = 'not-leader' | 'busy' | 'refused' | 'lost' | 'unknown';

export class RaftUnavailable extends Error {
  override readonly name = 'RaftUnavailable';

  constructor(
    readonly code: UnavailableCode,
    text: string,
    readonly leaderId: PeerId | null = null,
  ) {
    super(text);
  }
}
