/** Removes one member from its group, as an admin client does: LeaveGroup need not come from the member itself. */
import type { Removal } from '@muster/consumption';
import type { Cluster } from 'kafkajs';
import { brokerOf, describe, isRefusal, UNKNOWN_GROUP, UNKNOWN_MEMBER } from '../internals/brokers.js';

/** Rejects when another attempt may succeed. */
export async function removeMember(cluster: Cluster, groupId: string, memberId: string): Promise<Removal> {
  const { coordinator } = await cluster.findGroupCoordinatorMetadata({ groupId });
  const broker = await brokerOf(cluster, coordinator.nodeId);
  const [group] = await describe(broker, [groupId], false);
  if (group?.errorCode !== 0) return outcomeOf(group?.errorCode ?? -1);
  const member = group.members.find((it) => it.memberId === memberId);
  if (member === undefined) return 'absent';
  if (member.isStatic !== false) return member.isStatic === true ? 'static' : 'unsupported';
  const { errorCode, members = [] } = await broker.leaveGroup({ groupId, memberId });
  return outcomeOf(errorCode || (members[0]?.errorCode ?? 0));
}

function outcomeOf(errorCode: number): Removal {
  if (errorCode === 0) return 'removed';
  if (errorCode === UNKNOWN_MEMBER || errorCode === UNKNOWN_GROUP) return 'absent';
  if (isRefusal(errorCode)) return 'refused';
  throw new Error(`the coordinator of the group answers with Kafka error ${errorCode}`);
}
