/**
 * Chooses the departed members that give way to new ones when the list of members is full. The leader removes them with
 * the command `forget`, so the rule itself is no part of the state version.
 */
import type { OperatorCommand } from './command.js';
import { HOLDS_FROM } from './command-versions.js';
import { isGone, type Member } from './member.js';
import type { Membership } from './membership.js';

type Listing = Pick<Membership, 'all' | 'stateVersion'>;

/**
 * Lists the members that may give way, in no order. The last record of a service stays if it is DOWN, because nothing
 * else would show that the service is down.
 */
export function listDispensable(membership: Listing): Member[] {
  if (membership.stateVersion < HOLDS_FROM.forget) return [];
  const departed: Member[] = [];
  const runningServices = new Set<string>();
  const latestDown = new Map<string, Member>();
  for (const member of membership.all()) {
    const { status, service } = member.record;
    if (!isGone(status)) runningServices.add(service);
    else if (!holdsDecision(member)) departed.push(member);
    const latest = status === 'DOWN' ? (latestDown.get(service) ?? member) : undefined;
    if (latest !== undefined) latestDown.set(service, compareAge(latest, member) > 0 ? latest : member);
  }
  const showsOutage = (member: Member): boolean =>
    !runningServices.has(member.record.service) && latestDown.get(member.record.service) === member;
  return departed.filter((member) => !showsOutage(member));
}

/** Returns the commands that bring the list back to `membersMax`. LEFT goes before DOWN, and the oldest go first. */
export function makeRoom(
  membership: Listing,
  membersMax: number,
  { term, atUnixMs }: Pick<OperatorCommand, 'term' | 'atUnixMs'>,
): OperatorCommand[] {
  const excess = [...membership.all()].length - membersMax;
  if (excess <= 0) return [];
  const isDown = ({ record }: Member): number => Number(record.status === 'DOWN');
  return listDispensable(membership)
    .sort((a, b) => isDown(a) - isDown(b) || compareAge(a, b))
    .slice(0, excess)
    .map(({ record: { nodeId, incarnation, status } }) => {
      const reason = { kind: 'displaced', status: status === 'LEFT' ? status : 'DOWN', membersMax } as const;
      return { kind: 'forget', term, atUnixMs, nodeId, incarnation, reason };
    });
}

/** Counts the places that departed members hold in a table of nodes, and counts again only after a change. */
export class DispensableCount {
  private counted = { index: -1, stateVersion: 0, count: 0 };

  constructor(private readonly hasPlace: (nodeId: string) => boolean) {}

  in(membership: Listing & Pick<Membership, 'index'>): number {
    const { index, stateVersion } = membership;
    if (index !== this.counted.index || stateVersion !== this.counted.stateVersion) {
      const count = listDispensable(membership).filter(({ record }) => this.hasPlace(record.nodeId)).length;
      this.counted = { index, stateVersion, count };
    }
    return this.counted.count;
  }
}

/** Forgetting such a member would undo a cordon or an eviction, or end the checks that can bring it back. */
const holdsDecision = ({ record, isEvicted, registration }: Member): boolean =>
  isEvicted || record.marks.includes('cordoned') || (registration !== undefined && record.status === 'DOWN');

const compareAge = (a: Member, b: Member): number => a.record.changedAtUnixMs - b.record.changedAtUnixMs;
