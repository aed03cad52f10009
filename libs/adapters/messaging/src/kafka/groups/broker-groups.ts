/** The consumer groups that one broker coordinates: who holds which partition, and what was committed. */
import type { GroupReading, Owner } from '@muster/consumption';
import type { KafkaLibrary } from '../fenced-client.js';
import { type Broker, commitsOf, type DescribedGroup, isRefusal } from '../internals/brokers.js';
import type { Commits } from '../internals/many-commits.js';

export interface ListedGroup extends Omit<GroupReading, 'partitions'> {
  /** By topic, then at the index of the partition. */
  readonly topics: Map<string, { committed: number | null; owner: Owner | null }[]>;
}

const GROUPS_PER_REQUEST = 100;
export const GROUPS_PER_BROKER_MAX = 5000;

export async function groupsOf(broker: Broker, library: KafkaLibrary): Promise<ListedGroup[]> {
  const { errorCode, groups } = await broker.listGroups();
  if (isRefusal(errorCode)) throw new Error('it refuses to list groups: allow Describe on them');
  if (errorCode !== 0) throw new Error(`it cannot list its groups yet (Kafka error ${errorCode})`);
  // Kafka Connect and others use groups too. Consumers that choose their own partitions have no protocol.
  const ids = groups
    .filter(({ protocolType }) => protocolType === 'consumer' || protocolType === '')
    .map(({ groupId }) => groupId)
    .toSorted()
    .slice(0, GROUPS_PER_BROKER_MAX);
  const listed: ListedGroup[] = [];
  for (let at = 0; at < ids.length; at += GROUPS_PER_REQUEST) {
    const groupIds = ids.slice(at, at + GROUPS_PER_REQUEST);
    const [described, commits] = await Promise.all([broker.describeGroups({ groupIds }), commitsOf(broker, groupIds)]);
    for (const group of described.groups) listed.push(listedGroup(group, commits.get(group.groupId), library));
  }
  return listed;
}

function listedGroup(described: DescribedGroup, commits: Commits | undefined, library: KafkaLibrary): ListedGroup {
  const topics: ListedGroup['topics'] = new Map();
  const placesOf = (topic: string) => topics.get(topic) ?? topics.set(topic, []).get(topic)!;
  for (const { topic, partitions } of commits?.responses ?? []) {
    const places = placesOf(topic);
    for (const { partition, offset, errorCode } of partitions)
      if (errorCode === 0 && Number(offset) >= 0) places[partition] = { committed: Number(offset), owner: null };
  }
  for (const { memberId, clientId, clientHost, memberAssignment } of described.members) {
    const owner = { memberId, clientId, host: clientHost.replace(/^\//, '') };
    for (const [topic, partitions] of Object.entries(assignmentIn(memberAssignment, library))) {
      const places = placesOf(topic);
      for (const partition of partitions) (places[partition] ??= { committed: null, owner }).owner = owner;
    }
  }
  const errorCode = described.errorCode || (commits?.errorCode ?? -1);
  return { group: described.groupId, phase: phaseOf(described.state, errorCode), topics };
}

function phaseOf(state: string, errorCode: number): GroupReading['phase'] {
  if (errorCode !== 0) return isRefusal(errorCode) ? 'refused' : 'unavailable';
  // Brokers list a group of the newer protocol, and answer the classic question about it as if it did not exist.
  if (state === 'Dead') return 'newer-protocol';
  return state === 'Stable' || state === 'Empty' ? 'settled' : 'rebalancing';
}

/** Clients write these bytes and brokers do not check them: one odd group must not hide the others. */
function assignmentIn(bytes: Buffer, library: KafkaLibrary): Readonly<Record<string, readonly number[]>> {
  try {
    return library.AssignerProtocol.MemberAssignment.decode(bytes)?.assignment ?? {};
  } catch {
    return {};
  }
}
