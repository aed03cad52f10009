/** How long a leader waits before it considers a member unreachable, derived from its heartbeat interval. */

export interface ContactTimeouts {
  /** A running member answers within this time. */
  readonly responseMs: number;
  /** After this much silence, another node may claim the member's name. */
  readonly touchMs: number;
}

/** Long enough for several heartbeats and replies, even if one is lost. */
const HEARTBEATS = 4;
const RESPONSE_MS_MIN = 300;
const TOUCH_MS_MIN = 1000;

export function contactTimeouts({
  heartbeatMs,
  electionTimeoutMs,
}: {
  readonly heartbeatMs: number;
  readonly electionTimeoutMs: number;
}): ContactTimeouts {
  return {
    responseMs: Math.max(RESPONSE_MS_MIN, HEARTBEATS * heartbeatMs),
    touchMs: Math.max(TOUCH_MS_MIN, HEARTBEATS * heartbeatMs, electionTimeoutMs),
  };
}
