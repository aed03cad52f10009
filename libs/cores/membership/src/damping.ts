/**
 * Flap damping, after RFC 2439. Each failure adds to a penalty that decays exponentially. Above one limit the member is
 * marked as damped, and its status cannot improve until the penalty is below a second limit. Whether the member beats
 * steadily meanwhile is checked by the proposer.
 *
 * A failure counts once, however many steps it has. A silent suspect adds 1, and its DOWN nothing more. A stalled
 * suspect adds a quarter, and its DOWN the rest.
 */
import type { Damping } from './member.js';
import type { MembershipRules } from './rules.js';

type FlapRules = Pick<MembershipRules, 'flapHalfLifeMs' | 'flapSuppress' | 'flapReuse' | 'flapPenaltyMax'>;

/** What proposers need to know of a member that fails often. */
export interface DampingView {
  /** The current penalty: a count of failures that decays with time. */
  readonly penalty: number;
  readonly isDamped: boolean;
  /** When the penalty will be low enough to clear, admit or rejoin the member; null if it is no obstacle now. */
  readonly untilUnixMs: number | null;
  /** How long the member must also beat steadily before that is proposed. Milliseconds. */
  readonly steadyMs: number;
}

export const CHARGE_FAILURE = 1;
export const CHARGE_STALLED = 0.25;

/** Raises the charge for the current failure to `total`, adding only the part that was not charged yet. */
export function charged(rules: FlapRules, damping: Damping, total: number, agreedMs: number): Damping {
  const penalty = penaltyAt(rules, damping, agreedMs) + total - damping.charged;
  return { penalty: Math.min(penalty, rules.flapPenaltyMax), atMs: agreedMs, charged: total };
}

/** Ends the current failure, so that the next one is charged in full. */
export function over(damping: Damping): Damping {
  return { ...damping, charged: 0 };
}

export function penaltyAt(rules: FlapRules, { penalty, atMs }: Damping, agreedMs: number): number {
  return penalty * halved(Math.max(0, agreedMs - atMs) / rules.flapHalfLifeMs);
}

/** Agreed time from which on the penalty is below the limit of reuse. Milliseconds. */
export function reusableAtMs(rules: FlapRules, { penalty, atMs }: Damping): number {
  if (penalty < rules.flapReuse) return atMs;
  // One millisecond more, because at the limit itself it is not below, and the logarithm is not exact.
  return Math.ceil(atMs + rules.flapHalfLifeMs * Math.log2(penalty / rules.flapReuse)) + 1;
}

const TERMS = 18;
/** Halvings after which nothing is left. */
const HALVINGS_MAX = 64;

/**
 * 2^-x, x >= 0. Computed by hand because all replicas need identical bits: exponentiation is implementation-defined,
 * while addition, multiplication and division are not.
 */
function halved(x: number): number {
  if (x > HALVINGS_MAX) return 0;
  const whole = Math.floor(x);
  const power = -(x - whole) * Math.LN2;
  let term = 1;
  let sum = 1;
  for (let n = 1; n <= TERMS; n++) {
    term *= power / n;
    sum += term;
  }
  for (let n = 0; n < whole; n++) sum /= 2;
  return sum;
}
