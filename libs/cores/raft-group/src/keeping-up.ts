/** Tracks which members have kept up with the leader for long enough to become voters. */
import type { RaftStatus } from '@muster/raft';

export interface Follower {
  readonly nodeId: string;
  /** Number of entries that it lacks. */
  readonly lag: number;
  /** Time since its last message. Milliseconds. */
  readonly silentMs: number;
}

export interface KeepingUpLimits {
  readonly lagMax: number;
  readonly silentMsMax: number;
  /** How long a member must stay within both limits. */
  readonly steadyMs: number;
}

export class KeepingUp {
  private readonly sinceMs = new Map<string, number>();

  constructor(private readonly limits: KeepingUpLimits) {}

  /** Returns the members that qualify now. The time of a member that is missing from `followers` starts again. */
  observe(followers: readonly Follower[], nowMs: number): ReadonlySet<string> {
    const { lagMax, silentMsMax, steadyMs } = this.limits;
    const steady = followers
      .filter(({ lag, silentMs }) => lag <= lagMax && silentMs <= silentMsMax)
      .map(({ nodeId }) => nodeId);
    for (const nodeId of this.sinceMs.keys()) if (!steady.includes(nodeId)) this.sinceMs.delete(nodeId);
    for (const nodeId of steady) if (!this.sinceMs.has(nodeId)) this.sinceMs.set(nodeId, nowMs);
    return new Set(steady.filter((nodeId) => nowMs - (this.sinceMs.get(nodeId) ?? nowMs) >= steadyMs));
  }

  forget(): void {
    this.sinceMs.clear();
  }
}

/** A member without any entry has never answered. It does not count as keeping up, however short the log is. */
export function followersOf({ peers, lastIndex }: Pick<RaftStatus, 'peers' | 'lastIndex'>, tickMs: number): Follower[] {
  return peers.map(({ id, match, silentTicks }) => ({
    nodeId: id,
    lag: match === 0 ? Infinity : lastIndex - match,
    silentMs: silentTicks * tickMs,
  }));
}
