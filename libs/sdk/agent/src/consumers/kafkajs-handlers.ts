/** Wraps the handlers given to `consumer.run`, because kafkajs events report neither single records nor errors. */
import type { ConsumerJudge, PartitionWork } from '@muster/consumption';
import type { TopicPartition } from '@muster/contracts';
import { errorText } from './watch.js';

interface EachMessage extends TopicPartition {
  readonly message: { readonly offset: string };
}

interface EachBatch {
  readonly batch: TopicPartition & {
    readonly messages: readonly { readonly offset: string }[];
    lastOffset(): string;
  };
  resolveOffset(offset: string): void;
}

export interface RunConfig {
  readonly eachMessage?: ((payload: EachMessage) => unknown) | undefined;
  readonly eachBatch?: ((payload: EachBatch) => unknown) | undefined;
}

/** What `heartbeat()` and commits throw inside a handler when the group changes or a broker goes. */
const GROUP_CHANGES = /^(REBALANCE_IN_PROGRESS|NOT_COORDINATOR_FOR_GROUP|ILLEGAL_GENERATION|UNKNOWN_MEMBER_ID)$/;
const BROKER_FAULTS = /^KafkaJS(Connection|RequestTimeout|NumberOfRetriesExceeded|BrokerNotFound)/;

export function watchedHandlers(config: RunConfig, judge: ConsumerJudge): RunConfig {
  const { eachMessage, eachBatch } = config;
  return {
    ...config,
    eachMessage:
      eachMessage &&
      (async (payload) => {
        const work = judge.partition(payload.topic, payload.partition);
        const offset = Number(payload.message.offset);
        work.started(offset, 1);
        try {
          await eachMessage(payload);
        } catch (error) {
          throw noted(work, error);
        }
        work.finished(offset);
      }),
    eachBatch:
      eachBatch &&
      (async (payload) => {
        const { batch } = payload;
        const work = judge.partition(batch.topic, batch.partition);
        const resolveOffset = (offset: string): void => {
          work.advanced(Number(offset));
          payload.resolveOffset(offset);
        };
        work.started(Number(batch.messages[0]?.offset), batch.messages.length);
        try {
          await eachBatch({ ...payload, resolveOffset });
        } catch (error) {
          throw noted(work, error);
        }
        work.finished(Number(batch.lastOffset()));
      }),
  };
}

function noted(work: PartitionWork, error: unknown): unknown {
  const { name, type } = Object(error) as { readonly name?: unknown; readonly type?: unknown };
  if (BROKER_FAULTS.test(String(name)) || GROUP_CHANGES.test(String(type))) work.released();
  else work.failed(errorText(error));
  return error;
}
