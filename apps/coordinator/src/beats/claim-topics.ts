/** Claims the topics on Kafka for this group of coordinators, and tells agents whether they may send heartbeats there. */
import type { Lanes } from '@muster/lane-server';
import type { KafkaOwnership } from '@muster/messaging';
import type { RaftGroup } from '@muster/raft-node';

export interface ClaimParts {
  readonly kafka: KafkaOwnership;
  readonly group: Pick<RaftGroup, 'status'>;
  readonly lanes: Pick<Lanes, 'announceKafka'>;
}

export function claimTopics(ownId: string, { kafka, group, lanes }: ClaimParts): void {
  kafka.start(
    () => {
      const { clusterId, peers } = group.status();
      return { clusterId, others: peers.map(({ nodeId }) => nodeId).filter((nodeId) => nodeId !== ownId) };
    },
    () => {
      const { state, prefix } = kafka.use();
      lanes.announceKafka(state === 'open' ? prefix : null);
    },
  );
}
