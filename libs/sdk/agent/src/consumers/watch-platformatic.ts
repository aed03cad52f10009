/**
 * Reports to `ConsumerJudge` what a consumer of `@platformatic/kafka` does. That client has no handlers, so the agent
 * watches how the application reads its streams.
 */
import type { EventEmitter } from 'node:events';
import type { Readable } from 'node:stream';
import { before, type Fields, fieldsOf, type Method, safely, type Undo } from '../hooks/guards.js';
import { underSymbol } from '../hooks/symbols.js';
import { findRefusal, noteRefusedTopic, unwrapKafkaError } from '../observe/kafka-refusals.js';
import { ANSWER_MS_MAX } from './broker-check.js';
import { READ_COMMITTED } from './kafkajs-fetches.js';
import { placesIn } from './kafkajs-handlers.js';
import type { ConsumerWatch, PlatformaticConsumer, WatchableConsumer } from './port.js';
import { StreamReading } from './stream-reading.js';
import { noteLagUnobserved } from './unobserved-lag.js';
import type { Watch } from './watch.js';

type Consumed = (error: unknown, stream?: Readable) => void;

type Topics<Partition> = readonly { readonly topicId: string; readonly partitions: readonly Partition[] }[];

interface FetchRequest {
  readonly isolationLevel?: number;
  readonly topics: Topics<{ readonly partition: number; readonly fetchOffset: bigint }>;
}

interface FetchResponse {
  readonly responses: Topics<{
    readonly partitionIndex: number;
    readonly errorCode: number;
    readonly highWatermark: bigint;
    readonly lastStableOffset?: bigint;
  }>;
}

interface Consumer extends PlatformaticConsumer, EventEmitter {
  readonly assignments: Parameters<typeof placesIn>[0] | null;
  readonly streamsCount: number;
  readonly closed: boolean;
  readonly topics: { readonly current: readonly string[] };
  isActive?(): boolean;
  readonly currentMetadata?: {
    readonly id?: unknown;
    readonly topics: ReadonlyMap<string, { id: string; partitionsCount: number }>;
  };
  consume: (options: unknown, callback?: Consumed) => Promise<Readable> | undefined;
}

export const isPlatformatic = (consumer: WatchableConsumer): consumer is Consumer =>
  typeof Reflect.get(Object(consumer), 'consume') === 'function' && 'streamsCount' in consumer && 'groupId' in consumer;

export function watchPlatformatic(consumer: Consumer, watch: Watch): ConsumerWatch {
  if (consumer.streamsCount > 0) throw new Error('this consumer reads already: watch it before consume()');
  const { judge } = watch;
  const readings = new Set<StreamReading>();
  const heartbeats = followHeartbeats(consumer);
  const unfollowFetches = followFetches(consumer, watch);
  const unfollowHolding = followHolding(consumer, watch);
  const noteMemberId = (): void => void (watch.memberId = consumer.memberId === '' ? null : consumer.memberId);
  const follow = (stream: Readable): Readable => {
    const reading = new StreamReading(stream, judge, (fault) => {
      readings.delete(reading);
      // The loss of the last stream counts as a crash, because the consumer keeps its partitions and nobody reads them.
      if (fault !== null && readings.size === 0) judge.crashed(fault.error, undefined, fault.refusal);
      else if (readings.size === 0) watch.rest();
    });
    readings.add(reading);
    watch.begin(consumer.groupId);
    noteMemberId();
    return stream;
  };
  watch.beforeLook = () => {
    noteMemberId();
    if (consumer.closed) return watch.rest();
    if (readings.size === 0) return;
    const held = placesIn(consumer.assignments ?? []);
    judge.assigned(held);
    judge.paused([...readings].filter((reading) => reading.restsOnPurpose()).length === readings.size ? held : []);
    if (judge.needsBrokerCheck && heartbeats.areFailing()) judge.brokers('away');
  };
  const { consume } = consumer;
  consumer.consume = (options, callback) =>
    callback === undefined
      ? consume.call(consumer, options)?.then(follow)
      : consume.call(consumer, options, (error, stream) => callback(error, stream && follow(stream)));
  return {
    close() {
      consumer.consume = consume;
      heartbeats.stop();
      unfollowFetches();
      unfollowHolding();
      watch.close();
    },
  };
}

/** Follows what the consumer holds. During a rebalance the client keeps its old assignment, but is not active. */
function followHolding(consumer: Consumer, watch: Watch): Undo {
  let { sessionTimeout } = fieldsOf(underSymbol(consumer, 'plt.kafka.base.options'));
  watch.readHolding = () => ({
    kafka: consumer.currentMetadata?.id,
    sessionMs: sessionTimeout,
    isJoining: consumer.isActive?.() === false || consumer.assignments === null,
    subscribed: consumer.topics.current,
    held: placesIn(consumer.assignments ?? []),
    countPartitions: (topic) => consumer.currentMetadata?.topics.get(topic)?.partitionsCount,
  });
  return before(consumer, 'joinGroup', (_, [options]) => {
    sessionTimeout = fieldsOf(options).sessionTimeout ?? sessionTimeout;
  });
}

/**
 * Reads the end offsets from the consumer's public `fetch`, which its streams call with a callback. No new offsets are
 * seen while a stream's buffer is full, because the stream then stops fetching.
 */
function followFetches(consumer: Consumer, watch: Watch): Undo {
  return before(consumer, 'fetch', (_, args) => {
    const callback = args[1] as Method | undefined;
    if (typeof callback !== 'function') return;
    args[1] = function (this: unknown, ...results: unknown[]) {
      if (results[0]) safely(() => noteRefusedFetch(consumer, results[0]));
      else safely(() => noteEndOffsets(consumer, args[0] as FetchRequest, results[1] as FetchResponse, watch));
      return callback.apply(this, results);
    };
  });
}

/** Notes the topic that a fetch was refused for. The answer has only ids, so the name comes from the metadata. */
function noteRefusedFetch(consumer: Consumer, error: unknown): void {
  const { responses = [] } = fieldsOf(unwrapKafkaError(error).find(({ response }) => response)?.response);
  for (const [topic, { id }] of consumer.currentMetadata?.topics ?? []) {
    const partitions = listPartitions(responses as FetchResponse['responses'], id);
    const [refusal] = partitions.flatMap(({ errorCode }) => findRefusal(errorCode) ?? []);
    if (refusal !== undefined) return noteRefusedTopic(error, { topic, refusal });
  }
}

function noteEndOffsets(consumer: Consumer, request: FetchRequest, { responses }: FetchResponse, watch: Watch): void {
  if (!('currentMetadata' in consumer)) return noteLagUnobserved(watch, 'its client shows no end offsets');
  const isolationLevel = request.isolationLevel ?? readOptions(consumer).isolationLevel;
  for (const [topic, { id, partitionsCount }] of consumer.currentMetadata?.topics ?? []) {
    const ends = new Map(listPartitions(responses, id).map((it) => [it.partitionIndex, it]));
    for (const { partition, fetchOffset } of listPartitions(request.topics, id)) {
      const work = watch.judge.findHeld(topic, partition);
      if (work === undefined) continue;
      const end = ends.get(partition);
      if (end !== undefined && isolationLevel === READ_COMMITTED)
        work.noteStableEnd(Number(end.lastStableOffset), Number(end.highWatermark));
      // A partition that the response lacks keeps its end, because a fetch session leaves out unchanged partitions.
      work.fetched(Number(end?.highWatermark ?? Math.max(work.seenEnd, Number(fetchOffset))), Number(fetchOffset));
      work.partitionCount = partitionsCount;
    }
  }
}

/** Reads the client's options, which it keeps under a symbol that it does not export. */
function readOptions(consumer: Consumer): Fields {
  const key = Object.getOwnPropertySymbols(consumer).find(
    ({ description }) => description === 'plt.kafka.base.options',
  );
  return fieldsOf(key && Reflect.get(consumer, key));
}

const listPartitions = <Partition>(topics: Topics<Partition>, id: string): Partition[] =>
  topics.flatMap(({ topicId, partitions }) => (topicId === id ? partitions : []));

/** Follows the group heartbeats to see whether the brokers answer, because they go on even while nobody reads. */
function followHeartbeats(consumer: Consumer): { areFailing(): boolean; stop(): void } {
  let unansweredSinceMs = Infinity;
  const sent = (): void => void (unansweredSinceMs = Math.min(unansweredSinceMs, performance.now()));
  const answered = (): void => void (unansweredSinceMs = Infinity);
  const listeners = [
    ['consumer:heartbeat:start', sent],
    ['consumer:heartbeat:end', answered],
    ['consumer:group:join', answered],
  ] as const;
  for (const [name, listener] of listeners) consumer.on(name, listener);
  return {
    areFailing: () => performance.now() - unansweredSinceMs > ANSWER_MS_MAX,
    stop: () => listeners.forEach(([name, listener]) => consumer.off(name, listener)),
  };
}
