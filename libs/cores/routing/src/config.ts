/** Routing parameters and their defaults. */
export interface RoutingConfig {
  /**
   * Connection failures in a row after which a member is ejected. Count, >= 1. Default 3. Raising it tries dead members
   * longer.
   */
  readonly failureCountMax: number;
  /** How long the first ejection lasts; doubles each time until a request succeeds. Milliseconds, > 0. Default 2000. */
  readonly ejectMs: number;
  /** Longest ejection. Milliseconds, >= ejectMs. Default 30000. Raising it finds recovered members later. */
  readonly ejectMsMax: number;
  /**
   * Requests in flight at a full-weight member before load spills to another zone or a braked member. Count, >= 1.
   * Default 32.
   */
  readonly zoneInflightMax: number;
  /**
   * The caller's zone is preferred only while its best member has at least this share of the best weight anywhere.
   * 0..1, > 0. Default 0.5.
   */
  readonly zoneWeightShareMin: number;
  /**
   * Time in which a newcomer comes to its full share. Milliseconds, >= 0. Default 30000. Raising it spares members that
   * start cold, and leaves more to the others.
   */
  readonly slowStartMs: number;
  /** Share of its weight with which a newcomer begins. 0..1, > 0. Default 0.1. */
  readonly slowStartShareMin: number;
  /**
   * Time in which a latency sample loses two thirds of its weight. Milliseconds, > 0. Default 10000. Raising it avoids
   * once-slow members for longer.
   */
  readonly latencyMemoryMs: number;
  /**
   * How much faster one of two members must be before latency decides. Ratio, >= 1. Default 2. Raising it ignores more
   * noise and gives slower members more requests.
   */
  readonly latencyRatioMin: number;
  /**
   * A member counts as stalled if the requests sent since its last response go unanswered this long. Milliseconds, > 0.
   * Default 2000, or ten times the member's latency if that is longer.
   */
  readonly stallMs: number;
  /** Unanswered requests needed for a stall. Count, >= 1. Default 3; 1 if the member's last request failed. */
  readonly stallCountMin: number;
}

export const ROUTING_DEFAULTS: RoutingConfig = {
  failureCountMax: 3,
  ejectMs: 2000,
  ejectMsMax: 30_000,
  zoneInflightMax: 32,
  zoneWeightShareMin: 0.5,
  slowStartMs: 30_000,
  slowStartShareMin: 0.1,
  latencyMemoryMs: 10_000,
  latencyRatioMin: 2,
  stallMs: 2000,
  stallCountMin: 3,
};

/** Random numbers, supplied by the caller so that choices are reproducible. */
export interface Random {
  /** A whole number, 0 <= n < bound. */
  nextInt(boundExclusive: number): number;
}
