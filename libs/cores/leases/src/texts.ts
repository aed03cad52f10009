/** What people read about leases: in errors, lists and events. */
import type { CandidateStatus, LeaseEnd } from '@muster/contracts';
import type { Fence, Lease, LeaseChange, Loss, Pause } from './lease.js';

export const TAKEN_FOR_CRASHED = 'the coordinators took this process for crashed';

const ENDS: Readonly<Record<LeaseEnd, string>> = {
  released: 'released it',
  expired: 'did not renew it in time',
  crashed: 'crashed',
};

const PAUSES: Readonly<Record<Pause['cause'], string>> = {
  restored: 'a backup of another group of coordinators was restored',
  recovered: 'the coordinators were recovered after a lost majority',
  refounded: 'the group of coordinators was founded anew',
};

const IMPAIRMENTS: Readonly<Record<NonNullable<CandidateStatus['impairment']>, string>> = {
  check: 'fails a critical check',
  drain: 'is drained',
  runs: 'keeps failing its runs',
};

/** An event holds 512 characters. */
const NAME_SHOWN_MAX = 120;

export const lossText = ({ nodeId, cause }: Loss): string => `${nodeId} ${ENDS[cause]}`;

export const pauseText = ({ cause }: Pause): string =>
  `${PAUSES[cause]}, and earlier leases may still be held: none is granted until leases.pauseMs has passed`;

export const fenceText = ({ nodeId }: Fence): string =>
  `${nodeId} held it fenced and may still run: until that grant would have expired, only a fenced caller gets it`;

export const givingWayText = (name: string, impairment: keyof typeof IMPAIRMENTS, successor: string): string =>
  `this instance ${IMPAIRMENTS[impairment]}, and gives up the lease ${quoted(name)} because ${successor} can take it`;

/** Explains to a node that believes it holds the lease why it does not. */
export function lostText(lease: Lease | undefined, nodeId: string): string {
  const { holding = null, last = null } = lease ?? {};
  if (last?.nodeId === nodeId && last.cause === 'crashed') return TAKEN_FOR_CRASHED;
  if (holding !== null) return holding.state === 'released' ? 'it was released' : `${holding.nodeId} holds it`;
  return last === null ? 'the coordinators do not know it' : `it has ended: ${lossText(last)}`;
}

export function quoted(name: string): string {
  return `'${name.length > NAME_SHOWN_MAX ? `${name.slice(0, NAME_SHOWN_MAX).toWellFormed()}…` : name}'`;
}

export interface LeaseEventText {
  readonly nodeId: string;
  readonly text: string;
  /** The grant follows a release, which may happen many times a second. */
  readonly isRoutine: boolean;
}

/** Null for what happens in the ordinary course: renewals, releases, and the grants and expiry of jobs. */
export function eventTextOf({ before, lease: { name, use, holding, last } }: LeaseChange): LeaseEventText | null {
  if (holding !== null) {
    if (before !== null || use !== 'lead') return null;
    const text = `took the lease ${quoted(name)} with token ${holding.token}${last === null ? '' : `, after ${lossText(last)}`}`;
    return { nodeId: holding.nodeId, text, isRoutine: last === null || last.cause === 'released' };
  }
  if (last === null || last.cause === 'released' || use === 'tick') return null;
  if (use === 'job' && last.cause === 'expired') return null;
  const heldS = (Math.max(0, last.endedAtUnixMs - last.sinceUnixMs) / 1000).toFixed(1);
  const text = `lost the lease ${quoted(name)} with token ${last.token} after ${heldS} s: it ${ENDS[last.cause]}`;
  return { nodeId: last.nodeId, text, isRoutine: false };
}
