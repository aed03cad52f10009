/**
 * What to propose about one node, given what is seen of it, what that amounts to, and the agreed state; null if nothing.
 * There is one command per node at a time; the next one follows when this one is applied.
 */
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
import type { Finding, Sight } from './sight.js';

export type Proposal =
  | { readonly kind: 'join' | 'describe'; readonly profile: Profile; readonly reason: string }
  | { readonly kind: 'admit' | 'clear' | 'leave' | 'left'; readonly reason: string }
  | { readonly kind: 'grade'; readonly to: 'HEALTHY' | 'DEGRADED'; readonly reason: string }
  | { readonly kind: 'mark'; readonly failing: Fault | null; readonly reason: string }
  | { readonly kind: 'suspect'; readonly cause: SuspectCause; readonly silenceMs: number; readonly reason: string }
  | { readonly kind: 'down'; readonly silenceMs: number; readonly failure: FailureClass; readonly reason: string };

/** Everything on which the decision rests. */
export interface Case {
  readonly member: Member | undefined;
  readonly sight: Sight;
  readonly finding: Finding;
  /** Whether good news about it is believed: not while it is damped, unsteady or on probation. */
  readonly isBelieved: boolean;
}

export function decide({ member, sight, finding, isBelieved }: Case): Proposal | null {
  if (member === undefined) return sight.state === 'running' && sight.seq > 0 ? join(sight, 'first beat') : null;
  const { record } = member;
  if (sight.incarnation < record.incarnation) return null;
  if (sight.incarnation > record.incarnation) return newerIncarnation(member, sight);
  switch (sight.state) {
    case 'left':
      return record.status === 'LEFT' ? null : { kind: 'left', reason: 'left' };
    case 'leaving':
      return leaving(member, sight, finding);
    case 'running':
      return running(member, sight, finding, isBelieved);
  }
}

/** The change of the mark `failing` that is due; null if none is. It comes before all else, because it stops requests. */
export function decideMark({ member, sight, finding }: Omit<Case, 'isBelieved'>): Proposal | null {
  if (member === undefined || finding.kind !== 'well' || sight.state !== 'running') return null;
  const { incarnation, status, failing = null } = member.record;
  const { fault = null } = sight;
  if (incarnation !== sight.incarnation || isGone(status) || status === 'LEAVING') return null;
  if (isSameFault(failing, fault)) return null;
  if (fault !== null) return { kind: 'mark', failing: fault, reason: fault.detail };
  const reason = sight.isChecked && failing?.cause === 'check' ? 'it passes its checks' : 'it does its job again';
  return sight.joiningBeats < UNMARK_BEATS ? null : { kind: 'mark', failing: null, reason };
}

function newerIncarnation({ record }: Member, sight: Sight): Proposal | null {
  // The process has already ended, and never was a member.
  if (sight.state !== 'running' && isGone(record.status)) return null;
  if (isGone(record.status)) return join(sight, `back after ${record.status}`);
  return join(sight, record.status === 'LEAVING' ? 'restarted' : `restarted without a word while ${record.status}`);
}

function leaving({ record }: Member, sight: Sight, finding: Finding): Proposal | null {
  if (isGone(record.status)) return null;
  if (record.status !== 'LEAVING') return { kind: 'leave', reason: 'announced that it leaves' };
  return finding.kind === 'crashed' ? { kind: 'left', reason: 'leaving, then gone' } : departed(sight, finding);
}

function running(member: Member, sight: Sight, finding: Finding, isBelieved: boolean): Proposal | null {
  const { record } = member;
  if (record.status === 'DOWN') {
    const reason = sight.isChecked ? 'back after DOWN' : 'beats again after it was taken for dead';
    return isBack(member, sight, finding) && isBelieved ? join(sight, reason) : null;
  }
  if (record.status === 'LEFT') return null;
  // It announced that it leaves, and we have restarted since.
  if (record.status === 'LEAVING') return departed(sight, finding);
  switch (finding.kind) {
    case 'crashed':
      return { kind: 'down', silenceMs: sight.silenceMs, failure: 'crashed', reason: finding.reason };
    case 'stalled':
    case 'silent':
      return failing(member, sight, finding);
    case 'lossy':
      return record.status === 'HEALTHY' || record.status === 'DEGRADED'
        ? { kind: 'suspect', cause: 'silence', silenceMs: sight.silenceMs, reason: finding.reason }
        : null;
    case 'unsure':
      return null;
    case 'well':
      return well(member, sight, isBelieved);
  }
}

/** It sends heartbeats again, and runs. */
function isBack(member: Member, sight: Sight, finding: Finding): boolean {
  return finding.kind === 'well' && sight.stage === 'alive' && sight.seq > member.seq && !member.isEvicted;
}

function failing(
  { record }: Member,
  { silenceMs }: Sight,
  finding: Extract<Finding, { kind: 'stalled' | 'silent' }>,
): Proposal | null {
  const { reason } = finding;
  // A joining member gets no requests anyway, and is not admitted while it stands still.
  if (record.status === 'JOINING' && finding.kind === 'stalled' && finding.withheld !== null) return null;
  if (record.status !== 'SUSPECT')
    return { kind: 'suspect', cause: finding.kind === 'stalled' ? 'stalled' : 'silence', silenceMs, reason };
  if (finding.withheld !== null) return null;
  return { kind: 'down', silenceMs, failure: finding.kind === 'stalled' ? 'hung' : 'unreachable', reason };
}

function well(member: Member, sight: Sight, isBelieved: boolean): Proposal | null {
  const { record } = member;
  // It gets no requests either way, so not every single heartbeat needs a change.
  if (record.status === 'SUSPECT' && member.standing === 'JOINING' && sight.steadyMs < STEADY_JOINING_MS) return null;
  if (record.status === 'SUSPECT') return isBelieved ? cleared(member, sight) : null;
  if (!isSameProfile(record, sight.profile)) return { kind: 'describe', profile: sight.profile, reason: record.reason };
  if (record.status === 'JOINING') return isBelieved ? admission(member, sight) : null;
  return record.status === sight.grade
    ? null
    : {
        kind: 'grade',
        to: sight.grade,
        reason: sight.grade === 'DEGRADED' && sight.unserved !== '' ? sight.unserved : `health score ${sight.score}`,
      };
}

/**
 * Only a sign of life ends a suspicion. After an absence of the observer, silence does not count and the node looks well,
 * but that proves nothing.
 */
function cleared(member: Member, sight: Sight): Proposal | null {
  if (sight.isAnsweringOnly) return { kind: 'clear', reason: 'answers probes' };
  const reason = sight.isChecked ? 'answers its checks again' : 'beats again';
  return sight.seq > member.seq ? { kind: 'clear', reason } : null;
}

function admission({ admission: due }: Member, sight: Sight): Proposal | null {
  if (sight.joiningBeats < due.beats || sight.joiningMs < due.periodMs) return null;
  if (sight.isChecked) return { kind: 'admit', reason: 'ready for requests' };
  return {
    kind: 'admit',
    reason: due.periodMs > 0 ? `stable for ${seconds(due.periodMs)}` : `${due.beats} beats in a row`,
  };
}

/** A member that announced its end needs no proof that it is gone, only silence that we would have noticed. */
function departed(sight: Sight, finding: Finding): Proposal | null {
  return finding.kind === 'silent' || finding.kind === 'stalled'
    ? { kind: 'left', reason: `leaving, then silent for ${seconds(sight.silenceMs)}` }
    : null;
}

function join(sight: Sight, reason: string): Proposal {
  return { kind: 'join', profile: sight.profile, reason };
}

function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`;
}
