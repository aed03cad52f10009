/** Claims the topics on Kafka for this group of coordinators, and tells agents whether they may send heartbeats there. */
import type { Lanes } from '@muster/lane-server';
import type { KafkaOwnership } from '@muster/messaging';
import type { RaftGroup } from '@muster/raft-node';

export interface ClaimParts {
  readonly kafka: KafkaOwnership;
  readonly group: Pick<RaftGroup, 'status'>;
  readonly lanes: Pick<Lanes, 'announceKafka'>;
}

export function claimTopics({ kafka, group, lanes }: ClaimParts): void {
  kafka.start(
    () => group.status().clusterId,
    () => {
      const { state, prefix } = kafka.use();
      lanes.announceKafka(state === 'open' ? prefix : null);
    },
  );
}
