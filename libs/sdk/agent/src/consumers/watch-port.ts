/** Passes an application's reports about its consumer to the judge. */
import { inspect } from 'node:util';
import type { PartitionWork } from '@muster/consumption';
import type { ConsumerPort, RecordPlace } from './port.js';
import { errorText, type Watch } from './watch.js';

export function portOf(group: string, watch: Watch): ConsumerPort {
  if (typeof group !== 'string' || group === '')
    throw new Error(`the group is ${inspect(group)}: give the id of the consumer group, such as 'billing'`);
  const { judge } = watch;
  const workAt = ({ topic, partition, endOffset }: RecordPlace): PartitionWork => {
    const work = judge.partition(topic, Number(partition));
    if (endOffset !== undefined) work.endOffset = Number(endOffset);
    return work;
  };
  watch.begin(group);
  return {
    assigned: (partitions) => judge.assigned(partitions),
    paused: (partitions) => judge.paused(partitions),
    started: (at, records = 1) => workAt(at).started(Number(at.offset), records),
    progress: (at) => workAt(at).finished(Number(at.offset)),
    failed(at, error) {
      const work = workAt(at);
      work.offset = Number(at.offset);
      work.failed(errorText(error));
    },
    close: () => watch.close(),
  };
}
