/**
 * Decides whether the Kafka member ids of a process that is DOWN may be removed from their groups, so that its
 * partitions move before its session ends. Silence never suffices: a process that is paused or cut off may come back.
 */
import type { Brake, MemberRecord } from '@muster/contracts';
import { quoteName } from '@muster/wording';
import { reportsIn } from './check.js';
import type { ReportingMember } from './member-reports.js';

/** One consumer's place in a group. */
export interface GroupSeat {
  /** As in its check: see `isReportedAs`. */
  readonly group: string;
  readonly memberId: string;
}

export interface Death {
  readonly member: Pick<MemberRecord, 'nodeId' | 'incarnation' | 'zone' | 'changedAtUnixMs'>;
  /** The failure class of the verdict. */
  readonly failure: string | null;
  /** From its last heartbeat. */
  readonly seats: readonly GroupSeat[];
}

export interface Surroundings {
  /** The member with that node id now. */
  readonly record: Pick<MemberRecord, 'incarnation' | 'changedAtUnixMs'> | undefined;
  readonly brakes: readonly Pick<Brake, 'zone'>[];
  /** The member's host closed its lane to the leader while its heartbeats were on time. Null: not known, or not yet. */
  readonly hasHungUp: boolean | null;
}

/** `ask-peers`: only if no other coordinator has an open lane from it. */
export type Permission = 'remove' | 'ask-peers' | 'wait' | 'leave';

/** What became of one seat. `absent`: the group does not have that member, or no longer. */
export type Removal = 'removed' | 'absent' | 'static' | 'refused' | 'unsupported';

export const seatsIn = (vitals: ReportingMember['vitals']): GroupSeat[] =>
  reportsIn(vitals?.checks ?? []).flatMap(({ group, memberId }) => (memberId === null ? [] : { group, memberId }));

/** Call before each attempt to remove the member. */
export function permissionFor({ member, failure }: Death, { record, brakes, hasHungUp }: Surroundings): Permission {
  const wasRefuted = record?.incarnation === member.incarnation && record.changedAtUnixMs !== member.changedAtUnixMs;
  if (wasRefuted) return 'leave';
  // A brake doubts silence, which a busy machine causes in many members at once. A crash is proven without it.
  if (failure === 'crashed') return 'remove';
  if (brakes.some(({ zone }) => zone === null || zone === member.zone)) return 'leave';
  if (failure !== 'unreachable' || hasHungUp === false) return 'leave';
  return hasHungUp === null ? 'wait' : 'ask-peers';
}

/** Omits the ids that a live member also reports, so that a wrong id cannot remove another consumer from its group. */
export function unclaimed(seats: readonly GroupSeat[], members: Iterable<ReportingMember>): GroupSeat[] {
  const claimed = new Set<string>();
  for (const { status, vitals } of members)
    if (status !== 'DOWN' && status !== 'LEFT') for (const { memberId } of seatsIn(vitals)) claimed.add(memberId);
  return seats.filter(({ memberId }) => !claimed.has(memberId));
}

const NAMED_MAX = 3;

export function namesOf(groups: readonly string[]): string {
  const named = groups.slice(0, NAMED_MAX).map(quoteName).join(', ');
  const more = groups.length > NAMED_MAX ? ` and ${groups.length - NAMED_MAX} more` : '';
  return `${groups.length === 1 ? 'group' : 'groups'} ${named}${more}`;
}

/** The text of the event. */
export const removalText = (groups: readonly string[]): string =>
  `its dead process was removed from the Kafka ${namesOf(groups)}, so that its partitions move now`;

export const missingRightText = (groups: readonly string[]): string =>
  `crashed members cannot be removed from the ${namesOf(groups)}: allow Read on ${groups.length === 1 ? 'it' : 'them'} to the user in groups.kafka`;
