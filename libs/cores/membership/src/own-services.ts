/**
 * Tells Muster's own services from a team's services of the same name (ADR 045).
 *
 * A team's member that is called `gateway`, `producer` or `consumer` is listed with a tag that says so. While such a
 * member is listed, Muster's own service of that name is listed as `muster-NAME`. Everything that groups members by
 * their service therefore keeps the two apart, and a cluster in which no team uses these names shows none of this.
 */
import type { Beat, OwnerTag, OwnService } from '@muster/contracts';

type Named = Pick<Beat, 'service' | 'tags'>;
type Listed = { readonly record: Named };
type SharedName = Exclude<OwnService, 'coordinator'>;

const OWNER_TAG: OwnerTag = 'muster-owner';
const TAGS_MAX = 32;
const PREFIX = 'muster-';

const SHARED_NAMES: readonly string[] = ['gateway', 'producer', 'consumer'] satisfies SharedName[];

const isSharedName = (name: string): name is SharedName => SHARED_NAMES.includes(name);

/** Returns which of Muster's own services a listed member belongs to, or undefined for a member of a team. */
export function findOwnService({ service, tags }: Named): OwnService | undefined {
  if (service === 'coordinator') return service;
  if (isSharedName(service)) return tags[OWNER_TAG] === 'team' ? undefined : service;
  if (tags[OWNER_TAG] !== 'muster') return undefined;
  const name = service.slice(PREFIX.length);
  return service.startsWith(PREFIX) && isSharedName(name) ? name : undefined;
}

export const isOwnMember = (member: Named): boolean => findOwnService(member) !== undefined;

const takesOwnName = (member: Named): boolean => isSharedName(member.service) && !isOwnMember(member);

/** Lists the names of Muster's own services that a team uses. */
export function listTakenNames(members: Iterable<Named>): ReadonlySet<string> {
  const names = new Set<string>();
  for (const member of members) if (takesOwnName(member)) names.add(member.service);
  return names;
}

/** Returns the name under which one of Muster's own services is listed. */
export const nameOwnService = (name: string, takenNames: ReadonlySet<string>): string =>
  takenNames.has(name) ? PREFIX + name : name;

/** Returns which of Muster's own services is listed under a name, or undefined if the name is a team's. */
export function findOwnServiceNamed(name: string, takenNames: ReadonlySet<string>): OwnService | undefined {
  return takenNames.has(name) ? undefined : findOwnService({ service: name, tags: { [OWNER_TAG]: 'muster' } });
}

/** Returns a team's member as it is listed. */
export const markAsTeams = <T extends Named>(member: T): T =>
  isSharedName(member.service) ? withOwner(member, 'team') : member;

/** Returns a heartbeat as its sender is listed. */
export function nameSender(beat: Beat, membership: { all(): Iterable<Listed> }): Beat {
  const { service, tags } = beat;
  // Only the cluster gives the tag to a member with any other name, so that nobody poses as one of Muster's services.
  if (!isSharedName(service)) return withoutOwner(beat);
  if (tags[OWNER_TAG] !== 'muster') return markAsTeams(beat);
  const takenNames = new Set<string>();
  for (const { record } of membership.all())
    if (record.service === service && takesOwnName(record)) takenNames.add(service);
  return listOwn(beat, service, takenNames);
}

/**
 * Returns the members with the names that hold for this list. A member gets its name with a heartbeat, so its record
 * may be a second behind, and the record of a dead member stays as it was.
 */
export function nameMembers<T extends Named>(members: readonly T[]): readonly T[] {
  const takenNames = listTakenNames(members);
  const findRenamed = (member: T): OwnService | undefined => {
    const name = findOwnService(member);
    return name !== undefined && nameOwnService(name, takenNames) !== member.service ? name : undefined;
  };
  if (!members.some(findRenamed)) return members;
  return members.map((member) => {
    const name = findRenamed(member);
    return name === undefined ? member : listOwn(member, name, takenNames);
  });
}

/** Returns the name that a member announces itself. Tokens are issued for that name. */
export const findAnnouncedService = (member: Listed | undefined): string | undefined =>
  member && (findOwnService(member.record) ?? member.record.service);

/** Returns a member with the name that it announces itself, and without the tag. */
export const asAnnounced = <T extends Named>(member: T): T => ({
  ...withoutOwner(member),
  service: findOwnService(member) ?? member.service,
});

const listOwn = <T extends Named>(member: T, name: OwnService, takenNames: ReadonlySet<string>): T => ({
  ...(takenNames.has(name) ? withOwner(member, 'muster') : withoutOwner(member)),
  service: nameOwnService(name, takenNames),
});

/** A member that has as many tags as are allowed loses its last one, because a record with more could not be read. */
function withOwner<T extends Named>(member: T, owner: 'team' | 'muster'): T {
  const others = Object.entries(withoutOwner(member).tags).slice(0, TAGS_MAX - 1);
  return { ...member, tags: { ...Object.fromEntries(others), [OWNER_TAG]: owner } };
}

function withoutOwner<T extends Named>(member: T): T {
  if (member.tags[OWNER_TAG] === undefined) return member;
  return { ...member, tags: Object.fromEntries(Object.entries(member.tags).filter(([name]) => name !== OWNER_TAG)) };
}
