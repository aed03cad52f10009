/** Derives a member's reachability from an attempt. The proxy reports evidence through this port. Pure. */
import { CONNECT_TIMEOUT } from '@muster/net';
import type { AttemptResult } from './attempt-types.js';

/** `open` if a connection was made, whatever became of the request. Otherwise the reason why it failed. */
export type Reachability = 'open' | 'no-name' | 'refused' | 'timeout' | 'unreachable';

export interface ReachedMember {
  readonly nodeId: string;
  readonly incarnation: number;
}

/** Called for each conclusive attempt. Must be cheap and must not throw. */
export type OnReachability = (member: ReachedMember, way: Reachability) => void;

const WAYS: Readonly<Record<string, Reachability>> = {
  ENOTFOUND: 'no-name',
  EAI_AGAIN: 'no-name',
  EAI_FAIL: 'no-name',
  EAI_NODATA: 'no-name',
  ECONNREFUSED: 'refused',
  ETIMEDOUT: 'timeout',
  [CONNECT_TIMEOUT]: 'timeout',
  EHOSTUNREACH: 'unreachable',
  ENETUNREACH: 'unreachable',
  EHOSTDOWN: 'unreachable',
};

/** Null if the attempt is inconclusive, for example because it was cancelled before it connected. */
export function reachabilityOf(result: AttemptResult): Reachability | null {
  if (result.kind === 'answered' || result.kind === 'upgraded' || result.kind === 'body-too-large') return 'open';
  if (result.kind === 'dropped') return 'open';
  if (result.kind === 'client-gone' || result.kind === 'no-room') return null;
  if (result.wasSent) return 'open';
  return result.kind === 'failed' ? wayOfError(result.code) : null;
}

/** Maps a connection's error code. Null if the code says nothing about reachability. */
export const wayOfError = (code: string): Reachability | null => WAYS[code] ?? null;
