/**
 * The weight of a member, from the agreed membership alone, which also gives its tier. The outcomes of the caller's own requests are in
 * `member-record.ts`.
 */
import type { Failing, MemberMark, MemberStatusView } from '@muster/contracts';

export { type Tier, tierOf, TIERS } from '@muster/membership';

/** What routing needs to know of a member. */
export type Candidate = Pick<MemberStatusView, 'nodeId' | 'incarnation' | 'status' | 'healthScore' | 'zone'> & {
  readonly marks: readonly MemberMark[];
  readonly failing?: Pick<Failing, 'isOut'> | undefined;
  readonly addressTakenBy?: string | undefined;
  readonly excluded?: object | undefined;
};

/** A member with the worst score still gets a little, or its score could never be seen to rise. */
const WEIGHT_MIN = 0.05;

/** Share of traffic in comparison to others of its tier. 0.05..1. */
export function weightOf(candidate: Candidate): number {
  return Math.max(WEIGHT_MIN, Math.min(1, candidate.healthScore / 100) * statusFactor(candidate));
}

function statusFactor({ status }: Candidate): number {
  switch (status) {
    case 'HEALTHY':
      return 1;
    case 'DEGRADED':
      return 0.5;
    case 'JOINING':
      return 0.2;
    case 'LEAVING':
    case 'SUSPECT':
    case 'DOWN':
    case 'LEFT':
      // Their score says nothing about how they will take a request.
      return 1;
  }
}
