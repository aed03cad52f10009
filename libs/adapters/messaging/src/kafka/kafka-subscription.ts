/**
 * One subscription on Kafka. Until it is closed, a crashed consumer is always replaced.
 *
 * Turns fetched records into batches, runs one handler at a time per partition, even across consumers, and commits.
 * `batch-handling` decides what happens when a handler fails.
 */
import { type BackOff, jitteredBackOffMs, messageOf } from '@muster/base';
import {
  type BusRecord,
  partitionKey,
  type RecordBatch,
  type SubscribeOptions,
  type Subscription,
  type TopicPartition,
} from '@muster/contracts';
import type { EachBatchPayload, KafkaMessage } from 'kafkajs';
import { handleBatch, type HandlingRules, putAside } from '../shared/batch-handling.js';
import type { BusMetrics } from '../shared/bus-metrics.js';
import { LostRecords } from '../shared/lost-records.js';
import { deferred, Signal } from '../shared/signal.js';
import { ConsumerRun } from './consumer-run.js';
import { type HeldPartition, HeldPartitions } from './held-partitions.js';
import type { FetchedRecord } from './internals/record-batches.js';
import { RIGHTS_HINT } from './kafka-errors.js';
import type { KafkaLink } from './kafka-link.js';
import { topicEnds } from './start-positions.js';

export interface KafkaSubscriptionContext {
  readonly link: KafkaLink;
  readonly metrics: BusMetrics;
  deadLetter(at: TopicPartition, record: BusRecord, reason: string): Promise<void>;
  onClosed(): void;
}

const RESTART: BackOff = { pauseMsMin: 200, pauseMsMax: 5000 };
const HEARTBEAT_EVERY_MS = 1000;
const LAG_EVERY_MS = 5000;
/** A consumer that ran this long resets the restart back-off. Milliseconds. */
const RECOVERED_AFTER_MS = 30_000;

export class KafkaSubscription implements Subscription {
  readonly ready: Promise<void>;
  readonly #ready = deferred();
  readonly #held = new HeldPartitions();
  readonly #changed = new Signal();
  readonly #lost: LostRecords;
  /** Running handlers by partition; kept across consumer restarts. */
  readonly #working = new Map<string, Promise<void>>();
  readonly #living: Promise<void>;
  readonly #lagTimer: NodeJS.Timeout;
  #run: ConsumerRun | null = null;
  /** Monotonic; Infinity while nothing is read. */
  #readingSinceMs = Infinity;
  #isPaused = false;
  #isClosing = false;
  #closed: Promise<void> | undefined;

  constructor(
    private readonly options: SubscribeOptions,
    private readonly context: KafkaSubscriptionContext,
  ) {
    this.ready = this.#ready.promise;
    context.metrics.subscribed(options);
    this.#lost = new LostRecords(options, context.metrics, context.link.settings.logger);
    this.#living = this.#live();
    this.#lagTimer = setInterval(() => void this.#refreshLag(), LAG_EVERY_MS);
  }

  get group(): string {
    return this.options.group;
  }

  assigned(): readonly TopicPartition[] {
    return this.#held.all().map(({ topic, partition }) => ({ topic, partition }));
  }

  memberId(): string | null {
    return this.#run?.memberId ?? null;
  }

  lag(): number | null {
    return this.#held.lag();
  }

  pause(): void {
    this.#isPaused = true;
    this.#run?.pause();
  }

  resume(): void {
    this.#isPaused = false;
    this.#run?.resume();
    this.#changed.ring();
  }

  close(): Promise<void> {
    return (this.#closed ??= this.#close());
  }

  async #close(): Promise<void> {
    this.#isClosing = true;
    clearInterval(this.#lagTimer);
    this.#changed.ring();
    this.context.link.changed.ring();
    await this.#living;
    // Closing before the first assignment must still resolve `ready`.
    this.#ready.resolve();
    this.context.onClosed();
  }

  /** Never rejects. */
  async #live(): Promise<void> {
    for (let failures = 0; !this.#isClosing; failures++) {
      const startMs = performance.now();
      try {
        while (!this.context.link.isUp() && !this.#isClosing) await this.context.link.changed.wait();
        if (!this.#isClosing) await this.#liveOnce();
      } catch (error) {
        if (performance.now() - startMs > RECOVERED_AFTER_MS) failures = 0;
        this.context.link.settings.logger.warn(
          {
            group: this.group,
            topics: this.options.topics,
            error: messageOf(error),
          },
          'a Kafka consumer ended; starting a new one',
        );
        this.context.link.suspect();
      }
      if (!this.#isClosing) await this.#changed.wait(jitteredBackOffMs(RESTART, failures));
    }
  }

  /** Ends when the subscription closes; rejects when the consumer cannot start or crashes. */
  async #liveOnce(): Promise<void> {
    const { link } = this.context;
    const client = await link.client({ initialRetryTime: 50, maxRetryTime: 1000, retries: 10 });
    const run = new ConsumerRun({
      link,
      client,
      library: await link.library(),
      options: this.options,
      held: this.#held,
      lost: this.#lost,
      changed: this.#changed,
      isPaused: () => this.#isPaused,
      isClosing: () => this.#isClosing,
      handle: (it, held, payload) => this.#oneAtATime(held, () => this.#handleFetched(it, held, payload)),
      untilIdle: async (partitions) =>
        void (await Promise.all(partitions.map((at) => this.#working.get(partitionKey(at)) ?? Promise.resolve()))),
      onReady: () => {
        this.#readingSinceMs = performance.now();
        this.#ready.resolve();
      },
    });
    this.#run = run;
    const closing = (async () => {
      while (!this.#isClosing && this.#run === run) await this.#changed.wait();
    })();
    try {
      await Promise.race([run.start(), run.crashed, closing]);
      if (!this.#isClosing) await Promise.race([run.crashed, closing]);
    } catch (error) {
      const refusal = client.refusal();
      if (refusal === null) throw error;
      const reason = `reading as '${this.group}': ${refusal}. ${RIGHTS_HINT}`;
      link.refusals.note('read', this.options.topics, reason);
      throw new Error(reason, { cause: error });
    } finally {
      this.#run = null;
      this.#readingSinceMs = Infinity;
      this.#changed.ring();
      await run.stop();
    }
  }

  async #oneAtATime(held: HeldPartition, work: () => Promise<void>): Promise<void> {
    const key = partitionKey(held);
    const before = this.#working.get(key) ?? Promise.resolve();
    const current = before.then(work);
    const settled = current.catch(() => undefined);
    this.#working.set(key, settled);
    try {
      await current;
    } finally {
      if (this.#working.get(key) === settled) this.#working.delete(key);
    }
  }

  async #handleFetched(run: ConsumerRun, held: HeldPartition, payload: EachBatchPayload): Promise<void> {
    const { messages, highWatermark } = payload.batch;
    const { batchRecordsMax, handlerSilenceMsMax } = this.context.link.settings;
    held.high = BigInt(highWatermark);
    await this.#checkForLoss(held, BigInt(messages[0]?.offset ?? 0));
    let lastSignMs = performance.now();
    const sign = (): void => {
      lastSignMs = performance.now();
    };
    // Send heartbeats for a running handler, but only up to a limit: one that hangs loses its partitions.
    const heartbeats = setInterval(() => {
      if (performance.now() - lastSignMs < handlerSilenceMsMax) run.heartbeat(payload).catch(() => undefined);
    }, HEARTBEAT_EVERY_MS);
    try {
      for (let from = 0; from < messages.length && this.#mayBegin(run, held, payload); from += batchRecordsMax) {
        sign();
        const slice = messages.slice(from, from + batchRecordsMax);
        if (!(await this.#handleSlice(run, held, payload, slice, sign))) return;
      }
    } finally {
      clearInterval(heartbeats);
    }
  }

  /** An offset gap may be normal, or may mean that retention deleted unread records. Never rejects. */
  async #checkForLoss(held: HeldPartition, first: bigint): Promise<void> {
    const { position } = held;
    if (position === null || first <= position || !this.#lost.areCounted) return;
    try {
      const low = (await topicEnds(this.context.link, [held.topic])).get(partitionKey(held))?.low ?? 0n;
      this.#lost.note(held, { position, low, next: first });
    } catch (error) {
      this.context.link.settings.logger.debug(
        { topic: held.topic, partition: held.partition, error: String(error) },
        'cannot tell whether a gap in the offsets means lost records',
      );
    }
  }

  #mayBegin(run: ConsumerRun, held: HeldPartition, payload: EachBatchPayload): boolean {
    return !this.#isClosing && !this.#isPaused && !run.isUnrest() && !run.isStale(held, payload);
  }

  /** True when all of it was handled and committed. */
  async #handleSlice(
    run: ConsumerRun,
    held: HeldPartition,
    payload: EachBatchPayload,
    slice: readonly KafkaMessage[],
    sign: () => void,
  ): Promise<boolean> {
    const startMs = performance.now();
    const records = slice.filter((message) => unreadableOf(message) === undefined).map(busRecord);
    const batch: RecordBatch = {
      topic: held.topic,
      partition: held.partition,
      records,
      highWatermark: held.high,
      isStale: () => run.isStale(held, payload),
      heartbeat: async () => {
        sign();
        await run.heartbeat(payload).catch(() => undefined);
      },
      deadLetter: (record, reason) => this.context.deadLetter(held, record, reason),
    };
    const rules = this.#rules(run, held, payload, sign);
    if (!(await setUnreadableAside(batch, slice, rules))) return false;
    const done = records.length === 0 ? 0 : await handleBatch(batch, this.options.onBatch, rules);
    // Also commit dead-lettered records at the end of the slice.
    const last = done === records.length ? slice.at(-1)?.offset : records[done - 1]?.offset;
    if (last === undefined) return false;
    this.context.metrics.handled(held.topic, this.group, done, (performance.now() - startMs) / 1000);
    held.position = BigInt(last) + 1n;
    if (run.isStale(held, payload)) return false;
    payload.resolveOffset(String(last));
    await run.commit(held, payload);
    return done === records.length;
  }

  #rules(run: ConsumerRun, held: HeldPartition, payload: EachBatchPayload, sign: () => void): HandlingRules {
    const { attemptsMax, logger, retryPauseMsMin, retryPauseMsMax } = this.context.link.settings;
    return {
      pauseMsMin: retryPauseMsMin,
      pauseMsMax: retryPauseMsMax,
      attemptsMax,
      logger,
      isOver: () => this.#isClosing || run.isUnrest() || run.isStale(held, payload),
      pause: async (ms) => {
        await this.#changed.wait(ms);
        sign();
      },
      onRetry: (why) => this.context.metrics.retried(held.topic, this.group, why),
    };
  }

  /** Refreshes high watermarks, which go stale while paused or slow partitions are not fetched. Never rejects. */
  async #refreshLag(): Promise<void> {
    // Wait before clearing: brokers check read permission only at the first fetch.
    if (performance.now() - this.#readingSinceMs > LAG_EVERY_MS)
      this.context.link.refusals.clear('read', this.options.topics);
    const isBehind = this.#isPaused || this.#working.size > 0;
    if (!isBehind || !this.context.link.isUp()) return;
    try {
      const ends = await topicEnds(this.context.link, this.#held.topics());
      for (const held of this.#held.all()) {
        const high = ends.get(partitionKey(held))?.high ?? held.high;
        if (high > held.high) held.high = high;
      }
    } catch (error) {
      this.context.link.settings.logger.debug(
        { group: this.group, error: String(error) },
        'the lag cannot be read now',
      );
    }
  }
}

const unreadableOf = (message: KafkaMessage): string | undefined =>
  (message as KafkaMessage & Pick<FetchedRecord, 'unreadable'>).unreadable;

/** Dead-letters unreadable batches. False if handling had to stop first. */
async function setUnreadableAside(
  batch: RecordBatch,
  slice: readonly KafkaMessage[],
  rules: HandlingRules,
): Promise<boolean> {
  for (const message of slice) {
    const reason = unreadableOf(message);
    if (reason !== undefined && !(await putAside(batch, busRecord(message), reason, rules))) return false;
  }
  return true;
}

function busRecord(message: KafkaMessage): BusRecord {
  const headers: Record<string, string> = {};
  for (const name in message.headers) {
    const value = message.headers[name];
    const first = Array.isArray(value) ? value[0] : value;
    // Kafka allows a header without a value, although the types of kafkajs do not.
    if (first !== undefined && first !== null) headers[name] = first.toString();
  }
  return {
    key: message.key?.toString() ?? null,
    value: message.value,
    headers,
    offset: BigInt(message.offset),
    timestampUnixMs: Number(message.timestamp),
  };
}
