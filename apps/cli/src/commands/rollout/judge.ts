/** Decides from the state of the cluster whether a rollout may continue. Pure. */
import type { ClusterStatus, MemberStatusView, RaftStatus } from '@muster/contracts';
import { countVoters, isInRotation } from '@muster/membership';

export type Observation = Pick<ClusterStatus, 'hasQuorum' | 'membership'>;

export type Verdict =
  | { readonly kind: 'done' }
  | { readonly kind: 'wait'; readonly why: string }
  | { readonly kind: 'stop'; readonly why: string };

/** Requests that gateways passed on, and those of them that failed. Counts. */
export interface Tally {
  readonly total: number;
  readonly failed: number;
}

/** Fewer failures than this are treated as noise. */
const FAILURES_MIN = 5;
/** A rollout stops if the failure rate exceeds twice the earlier rate plus this margin. 0..1. */
const FAILURES_BEYOND = 0.01;

const isAbsent = ({ status }: MemberStatusView): boolean => status === 'DOWN' || status === 'SUSPECT';
/** A member that is JOINING gets too small a share to take over. */
const canTakeOver = (member: MemberStatusView): boolean => isInRotation(member) && member.status !== 'JOINING';

/** Members other than `own` that have become SUSPECT or DOWN since `before`. */
export function newlyMissed(before: Observation, now: Observation, own: string | null): readonly MemberStatusView[] {
  return Object.values(now.membership).filter((member) => {
    const earlier = before.membership[member.nodeId];
    return member.nodeId !== own && isAbsent(member) && (earlier === undefined || !isAbsent(earlier));
  });
}

/** Why the work of this member cannot be left to others now; null when it can. */
export function whyNobodyTakesOver({ membership }: Observation, own: string): string | null {
  const service = membership[own]?.service;
  const others = Object.values(membership).filter((one) => one.service === service && one.nodeId !== own);
  if (others.some(canTakeOver)) return null;
  const states = others.map(({ nodeId, status, marks }) => `${nodeId} is ${[status, ...marks].join(', ')}`);
  return `no member could take over from ${own}: ${states.join(', ')}`;
}

/** Why stopping this coordinator would lose the majority, according to the leader; null if it would not. */
export function whyNoMajority(leader: RaftStatus | null, own: string): string | null {
  if (leader === null) return 'the coordinators have no leader';
  const { voters, counting, needed } = countVoters(leader);
  if (voters.length === 1) return null;
  const away = voters.filter((nodeId) => nodeId !== own && !counting.includes(nodeId));
  if (voters.length - 1 - away.length >= needed) return null;
  return away.length === 0
    ? `the coordinators have no majority without ${own}: there are only ${voters.length}`
    : `the coordinators would have no majority without ${own}: ${away.join(' and ')} is not participating`;
}

/** Whether the coordinator is a voter that counts, according to the leader. */
export function takesPart(leader: RaftStatus | null, nodeId: string): boolean {
  return leader !== null && countVoters(leader).counting.includes(nodeId);
}

/** Judges a member after its restart. `incarnation` is the one before the restart. */
export function verdictOnReturn(member: MemberStatusView | undefined, incarnation: number): Verdict {
  if (member === undefined || member.incarnation <= incarnation) return { kind: 'wait', why: 'has not come back' };
  const { status, marks, reason } = member;
  if (marks.includes('damped'))
    return { kind: 'stop', why: 'is flapping: it gets no work until it has been stable for a while' };
  if (status === 'HEALTHY') return { kind: 'done' };
  if (status === 'DOWN') return { kind: 'stop', why: `is DOWN again: ${reason}` };
  return { kind: 'wait', why: `is ${status}${reason === '' ? '' : `: ${reason}`}` };
}

/** The reason to stop if the failure rate has risen too much since the restart; otherwise null. */
export function whyTooManyFail(before: Tally, since: Tally): string | null {
  const usual = before.total === 0 ? 0 : before.failed / before.total;
  if (since.failed < FAILURES_MIN || since.failed / since.total <= 2 * usual + FAILURES_BEYOND) return null;
  return `${since.failed} of ${since.total} requests failed since the last restart`;
}
