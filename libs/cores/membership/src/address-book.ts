/** Follows who announces which address from change to change, and keeps the facts that `address-rule.ts` judges. */
import type { Reason } from '@muster/contracts';
import {
  addressesOf,
  isCheckedByUrl,
  isPresent,
  representativesOf,
  SHARED_WITH_MAX,
  takerOf,
  tenancyOf,
} from './address-rule.js';
import type { SingleCommand } from './command.js';
import { activeStatusOf, isGone, type Member } from './member.js';

/** What one command did to one member. Undefined stands for a member that is not listed. */
export interface Step {
  readonly command: SingleCommand;
  readonly before: Member | undefined;
  readonly after: Member | undefined;
  /** Agreed time. Milliseconds. */
  readonly nowMs: number;
}

export interface Revision {
  readonly member: Member;
  /** Why its record has changed; null if readers see no difference. */
  readonly reason: Reason | null;
}

export class AddressBook {
  /** Node ids by address and service, so that many members of one service at one address cost nothing. */
  private readonly addresses = new Map<string, Map<string, Set<string>>>();

  /** The owner of `members` calls `replace` with every change to them. */
  constructor(private readonly members: ReadonlyMap<string, Member>) {}

  replace(before: Member | undefined, after: Member | undefined): void {
    if (before !== undefined && after !== undefined && isSamePlace(before, after)) return;
    if (before !== undefined) this.remove(before);
    if (after !== undefined) this.add(after);
  }

  /** Whether any member announces this `host:port`. */
  has(address: string): boolean {
    return this.addresses.has(address);
  }

  /** The members that announce this `host:port`. */
  membersAt(address: string): Member[] {
    const nodeIds = [...(this.addresses.get(address)?.values() ?? [])].flatMap((ofService) => [...ofService]);
    return nodeIds.flatMap((nodeId) => this.members.get(nodeId) ?? []);
  }

  /** The members that must change because of a step, which is stored already. All replicas get the same order. */
  revisionsAfter(step: Step): Revision[] {
    const { before, after, nowMs } = step;
    const revised = new Map<string, Member>();
    const latest = (member: Member): Member => revised.get(member.record.nodeId) ?? member;
    const revise = (member: Member): void => void revised.set(member.record.nodeId, member);
    const neighbours = this.neighboursOf([before, after]);
    if (after !== undefined) {
      const placed = withTenancy(after, step, this.neighboursOf([after]));
      const met = aliveTogether(step, neighbours);
      revise(sharingWith(placed, servicesOf(met)));
      for (const other of met) revise(sharingWith(other, [after.record.service]));
    }
    const reasons = new Map<string, Reason>();
    const othersByPlace = new Map<string, Member[]>();
    for (const member of [...(after === undefined ? [] : [after]), ...neighbours].map(latest)) {
      const { nodeId, addressTakenBy } = member.record;
      const place = addressesOf(member.record).join();
      const others = othersByPlace.get(place) ?? representativesOf(this.contestantsOf([member]).map(latest), nowMs);
      othersByPlace.set(place, others);
      const taker = takerOf(member, others, nowMs);
      if (taker?.record.nodeId === addressTakenBy) continue;
      revise(withTaker(member, taker));
      reasons.set(nodeId, reasonOf(taker));
    }
    return [...revised].map(([nodeId, member]) => ({ member, reason: reasons.get(nodeId) ?? null }));
  }

  /** The other members at the addresses of one member, given in one or more of its versions. */
  private neighboursOf(versions: readonly (Member | undefined)[]): Member[] {
    const listed = versions.filter((member) => member !== undefined);
    return this.contestantsOf(listed).filter(({ record }) => record.nodeId !== listed[0]?.record.nodeId);
  }

  /** All at the addresses of these members that another service announces too. Sorted by node id. */
  private contestantsOf(members: readonly Member[]): Member[] {
    const nodeIds = new Set<string>();
    for (const { record } of members)
      for (const address of addressesOf(record)) {
        const services = this.addresses.get(address);
        if (services === undefined || (services.size === 1 && services.has(record.service))) continue;
        for (const ofService of services.values()) for (const nodeId of ofService) nodeIds.add(nodeId);
      }
    return [...nodeIds].sort().flatMap((nodeId) => this.members.get(nodeId) ?? []);
  }

  private add({ record }: Member): void {
    for (const address of addressesOf(record)) {
      const services = this.addresses.get(address) ?? new Map<string, Set<string>>();
      services.set(record.service, (services.get(record.service) ?? new Set<string>()).add(record.nodeId));
      this.addresses.set(address, services);
    }
  }

  private remove({ record }: Member): void {
    for (const address of addressesOf(record)) {
      const services = this.addresses.get(address);
      const nodeIds = services?.get(record.service);
      nodeIds?.delete(record.nodeId);
      if (nodeIds?.size === 0) services?.delete(record.service);
      if (services?.size === 0) this.addresses.delete(address);
    }
  }
}

const isSamePlace = ({ record }: Member, { record: other }: Member): boolean =>
  record.service === other.service && addressesOf(record).join() === addressesOf(other).join();

const servicesOf = (members: readonly Member[]): string[] => members.map(({ record }) => record.service);

/** A successor under another name inherits what its service has shared at the address. */
function withTenancy(after: Member, { before, nowMs }: Step, neighbours: readonly Member[]): Member {
  if (addressesOf(after.record).length === 0) return after;
  const { service, status, incarnation } = after.record;
  if (before === undefined || !isSamePlace(before, after)) {
    const inherited = neighbours.flatMap((other) => {
      const { sharedWith } = tenancyOf(other);
      if (other.record.service === service) return sharedWith;
      return sharedWith.includes(service) ? [other.record.service] : [];
    });
    return sharingWith({ ...after, tenancy: { sinceMs: nowMs, sharedWith: [] } }, inherited);
  }
  const tenancy = tenancyOf(before);
  const isSameBoot = before.record.incarnation === incarnation;
  if (isSameBoot && isCheckedByUrl(after)) {
    const hasReturned = activeStatusOf(before.record.status) === null && activeStatusOf(status) !== null;
    return { ...after, tenancy: hasReturned ? { ...tenancy, returnedAtMs: nowMs } : tenancy };
  }
  const isAnnouncedAgain = isGone(before.record.status) && !isGone(status);
  return { ...after, tenancy: { sinceMs: isAnnouncedAgain ? nowMs : tenancy.sinceMs, sharedWith: tenancy.sharedWith } };
}

/**
 * The members of other services that had the address before the last sign of life of the member of this step. That is
 * known only when it goes out of service: until then, it may be dead without anybody having noticed.
 */
function aliveTogether({ command, before, after, nowMs }: Step, neighbours: readonly Member[]): Member[] {
  if (before === undefined || after === undefined) return [];
  if (!isPresent(before) || activeStatusOf(after.record.status) !== null) return [];
  const lastSignMs = nowMs - silenceMsBefore(command, before);
  return neighbours.filter(
    (other) =>
      other.record.service !== before.record.service && isPresent(other) && tenancyOf(other).sinceMs < lastSignMs,
  );
}

/** The silence of a checked member is counted from the end of a check's timeout or TTL, but began before. */
function silenceMsBefore(command: SingleCommand, { registration }: Member): number {
  if (command.kind === 'down') return command.silenceMs;
  if (command.kind !== 'suspect') return 0;
  const waitsMs = registration?.checks.map(({ ttlMs, timeoutMs }) => ttlMs ?? timeoutMs) ?? [];
  return command.silenceMs + (waitsMs.length === 0 ? 0 : Math.min(...waitsMs));
}

function sharingWith(member: Member, services: readonly string[]): Member {
  if (services.length === 0) return member;
  const tenancy = tenancyOf(member);
  const sharedWith = [...new Set([...tenancy.sharedWith, ...services])].slice(0, SHARED_WITH_MAX);
  return { ...member, tenancy: { ...tenancy, sharedWith } };
}

function withTaker(member: Member, taker: Member | null): Member {
  const { addressTakenBy: _, ...record } = member.record;
  return { ...member, record: taker === null ? record : { ...record, addressTakenBy: taker.record.nodeId } };
}

const reasonOf = (taker: Member | null): Reason =>
  taker === null
    ? { kind: 'address-freed' }
    : { kind: 'address-taken', takenBy: taker.record.nodeId, service: taker.record.service };
