/** What proposers need to know of the damping of one member. */
import { afterFailure } from './admission.js';
import type { AgreedClock } from './agreed-clock.js';
import { type DampingView, penaltyAt, reusableAtMs } from './damping.js';
import type { Member } from './member.js';
import type { MembershipRules } from './rules.js';

export function dampingViewOf(
  member: Member | undefined,
  rules: MembershipRules,
  clock: AgreedClock,
  nowUnixMs: number,
): DampingView {
  if (member === undefined) return { penalty: 0, isDamped: false, untilUnixMs: null, steadyMs: 0 };
  const { record, damping, failuresUnixMs } = member;
  const isDamped = record.marks.includes('damped');
  const penalty = penaltyAt(rules, damping, clock.at(nowUnixMs));
  const untilUnixMs = isDamped && penalty >= rules.flapReuse ? clock.unixMs(reusableAtMs(rules, damping)) : null;
  return { penalty, isDamped, untilUnixMs, steadyMs: afterFailure(rules, failuresUnixMs).periodMs };
}
