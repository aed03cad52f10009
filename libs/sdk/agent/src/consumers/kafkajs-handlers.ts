/**
 * Wraps the handlers given to `consumer.run`, because kafkajs events report neither single records nor errors.
 * Confluent's client has the same handlers, and no events at all.
 */
import type { ConsumerJudge, PartitionWork } from '@muster/consumption';
import type { TopicPartition } from '@muster/contracts';
import { memoized } from '@muster/counting';
import { type Task, Tasks } from '../observe/tasks.js';
import { type Attempt, during } from './masked-errors.js';
import { errorText } from './error-text.js';

interface EachMessage extends TopicPartition {
  readonly message: { readonly offset: string; readonly key?: unknown };
}

interface EachBatch {
  readonly batch: TopicPartition & {
    readonly messages: readonly { readonly offset: string }[];
    /** The high watermark is negative while Confluent's client does not know it. */
    readonly highWatermark?: string;
    lastOffset(): string;
  };
  resolveOffset(offset: string, ...more: unknown[]): void;
  isRunning(): boolean;
  isStale(): boolean;
}

export interface RunConfig {
  readonly eachBatchAutoResolve?: boolean | undefined;
  readonly eachMessage?: ((payload: EachMessage) => unknown) | undefined;
  readonly eachBatch?: ((payload: EachBatch) => unknown) | undefined;
}

/** Inside a handler, `heartbeat()` and commits throw these errors when the group changes or a broker is lost. */
const GROUP_CHANGES = /^(REBALANCE_IN_PROGRESS|NOT_COORDINATOR_FOR_GROUP|ILLEGAL_GENERATION|UNKNOWN_MEMBER_ID)$/;
const BROKER_FAULTS = /^KafkaJS(Connection|RequestTimeout|NumberOfRetriesExceeded|BrokerNotFound)/;

export function watchedHandlers(config: RunConfig, judge: ConsumerJudge): RunConfig {
  const { eachMessage, eachBatch, eachBatchAutoResolve = true } = config;
  return {
    ...config,
    ...(eachMessage && { eachMessage: watchMessages(eachMessage, judge) }),
    ...(eachBatch && { eachBatch: watchBatches(eachBatch, judge, eachBatchAutoResolve) }),
  };
}

const watchMessages =
  (handler: (payload: EachMessage) => unknown, judge: ConsumerJudge) =>
  async (payload: EachMessage): Promise<void> => {
    const work = judge.partition(payload.topic, payload.partition);
    const offset = Number(payload.message.offset);
    work.started(offset, 1);
    const attempt: Attempt | null = work.failure === null ? null : {};
    const task = beginTask(payload.topic, 1, payload.message.key);
    try {
      await runIn(task, () => (attempt === null ? handler(payload) : during(attempt, () => handler(payload))));
    } catch (error) {
      failTask(task, error);
      noteHandlerError(work, attempt?.error ?? error);
      throw error;
    }
    task?.succeeded();
    work.finished(offset);
  };

const watchBatches =
  (handler: (payload: EachBatch) => unknown, judge: ConsumerJudge, isResolvedOnReturn: boolean) =>
  async (payload: EachBatch): Promise<void> => {
    const { batch } = payload;
    const work = judge.partition(batch.topic, batch.partition);
    const resolveOffset = (offset: string, ...more: unknown[]): void => {
      work.advanced(Number(offset));
      payload.resolveOffset(offset, ...more);
    };
    const first = Number(batch.messages[0]?.offset);
    work.noteEnd(Number(batch.highWatermark));
    work.started(first, batch.messages.length);
    const task = beginTask(batch.topic, batch.messages.length);
    try {
      await runIn(task, () => handler({ ...payload, resolveOffset }));
    } catch (error) {
      failTask(task, error);
      noteHandlerError(work, error);
      throw error;
    }
    // A batch of which no record is resolved comes again, so its handler's return says nothing.
    if (isResolvedOnReturn || work.offset > first) task?.succeeded();
    else task?.unknown();
    if (isResolvedOnReturn) work.finished(Number(batch.lastOffset()));
    else if (work.offset > first || !payload.isRunning()) work.released();
    // A stale batch is not a failure, because after a seek the consumer may continue at another offset.
    else if (payload.isStale()) work.finished(first);
    else work.failed('its handler returns without resolving it');
  };

export const placesOf = (topic: string, partitions: readonly number[]): TopicPartition[] =>
  partitions.map((partition) => ({ topic, partition }));

export const placesIn = (
  topics: readonly { readonly topic: string; readonly partitions: readonly number[] }[],
): TopicPartition[] => topics.flatMap(({ topic, partitions }) => placesOf(topic, partitions));

export const ruleOfTopic = memoized((topic) => ({ name: `handler of topic ${topic}`, topic, isWatched: true }));

/** A batch has no key, because it has no single client. */
function beginTask(topic: string, records: number, key?: unknown): Task | undefined {
  const task = Tasks.current?.begin(ruleOfTopic(topic), key);
  if (task !== undefined) task.work.records = records;
  return task;
}

const runIn = (task: Task | undefined, handler: () => unknown): unknown =>
  task === undefined ? handler() : task.run(handler);

function failTask(task: Task | undefined, error: unknown): void {
  if (isKafkaError(error)) task?.drop();
  else task?.failed(error);
}

function isKafkaError(error: unknown): boolean {
  const { name, type } = Object(error) as { readonly name?: unknown; readonly type?: unknown };
  return BROKER_FAULTS.test(String(name)) || GROUP_CHANGES.test(String(type));
}

function noteHandlerError(work: PartitionWork, error: unknown): void {
  if (isKafkaError(error)) work.released();
  else work.failed(errorText(error));
}
