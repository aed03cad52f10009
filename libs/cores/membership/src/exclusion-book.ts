/**
 * Keeps the facts that `exclusion.ts` judges from change to change: the environment of each service, which outlives its
 * members, and which processes have shown a token.
 */
import type { Exclusion, MemberRecord } from '@muster/contracts';
import type { Revision } from './address-book.js';
import type { SingleCommand } from './command.js';
import { afterNaming, isProvisional, likeliestEnvironment, type ServiceEnvironment } from './environments.js';
import { exclusionOf, isSameIdentity } from './exclusion.js';
import { isGone, type Member, type TokenState } from './member.js';
import { environmentIn } from './origin.js';

export type SavedEnvironment = ServiceEnvironment & { readonly service: string };

/** Beyond this many services, the oldest one without a member is forgotten. */
const SERVICES_MAX = 10_000;

export class ExclusionBook {
  private readonly environments = new Map<string, ServiceEnvironment>();
  /** The service whose environment the current command has changed. */
  private changedService: string | null = null;
  private isOpen = false;

  constructor(private readonly members: ReadonlyMap<string, Member>) {}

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
  screen(before: Member | undefined, next: Member, command: SingleCommand): Member {
    if (!this.isOpen) return next;
    const { token: _, ...rest } = next;
    const token = tokenAfter(before, next, command);
    const member = token === undefined ? rest : { ...rest, token };
    const { service, status, tags } = member.record;
    const name = environmentIn(tags);
    // A heartbeat without a token may be forged, so it never decides the environment.
    if (command.kind === 'adopt') this.set(service, name === undefined ? { name: null } : { name, isChosen: true });
    else if (token !== 'missing' && !isGone(status))
      this.set(
        service,
        afterNaming(this.isRenaming(before, member) ? undefined : this.environments.get(service), name),
      );
    return withExclusion(member, this.exclusionOf(member));
  }

  /** The other members that must change because the last command changed the environment of their service. */
  takeRevisions(): Revision[] {
    const service = this.changedService;
    this.changedService = null;
    if (service === null) return [];
    return [...this.members.values()]
      .filter((member) => member.record.service === service && this.isOutdated(member))
      .map((member) => withExclusion(member, this.exclusionOf(member)))
      .map((member) => ({ member, reason: formatExclusionChange(member.record) }));
  }

  /** Whether the record is older than the rule, so that the member needs a `review`. */
  isOutdated(member: Member): boolean {
    return this.isOpen && member.record.excluded?.detail !== this.exclusionOf(member)?.detail;
  }

  environmentOf(service: string): ServiceEnvironment | undefined {
    return this.environments.get(service);
  }

  snapshot(): { readonly environments?: readonly SavedEnvironment[] } {
    const environments = [...this.environments].map(([service, environment]) => ({ service, ...environment }));
    return environments.length === 0 ? {} : { environments };
  }

  private exclusionOf({ record, token }: Member): Exclusion | undefined {
    return exclusionOf(record, this.environments.get(record.service), token);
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
    if (this.environments.size <= SERVICES_MAX) return;
    const listed = new Set(Array.from(this.members.values(), ({ record }) => record.service)).add(service);
    const unlisted = [...this.environments.keys()].find((name) => !listed.has(name));
    if (unlisted !== undefined) this.environments.delete(unlisted);
  }
}

/** The reason of a change that only sets or ends an exclusion. */
export const formatExclusionChange = ({ excluded }: Pick<MemberRecord, 'excluded'>): string =>
  excluded === undefined ? 'no longer excluded' : `excluded: ${excluded.detail}`;

/** A process keeps the token that it has shown, also under a leader that it has not reached yet. */
function tokenAfter(before: Member | undefined, next: Member, command: SingleCommand): TokenState | undefined {
  if (command.kind === 'review') return command.token;
  if (command.kind === 'register') return command.registration.isAuthenticated ? 'shown' : undefined;
  if (command.kind !== 'join' && command.kind !== 'describe') return before?.token;
  if (before === undefined || !isSameIdentity(before.record, next.record)) return command.token;
  return command.token === 'shown' ? 'shown' : before.token;
}

function withExclusion(member: Member, excluded: Exclusion | undefined): Member {
  if (excluded === undefined && member.record.excluded === undefined) return member;
  const { excluded: _, ...record } = member.record;
  return { ...member, record: excluded === undefined ? record : { ...record, excluded } };
}
