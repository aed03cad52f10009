/**
 * Keeps the facts that `exclusion.ts` judges from change to change: the environment of each service, which outlives its
 * members, which processes have shown a token, and at whose address another service has answered.
 */
import type { Exclusion, MemberRecord, Reason } from '@muster/contracts';
import type { Revision } from './address-book.js';
import { ADDRESS_PROOF_FROM } from './address-proof.js';
import { addressesOf } from './address-rule.js';
import type { SingleCommand } from './command.js';
import { afterNaming, isProvisional, isStray, likeliestEnvironment, type ServiceEnvironment } from './environments.js';
import { exclusionOf, isSameIdentity } from './exclusion.js';
import { type ForeignAddress, isGone, type Member, type TokenState } from './member.js';
import { environmentIn } from './origin.js';
import { hasLeft, isRunning, namedAtMsOf, nameOf, SUCCESSION_FROM, succeedingEnvironment } from './succession.js';

export type SavedEnvironment = ServiceEnvironment & { readonly service: string };

/** Beyond this many services, the oldest one without a member is forgotten. */
const SERVICES_MAX = 10_000;

export class ExclusionBook {
  private readonly environments = new Map<string, ServiceEnvironment>();
  /** The service whose environment the current command has changed. */
  private changedService: string | null = null;
  /** Services that are known to have no running stray, so that their commands need no look at all members. */
  private readonly uncontested = new Set<string>();
  private isOpen = false;

  /** `holds` says whether the rules of a state version apply. */
  constructor(
    private readonly members: ReadonlyMap<string, Member>,
    private readonly holds: (stateVersion: number) => boolean,
  ) {}

  /** Puts the rule into force. A service that is not among `saved` gets the environment that its members suggest. */
  open(saved: readonly SavedEnvironment[] = []): void {
    if (this.isOpen) return;
    this.isOpen = true;
    for (const { service, ...environment } of saved) this.environments.set(service, environment);
    const unknown = [...this.members.values()]
      .filter(({ record, token }) => token !== 'missing' && !this.environments.has(record.service))
      .map(({ record }) => record);
    for (const [service, records] of Map.groupBy(unknown, (record) => record.service))
      this.environments.set(service, likeliestEnvironment(records));
  }

  /** Returns `next` with its token and its exclusion. Call before storing it, and `takeRevisions` afterwards. */
  screen(before: Member | undefined, next: Member, command: SingleCommand, nowMs: number): Member {
    if (!this.isOpen) return next;
    const { token: _token, namedAtMs: _namedAtMs, foreignAddress: _foreignAddress, ...rest } = next;
    const token = tokenAfter(before, next, command);
    const namedAtMs = this.holds(SUCCESSION_FROM) ? namedAtMsOf(before, next, nowMs) : undefined;
    const foreignAddress = this.holds(ADDRESS_PROOF_FROM) ? foreignAddressAfter(before, next, command) : undefined;
    const member = {
      ...rest,
      ...(token !== undefined && { token }),
      ...(namedAtMs !== undefined && { namedAtMs }),
      ...(foreignAddress && { foreignAddress }),
    };
    const { service, status, tags } = member.record;
    const name = environmentIn(tags);
    // A heartbeat without a token may be forged, so it never decides the environment.
    if (command.kind === 'adopt') this.set(service, name === undefined ? { name: null } : { name, isChosen: true });
    else if (token !== 'missing' && !isGone(status))
      this.set(service, this.isRenaming(before, member) ? { name: name ?? null } : this.environmentWith(service, name));
    if (this.holds(SUCCESSION_FROM)) this.followMember(before, member, nowMs);
    return withExclusion(member, this.exclusionOf(member));
  }

  /** Call after removing the member, and `takeRevisions` afterwards. */
  forget(member: Member, nowMs: number): void {
    if (!this.holds(SUCCESSION_FROM)) return;
    if (this.isOwn(member)) this.setVacated(member.record.service, hasLeft(member));
    this.settle(member.record.service, nowMs);
  }

  /** The other members that must change because the last command changed the environment of their service. */
  takeRevisions(): Revision[] {
    const service = this.changedService;
    this.changedService = null;
    if (service === null) return [];
    return [...this.members.values()]
      .filter((member) => member.record.service === service && this.hasWrongExclusion(member))
      .map((member) => withExclusion(member, this.exclusionOf(member)))
      .map((member) => ({ member, reason: exclusionReason(member.record) }));
  }

  /** Whether the record is older than the rule, so that the member needs a `review`. */
  isOutdated(member: Member): boolean {
    return this.isOpen && (this.hasWrongExclusion(member) || this.isStrayOfOlderRule(member));
  }

  environmentOf(service: string): ServiceEnvironment | undefined {
    return this.environments.get(service);
  }

  /** The environment that the service has if a process names `name`, whatever its members do. */
  environmentWith(service: string, name: string | undefined): ServiceEnvironment {
    const current = this.environments.get(service);
    const isHeld = current !== undefined && this.holds(SUCCESSION_FROM) && !isProvisional(current);
    return isHeld ? current : afterNaming(current, name);
  }

  snapshot(): { readonly environments?: readonly SavedEnvironment[] } {
    const environments = [...this.environments].map(([service, environment]) => ({ service, ...environment }));
    return environments.length === 0 ? {} : { environments };
  }

  private exclusionOf({ record, token, foreignAddress }: Member): Exclusion | undefined {
    return exclusionOf(record, this.environments.get(record.service), token, foreignAddress);
  }

  private hasWrongExclusion(member: Member): boolean {
    return member.record.excluded?.detail !== this.exclusionOf(member)?.detail;
  }

  private isOwn(member: Member): boolean {
    return member.token !== 'missing' && nameOf(member) === this.environments.get(member.record.service)?.name;
  }

  private isRunningStray(member: Member): boolean {
    const environment = this.environments.get(member.record.service);
    if (environment === undefined || member.token === 'missing' || !isRunning(member)) return false;
    return isStray(environmentIn(member.record.tags), environment);
  }

  /** State version 6 may have locked such a member out by a name, so its service is judged again. */
  private isStrayOfOlderRule(member: Member): boolean {
    const isExcluded = member.record.excluded !== undefined;
    return isExcluded && member.namedAtMs === undefined && this.holds(SUCCESSION_FROM) && this.isRunningStray(member);
  }

  private followMember(before: Member | undefined, member: Member, nowMs: number): void {
    const { service } = member.record;
    if (before?.record.service === service && member.token !== 'missing') {
      // A node that comes back under another name has left the old one. Version 6 did not keep how a name was left.
      const isRenamed = this.isOwn(before) && !this.isOwn(member);
      if (isRenamed || this.isStrayOfOlderRule(before)) this.setVacated(service, true);
    }
    if (this.isRunningStray(member)) this.uncontested.delete(service);
    this.settle(service, nowMs, member);
  }

  /** Passes the service to another name if that is due. `changed` is a member that is not stored yet. */
  private settle(service: string, nowMs: number, changed?: Member): void {
    const current = this.environments.get(service);
    if (current === undefined || this.uncontested.has(service)) return;
    const others = [...this.members.values()].filter(
      ({ record }) => record.service === service && record.nodeId !== changed?.record.nodeId,
    );
    const members = [...others, ...(changed === undefined ? [] : [changed])].filter(({ token }) => token !== 'missing');
    if (members.some((member) => this.isRunningStray(member)))
      this.set(service, succeedingEnvironment(current, members, nowMs));
    else this.uncontested.add(service);
  }

  private setVacated(service: string, isVacated: boolean): void {
    const current = this.environments.get(service);
    if (current === undefined) return;
    const { isVacated: _, ...rest } = current;
    this.environments.set(service, isVacated ? { ...rest, isVacated } : rest);
  }

  /** Whether the last member of a provisional environment has come back with another name, as on a laptop. */
  private isRenaming(before: Member | undefined, { record }: Member): boolean {
    const current = this.environments.get(record.service);
    if (current === undefined || before?.record.service !== record.service || !isProvisional(current)) return false;
    const isOfCurrent = ({ tags }: MemberRecord): boolean => (environmentIn(tags) ?? null) === current.name;
    if (!isOfCurrent(before.record) || isOfCurrent(record) || environmentIn(record.tags) === undefined) return false;
    return ![...this.members.values()].some(
      ({ record: other }) =>
        other.service === record.service &&
        other.nodeId !== record.nodeId &&
        other.status !== 'LEFT' &&
        isOfCurrent(other),
    );
  }

  private set(service: string, environment: ServiceEnvironment): void {
    if (this.environments.get(service) === environment) return;
    this.environments.set(service, environment);
    this.changedService = service;
    this.uncontested.delete(service);
    if (this.environments.size <= SERVICES_MAX) return;
    const listed = new Set(Array.from(this.members.values(), ({ record }) => record.service)).add(service);
    const unlisted = [...this.environments.keys()].find((name) => !listed.has(name));
    if (unlisted === undefined) return;
    this.environments.delete(unlisted);
    this.uncontested.delete(unlisted);
  }
}

/** The reason of a change that only sets or ends an exclusion. */
export const exclusionReason = ({ excluded }: Pick<MemberRecord, 'excluded'>): Reason =>
  excluded === undefined ? { kind: 'included' } : { kind: 'excluded', detail: excluded.detail };

/** A process keeps the token that it has shown, also under a leader that it has not reached yet. */
function tokenAfter(before: Member | undefined, next: Member, command: SingleCommand): TokenState | undefined {
  if (command.kind === 'review') return command.token;
  if (command.kind === 'register') return command.registration.isAuthenticated ? 'shown' : undefined;
  if (command.kind !== 'join' && command.kind !== 'describe') return before?.token;
  if (before === undefined || !isSameIdentity(before.record, next.record)) return command.token;
  return command.token === 'shown' ? 'shown' : before.token;
}

/** What was found at an address holds for as long as the same process announces it. */
function foreignAddressAfter(
  before: Member | undefined,
  { record }: Member,
  command: SingleCommand,
): ForeignAddress | undefined {
  const isKept = before?.record.incarnation === record.incarnation && command.kind !== 'verify';
  const found =
    ('foreignAddress' in command ? command.foreignAddress : undefined) ?? (isKept ? before.foreignAddress : undefined);
  return found !== undefined && addressesOf(record).includes(found.address) ? found : undefined;
}

function withExclusion(member: Member, excluded: Exclusion | undefined): Member {
  if (excluded === undefined && member.record.excluded === undefined) return member;
  const { excluded: _, ...record } = member.record;
  return { ...member, record: excluded === undefined ? record : { ...record, excluded } };
}
