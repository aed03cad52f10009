/**
 * The rule for whether a coordinator counts. The leader applies it, and everything else shows its result.
 *
 * The voters that count all write to their disks, hold the log and hear each other in both directions. Any majority
 * among them can therefore elect a leader and commit, whichever of the others stop.
 */
import type { Hindrance } from '@muster/contracts';
import type { PeerId } from '@muster/raft';

/** What the leader knows of one member, or of itself. */
export interface Attendance {
  readonly id: PeerId;
  readonly voter: boolean;
  /** Whether it has answered a recent heartbeat, which proves both directions of its link to the leader. */
  readonly isAnswering: boolean;
  /** Committed entries that it lacks. */
  readonly lag: number;
  /** Null while no recent roll call has come from it. Its disk and its links to followers are then taken on trust. */
  readonly report: { readonly isDiskSlow: boolean; readonly unheard: readonly PeerId[] } | null;
}

/** The members that do not count, each with the reason. */
export type Hindrances = Readonly<Record<PeerId, Hindrance>>;

/** A member that lacks more committed entries than this could not take over soon. */
export const LAG_MAX = 100;

export function findHindrances(leaderId: PeerId, members: readonly Attendance[]): Hindrances {
  // A lone coordinator has nobody to vote for, so a slow disk only makes it slow.
  if (members.length === 1) return {};
  const found = new Map<PeerId, Hindrance>();
  for (const member of members) {
    const kind = findOwnHindrance(member);
    if (kind !== null) found.set(member.id, { kind });
    else if (member.report?.unheard.includes(leaderId)) found.set(member.id, { kind: 'cut-off', from: leaderId });
  }
  const followers = members.filter(({ id, voter }) => voter && id !== leaderId && !found.has(id));
  const countCuts = (member: Attendance): number => followers.filter((other) => isCut(member, other)).length;
  // Only one end of a broken link can count. Those with fewer broken links go first, so that as many as possible do.
  const counting: Attendance[] = [];
  for (const member of followers.toSorted((a, b) => countCuts(a) - countCuts(b) || (a.id < b.id ? -1 : 1))) {
    const other = counting.find((counted) => isCut(member, counted));
    if (other === undefined) counting.push(member);
    else found.set(member.id, { kind: 'cut-off', from: other.id });
  }
  return Object.fromEntries(found);
}

function findOwnHindrance({ isAnswering, report, lag }: Attendance): Hindrance['kind'] | null {
  if (!isAnswering) return 'silent';
  if (report?.isDiskSlow === true) return 'slow-disk';
  return lag > LAG_MAX ? 'behind' : null;
}

function isCut(a: Attendance, b: Attendance): boolean {
  if (a.report === null || b.report === null) return false;
  return a.report.unheard.includes(b.id) || b.report.unheard.includes(a.id);
}
