/**
 * The tier and weight of a member, from the agreed membership alone. The outcomes of the caller's own requests are in
 * `member-record.ts`.
 */
import type { Failing, MemberMark, MemberStatusView } from '@muster/contracts';

/** What routing needs to know of a member. */
export type Candidate = Pick<MemberStatusView, 'nodeId' | 'incarnation' | 'status' | 'healthScore' | 'zone'> & {
  readonly marks: readonly MemberMark[];
  readonly failing?: Pick<Failing, 'isOut'> | undefined;
  readonly addressTakenBy?: string | undefined;
  readonly excluded?: object | undefined;
};

/**
 * The order of preference: the first tier that has a member gets the request.
 *
 * `braked`: so many are silent that the coordinators withhold verdicts; the outcomes of our own requests decide.
 * `ejected`: routable, but our connections failed. `leaving` (also draining), `cordoned` and `damped` are known to run.
 * `failing` is out by its mark; if a shared dependency takes out every member, they are still tried. `down` is tried only when the view is stale.
 */
export const TIERS = [
  'routable',
  'braked',
  'ejected',
  'failing',
  'leaving',
  'cordoned',
  'damped',
  'suspect',
  'down',
] as const;
export type Tier = (typeof TIERS)[number];

/** A member with the worst score still gets a little, or its score could never be seen to rise. */
const WEIGHT_MIN = 0.05;

/**
 * Null for a member that never gets a request: it has left, is excluded, or its address leads to another service.
 * `isBraked`: a brake protects it from being declared dead.
 */
export function tierOf(candidate: Candidate, isBraked = false): Exclude<Tier, 'ejected'> | null {
  const { status, marks, failing } = candidate;
  if (candidate.excluded !== undefined || hasLostAddress(candidate)) return null;
  switch (status) {
    case 'HEALTHY':
    case 'DEGRADED':
    case 'JOINING':
      return tierOfMarks(marks) ?? (failing?.isOut === true ? 'failing' : 'routable');
    case 'LEAVING':
      return tierOfMarks(marks) ?? 'leaving';
    case 'SUSPECT':
      return isBraked && marks.length === 0 ? 'braked' : 'suspect';
    case 'DOWN':
      return 'down';
    case 'LEFT':
      return null;
  }
}

/** The status counts too, because an older gateway that keeps the members leaves the field on one that has recovered. */
const hasLostAddress = ({ status, addressTakenBy }: Candidate): boolean =>
  addressTakenBy !== undefined && (status === 'SUSPECT' || status === 'DOWN' || status === 'LEAVING');

/** Of several marks the worst counts. */
function tierOfMarks(marks: Candidate['marks']): 'leaving' | 'cordoned' | 'damped' | null {
  if (marks.includes('damped')) return 'damped';
  if (marks.includes('cordoned')) return 'cordoned';
  return marks.includes('draining') ? 'leaving' : null;
}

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
