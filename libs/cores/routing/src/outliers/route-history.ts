/** What one route has served and refused in about the last ten minutes, in all and at each member. */

export interface Counts {
  served: number;
  refused: number;
}

/** What was usual just before a member began to refuse. */
export interface Usual {
  /** The route had served enough requests to say what it serves. */
  readonly isKnown: boolean;
  /** The share that the member is expected to refuse. 0..1. */
  readonly refusedShare: number;
  readonly servedPerMs: number;
}

const HALF_LIFE_MS = 300_000;
const SERVED_MIN = 20;
/** A member's own share begins with this many answers at the share of the route. */
const PRIOR_COUNT = 20;

export class RouteHistory {
  private readonly all: Counts = { served: 0, refused: 0 };
  /** By node id, so that a member that restarts with a fault is compared with its earlier boots. */
  private readonly byMember = new Map<string, Counts>();
  private halvedAtMs: number;

  /** `sinceMs` moves on when the counts are halved, so that they keep their rate. */
  constructor(private sinceMs: number) {
    this.halvedAtMs = sinceMs;
  }

  note(nodeId: string, result: keyof Counts, nowMs: number): void {
    if (nowMs - this.halvedAtMs >= HALF_LIFE_MS) this.halve(nowMs);
    let own = this.byMember.get(nodeId);
    if (own === undefined) this.byMember.set(nodeId, (own = { served: 0, refused: 0 }));
    own[result] += 1;
    this.all[result] += 1;
  }

  /** The member's own share counts if it is higher, because a peer that accepts everybody lowers that of the route. */
  usualOf(nodeId: string, nowMs: number): Usual {
    const { served, refused } = this.all;
    const own = this.byMember.get(nodeId) ?? { served: 0, refused: 0 };
    const routeShare = refused / Math.max(1, served + refused);
    const ownShare = (own.refused + PRIOR_COUNT * routeShare) / (own.served + own.refused + PRIOR_COUNT);
    return {
      isKnown: served >= SERVED_MIN,
      refusedShare: Math.max(routeShare, ownShare),
      servedPerMs: served / Math.max(1, nowMs - this.sinceMs),
    };
  }

  forget(nodeId: string): void {
    this.byMember.delete(nodeId);
  }

  /** A route with few requests keeps its counts, or it would never have served enough. */
  private halve(nowMs: number): void {
    this.halvedAtMs = nowMs;
    if (this.all.served + this.all.refused < 4 * SERVED_MIN) return;
    this.sinceMs = (this.sinceMs + nowMs) / 2;
    for (const counts of [this.all, ...this.byMember.values()]) {
      counts.served /= 2;
      counts.refused /= 2;
    }
  }
}
