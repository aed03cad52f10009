/** The consumer groups that one broker coordinates: who holds which partition, and what was committed. */
import type { GroupReading, PartitionReading } from '@muster/consumption';
import type { KafkaLibrary } from '../fenced-client.js';
import { type Broker, commitsOf, describe, isRefusal, isUnknown } from '../internals/brokers.js';
import type { Assignment, DescribedGroup } from '../internals/group-descriptions.js';
import type { Commits } from '../internals/many-commits.js';

type Place = { -readonly [Key in 'committed' | 'owner' | 'awaited']: PartitionReading[Key] };

export interface ListedGroup extends Omit<GroupReading, 'partitions'> {
  /** By topic, then at the index of the partition. */
  readonly topics: Map<string, Place[]>;
}

const GROUPS_PER_REQUEST = 100;
export const GROUPS_PER_BROKER_MAX = 5000;
/** Kafka Connect and others use groups too. Consumers that choose their own partitions have no protocol. */
const CONSUMING: ReadonlySet<string> = new Set(['consumer', '', 'share', 'streams']);
/** The states in which a classic group consumes nothing. One of KIP-848 moves single partitions instead. */
const STOPPED: ReadonlySet<string> = new Set(['PreparingRebalance', 'CompletingRebalance', 'AwaitingSync']);

export async function groupsOf(broker: Broker, library: KafkaLibrary, withRights: boolean): Promise<ListedGroup[]> {
  const { errorCode, groups } = await broker.listGroups();
  if (isRefusal(errorCode)) throw new Error('it refuses to list groups: allow Describe on them');
  if (errorCode !== 0) throw new Error(`it cannot list its groups yet (Kafka error ${errorCode})`);
  const watched = groups
    .filter(({ protocolType }) => CONSUMING.has(protocolType))
    .toSorted((a, b) => (a.groupId < b.groupId ? -1 : 1))
    .slice(0, GROUPS_PER_BROKER_MAX);
  const listed: ListedGroup[] = [];
  const ids: string[] = [];
  for (const { groupId: group, protocolType: phase } of watched)
    if (phase === 'share' || phase === 'streams') listed.push({ group, phase, topics: new Map() });
    else ids.push(group);
  for (let at = 0; at < ids.length; at += GROUPS_PER_REQUEST) {
    const groupIds = ids.slice(at, at + GROUPS_PER_REQUEST);
    const [described, commits] = await Promise.all([
      describe(broker, groupIds, withRights),
      commitsOf(broker, groupIds),
    ]);
    for (const group of described) listed.push(listedGroup(group, commits.get(group.groupId), library));
  }
  return listed;
}

function listedGroup(described: DescribedGroup, commits: Commits | undefined, library: KafkaLibrary): ListedGroup {
  const topics: ListedGroup['topics'] = new Map();
  const placeOf = (topic: string, partition: number): Place => {
    const places = topics.get(topic) ?? topics.set(topic, []).get(topic)!;
    return (places[partition] ??= { committed: null, owner: null, awaited: undefined });
  };
  const placesIn = (assignment: Assignment): Place[] =>
    [...assignment].flatMap(([topic, partitions]) => partitions.map((partition) => placeOf(topic, partition)));
  for (const { topic, partitions } of commits?.responses ?? [])
    for (const { partition, offset, errorCode } of partitions)
      if (errorCode === 0 && Number(offset) >= 0) placeOf(topic, partition).committed = Number(offset);
  for (const member of described.members) {
    const { memberId, clientId, clientHost } = member;
    const owner = { memberId, clientId, host: clientHost.replace(/^\//, '') };
    const held = 'target' in member ? member.assignment : assignmentIn(member.memberAssignment, library);
    for (const place of placesIn(held)) place.owner = owner;
  }
  const newer = described.members.filter((member) => 'target' in member);
  const awaited = newer.filter(({ isBehind }) => isBehind).map(({ memberId }) => memberId);
  for (const { memberId, target } of newer)
    for (const place of placesIn(target)) if (place.owner?.memberId !== memberId) place.awaited = awaited;
  return { group: described.groupId, phase: phaseOf(described, commits), topics, mayRemove: described.mayRead };
}

function phaseOf(described: DescribedGroup, commits: Commits | undefined): GroupReading['phase'] {
  if (isUnknown(described)) return 'newer-protocol';
  const errorCode = described.errorCode || (commits?.errorCode ?? -1);
  if (errorCode !== 0) return isRefusal(errorCode) ? 'refused' : 'unavailable';
  return STOPPED.has(described.state) ? 'rebalancing' : 'settled';
}

/** Clients write these bytes and brokers do not check them: one odd group must not hide the others. */
function assignmentIn(bytes: Buffer, library: KafkaLibrary): Assignment {
  try {
    return new Map(Object.entries(library.AssignerProtocol.MemberAssignment.decode(bytes)?.assignment ?? {}));
  } catch {
    return new Map();
  }
}
