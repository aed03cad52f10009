/** Rules of membership that every replica must share: the same commands under other rules give another state. */
import type { Wording } from '@muster/wording';

export interface MembershipRules {
  /** Consecutive beats that a node unknown so far needs to be HEALTHY. Count, >= 1. Default 3. */
  readonly joiningBeats: number;
  /** How long a node that failed must beat before it is HEALTHY again. Milliseconds. Default 30000. */
  readonly stabilisationMs: number;
  /**
   * Cap of the stabilisation period, which doubles with each failure in the window. Milliseconds. Default 16 periods.
   */
  readonly stabilisationMsMax: number;
  /**
   * Age at which a failure no longer lengthens the period. Milliseconds. Default 20 periods and at least 10 minutes.
   */
  readonly failureWindowMs: number;
  /** Failures remembered of one node. Count. Default 16. */
  readonly failuresMax: number;
  /** Time in which half of a penalty is forgotten. Milliseconds. Default 60000. */
  readonly flapHalfLifeMs: number;
  /** Penalty above which a member is damped. Failures. Default 1.5. */
  readonly flapSuppress: number;
  /** Penalty below which a damped member is trusted again. Failures, < `flapSuppress`. Default 0.75. */
  readonly flapReuse: number;
  /**
   * Cap of the penalty: nobody is damped for more than four half-lives after the last failure. Failures. Default 16 x
   * `flapReuse`.
   */
  readonly flapPenaltyMax: number;
  /** Age at which DOWN and LEFT nodes are forgotten. Milliseconds. Default 24 h. */
  readonly reapAfterMs: number;
  /**
   * Time after which a replaced member is forgotten, see `replacement.ts`. From state version 2 on. Milliseconds.
   * Default 10 minutes.
   */
  readonly replacedAfterMs?: number;
  /** Published changes kept for readers who resume. Count. Default 1000. */
  readonly historyMax: number;
  /** Maximum of unpublished changes; beyond it, the oldest are dropped and counted. Default 25000. */
  readonly outboxMax: number;
}

/** What is up to the process that holds the state. */
export interface MembershipOptions {
  /** No replica applies the same entries, so the rules on addresses and exclusions need not wait for a version. */
  readonly isAppliedOnce?: boolean;
  /** Makes the sentences that records carry beside their facts. No rule reads them. Default: plain words. */
  readonly wording?: Wording;
}

const MINUTE_MS = 60_000;
export const REAP_AFTER_MS_DEFAULT = 24 * 60 * MINUTE_MS;

export interface MembershipSettings {
  readonly stabilisationMs: number;
  readonly joiningBeats?: number;
  readonly reapAfterMs?: number;
  readonly replacedAfterMs?: number;
  readonly flap?: { readonly halfLifeMs: number; readonly suppress: number; readonly reuse: number };
}

export function membershipRules(settings: MembershipSettings): MembershipRules {
  const {
    stabilisationMs,
    joiningBeats = 3,
    reapAfterMs = REAP_AFTER_MS_DEFAULT,
    replacedAfterMs = 10 * MINUTE_MS,
    flap = { halfLifeMs: MINUTE_MS, suppress: 1.5, reuse: 0.75 },
  } = settings;
  return {
    joiningBeats,
    stabilisationMs,
    stabilisationMsMax: stabilisationMs * 16,
    failureWindowMs: Math.max(10 * MINUTE_MS, stabilisationMs * 20),
    failuresMax: 16,
    flapHalfLifeMs: flap.halfLifeMs,
    flapSuppress: flap.suppress,
    flapReuse: flap.reuse,
    flapPenaltyMax: Math.max(flap.suppress + 1, flap.reuse * 16),
    reapAfterMs,
    replacedAfterMs,
    historyMax: 1000,
    // 10,000 members that start together cause two changes each within seconds.
    outboxMax: 25_000,
  };
}

/** Omits rules that the state version lacks, so that an older release finds exactly the rules that it knows. */
export function rulesIn(stateVersion: number, rules: MembershipRules): MembershipRules {
  if (stateVersion >= 2) return rules;
  const { replacedAfterMs: _, ...first } = rules;
  return first;
}

export function isSameRules(a: MembershipRules, b: MembershipRules): boolean {
  const names = Object.keys(a) as (keyof MembershipRules)[];
  return names.length === Object.keys(b).length && names.every((name) => a[name] === b[name]);
}
