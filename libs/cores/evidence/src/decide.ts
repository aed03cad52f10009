/**
 * What to propose about one node, given its observation, the finding and the agreed state; null if nothing. There is
 * one command per node at a time; the next one follows when this one is applied.
 */
import type { Reason } from '@muster/contracts';
import { reasonOf } from '@muster/explain';
import {
  type FailureClass,
  type Fault,
  isGone,
  type Member,
  type Profile,
  type SuspectCause,
} from '@muster/membership';
import { isSameFault } from './fault.js';
import { isSameProfile } from './node-facts.js';
import { STEADY_JOINING_MS, UNMARK_BEATS } from './policy.js';
import type { Finding, Observation } from './observation.js';

export type Proposal =
  | { readonly kind: 'join' | 'describe'; readonly profile: Profile; readonly reason: Reason }
  | { readonly kind: 'admit' | 'clear' | 'leave' | 'left'; readonly reason: Reason }
  /** About the process that the observed one has replaced. */
  | { readonly kind: 'left'; readonly incarnation: number; readonly seq: number; readonly reason: Reason }
  | { readonly kind: 'grade'; readonly to: 'HEALTHY' | 'DEGRADED'; readonly reason: Reason }
  | { readonly kind: 'mark'; readonly failing: Fault | null; readonly reason: Reason }
  | (Grounds & { readonly kind: 'suspect'; readonly cause: SuspectCause })
  | (Grounds & { readonly kind: 'down'; readonly failure: FailureClass });

interface Grounds {
  readonly silenceMs: number;
  readonly eventLoopBlockedMs?: number;
  readonly reason: Reason;
}

/** Everything on which the decision rests. */
export interface Case {
  readonly member: Member | undefined;
  readonly observation: Observation;
  readonly finding: Finding;
  /** Whether signs of recovery are trusted: not while the node is damped, unsteady or on probation. */
  readonly isBelieved: boolean;
}

const KILLED: Reason = { kind: 'killed' };

export function decide({ member, observation, finding, isBelieved }: Case): Proposal | null {
  if (member === undefined)
    return observation.state === 'running' && observation.seq > 0
      ? join(observation, { kind: 'first-heartbeat' })
      : null;
  const { record } = member;
  if (observation.incarnation < record.incarnation) return null;
  if (observation.incarnation > record.incarnation) return newerIncarnation(member, observation);
  switch (observation.state) {
    case 'left':
      return record.status === 'LEFT' ? null : { kind: 'left', reason: { kind: 'left' } };
    case 'leaving':
      return leaving(member, observation, finding);
    case 'running':
      return running(member, observation, finding, isBelieved);
  }
}

/** The change of the mark `failing` that is due; null if none is. It comes before all else, because it stops requests. */
export function decideMark({ member, observation, finding }: Omit<Case, 'isBelieved'>): Proposal | null {
  if (member === undefined || finding.kind !== 'well' || observation.state !== 'running') return null;
  const { incarnation, status, failing = null } = member.record;
  const { fault = null } = observation;
  if (incarnation !== observation.incarnation || isGone(status) || status === 'LEAVING') return null;
  if (isSameFault(failing, fault)) return null;
  if (fault !== null) return { kind: 'mark', failing: fault, reason: { kind: 'failing', fault: fault.detailFacts } };
  const reason: Reason = { kind: observation.isChecked && failing?.cause === 'check' ? 'checks-pass' : 'recovered' };
  return observation.joiningBeats < UNMARK_BEATS ? null : { kind: 'mark', failing: null, reason };
}

function newerIncarnation({ record, seq }: Member, observation: Observation): Proposal | null {
  // The process has already ended, and never was a member.
  if (observation.state !== 'running' && isGone(record.status)) return null;
  const { incarnation, status } = record;
  if (isGone(status)) return join(observation, { kind: 'returned', after: status });
  if (observation.killedIncarnation === incarnation) return { kind: 'left', incarnation, seq, reason: KILLED };
  return join(
    observation,
    status === 'LEAVING' ? { kind: 'restarted' } : { kind: 'restarted-unannounced', was: status },
  );
}

function leaving({ record }: Member, observation: Observation, finding: Finding): Proposal | null {
  if (isGone(record.status)) return null;
  if (record.status !== 'LEAVING') return { kind: 'leave', reason: { kind: 'leaving' } };
  return finding.kind === 'crashed' ? { kind: 'left', reason: { kind: 'shut-down' } } : departed(observation, finding);
}

function running(member: Member, observation: Observation, finding: Finding, isBelieved: boolean): Proposal | null {
  const { record } = member;
  if (record.status === 'DOWN') {
    const reason: Reason = observation.isChecked ? { kind: 'returned', after: 'DOWN' } : { kind: 'refuted' };
    return isBack(member, observation, finding) && isBelieved ? join(observation, reason) : null;
  }
  if (record.status === 'LEFT') return null;
  // The member announced its leave before this coordinator restarted.
  if (record.status === 'LEAVING') return departed(observation, finding);
  if (wasKilled(observation, finding)) return { kind: 'left', reason: KILLED };
  switch (finding.kind) {
    case 'crashed':
      return { kind: 'down', silenceMs: observation.silenceMs, failure: 'crashed', reason: finding.reason };
    case 'stalled':
    case 'silent':
      return failing(member, observation, finding);
    case 'lossy':
      return record.status === 'HEALTHY' || record.status === 'DEGRADED'
        ? { kind: 'suspect', cause: 'silence', silenceMs: observation.silenceMs, reason: finding.reason }
        : null;
    case 'unsure':
      return null;
    case 'well':
      return well(member, observation, isBelieved);
  }
}

/**
 * A killed container takes its address with it, so that only its closed lane shows the end. Silence alone is not enough:
 * the kill may never come, and a member that has LEFT cannot return.
 */
function wasKilled({ isKillExpected, hasHungUp }: Observation, { kind }: Finding): boolean {
  return isKillExpected === true && (kind === 'crashed' || (kind === 'silent' && hasHungUp === true));
}

/** Whether the member runs and sends heartbeats again. */
function isBack(member: Member, observation: Observation, finding: Finding): boolean {
  return finding.kind === 'well' && observation.stage === 'alive' && observation.seq > member.seq && !member.isEvicted;
}

function failing(
  { record }: Member,
  { silenceMs }: Observation,
  finding: Extract<Finding, { kind: 'stalled' | 'silent' }>,
): Proposal | null {
  const { reason } = finding;
  const grounds = { silenceMs, reason, ...(reason.kind === 'blocked' && { eventLoopBlockedMs: reason.forMs }) };
  // A joining member gets no requests anyway, and is not admitted while it stands still.
  if (record.status === 'JOINING' && finding.kind === 'stalled' && finding.withheld !== null) return null;
  if (record.status !== 'SUSPECT')
    return { kind: 'suspect', cause: finding.kind === 'stalled' ? 'stalled' : 'silence', ...grounds };
  if (finding.withheld !== null) return null;
  return { kind: 'down', failure: finding.kind === 'stalled' ? 'hung' : 'unreachable', ...grounds };
}

function well(member: Member, observation: Observation, isBelieved: boolean): Proposal | null {
  const { record } = member;
  // The member gets no requests as SUSPECT or as JOINING, so wait until it is steady instead of flapping.
  if (record.status === 'SUSPECT' && member.standing === 'JOINING' && observation.steadyMs < STEADY_JOINING_MS)
    return null;
  if (record.status === 'SUSPECT') return isBelieved ? cleared(member, observation) : null;
  if (!isSameProfile(record, observation.profile))
    return { kind: 'describe', profile: observation.profile, reason: reasonOf(record) };
  if (record.status === 'JOINING') return isBelieved ? admission(member, observation) : null;
  return record.status === observation.grade
    ? null
    : {
        kind: 'grade',
        to: observation.grade,
        reason:
          observation.grade === 'DEGRADED' && observation.unserved !== null
            ? { kind: 'failing', fault: observation.unserved }
            : { kind: 'score', score: observation.score },
      };
}

/**
 * Only a sign of life ends a suspicion. After an absence of the observer, silence does not count and the node looks well,
 * but that proves nothing.
 */
function cleared(member: Member, observation: Observation): Proposal | null {
  if (observation.isAnsweringOnly) return { kind: 'clear', reason: { kind: 'responsive', to: 'probes' } };
  const reason: Reason = { kind: 'responsive', to: observation.isChecked ? 'checks' : 'heartbeats' };
  return observation.seq > member.seq ? { kind: 'clear', reason } : null;
}

function admission({ admission: due }: Member, observation: Observation): Proposal | null {
  if (observation.joiningBeats < due.beats || observation.joiningMs < due.periodMs) return null;
  if (observation.isChecked) return { kind: 'admit', reason: { kind: 'ready' } };
  return {
    kind: 'admit',
    reason: due.periodMs > 0 ? { kind: 'stable', forMs: due.periodMs } : { kind: 'steady', beats: due.beats },
  };
}

/** A member that announced its end needs no proof that it is gone, only silence that we would have noticed. */
function departed(observation: Observation, finding: Finding): Proposal | null {
  return finding.kind === 'silent' || finding.kind === 'stalled'
    ? { kind: 'left', reason: { kind: 'shut-down', silenceMs: Math.round(observation.silenceMs) } }
    : null;
}

function join(observation: Observation, reason: Reason): Proposal {
  return { kind: 'join', profile: observation.profile, reason };
}
