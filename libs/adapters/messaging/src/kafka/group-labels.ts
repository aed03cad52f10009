/** Carries the label of a subscription in the user data with which a consumer joins its group. */
import type { PartitionAssigner } from 'kafkajs';
import type { KafkaLibrary } from './fenced-client.js';
import type { KafkaLink } from './kafka-link.js';

/** The default assigner under its usual name, so that members with and without a label can share a group. */
export function labelledAssigner(
  { PartitionAssigners, AssignerProtocol }: KafkaLibrary,
  label: string,
): PartitionAssigner {
  return (context) => {
    const assigner = PartitionAssigners.roundRobin(context);
    const { name, version } = assigner;
    const userData = Buffer.from(label);
    return {
      ...assigner,
      protocol: ({ topics }) => ({
        name,
        metadata: AssignerProtocol.MemberMetadata.encode({ version, topics, userData }),
      }),
    };
  };
}

/** Null during a rebalance, because brokers then withhold the user data. */
export async function readGroupLabels(link: KafkaLink, groupId: string): Promise<string[] | null> {
  const { AssignerProtocol } = await link.library();
  const { groups } = await link.withAdmin(`describing '${groupId}'`, (admin) => admin.describeGroups([groupId]));
  const members = groups[0]?.members ?? [];
  if (members.length > 0 && groups[0]?.state !== 'Stable') return null;
  return members
    .map(({ memberMetadata }) => AssignerProtocol.MemberMetadata.decode(memberMetadata)?.userData?.toString() ?? '')
    .filter((label) => label !== '');
}
