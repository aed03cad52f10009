/**
 * One run of a Kafka consumer, from joining until it crashes or stops; `KafkaSubscription` starts the next.
 *
 * It reads only from explicit positions, delivers batches, commits handled records, and sends group heartbeats while a
 * handler runs.
 *
 * A consumer that no longer takes part in its group is treated as crashed. kafkajs gets into that state if Kafka expels
 * it and its next join fails: it then goes on fetching, but never sends a heartbeat or joins again.
 */
import { jitteredBackOffMs, withinMsOrThrow } from '@muster/base';
import type { SubscribeOptions } from '@muster/contracts';
import type { Consumer, EachBatchPayload } from 'kafkajs';
import type { LostRecords } from '../shared/lost-records.js';
import { PeriodicCommits } from '../shared/periodic-commits.js';
import { deferred, Signal } from '../shared/signal.js';
import type { FencedClient, KafkaLibrary } from './fenced-client.js';
import { labelledAssigner } from './group-labels.js';
import { byTopic, type HeldPartition, type HeldPartitions } from './held-partitions.js';
import { isExpelled } from './kafka-errors.js';
import type { KafkaLink } from './kafka-link.js';
import { startPositions } from './start-positions.js';

export interface RunContext {
  readonly link: KafkaLink;
  readonly client: FencedClient;
  readonly library: KafkaLibrary;
  readonly options: SubscribeOptions;
  readonly held: HeldPartitions;
  readonly lost: LostRecords;
  /** Signalled when pauses should end early. */
  readonly changed: Signal;
  isPaused(): boolean;
  isClosing(): boolean;
  /** Handles a fetched batch while group heartbeats continue. */
  handle(run: ConsumerRun, held: HeldPartition, payload: EachBatchPayload): Promise<void>;
  /** Resolves when no handler is at work on these partitions. */
  untilIdle(partitions: readonly HeldPartition[]): Promise<void>;
  onReady(): void;
}

const HEARTBEAT_MS = 1000;
/** With `gatherMs`, a broker answers as soon as it has this much, so a reader that is behind never waits. */
const GATHERED_BYTES = 128 * 1024;
/** New partitions of a topic are read after this long. Milliseconds. */
const METADATA_MS_MAX = 15_000;
/** After this many session timeouts without a request that concerns its group, kafkajs counts as stuck. */
const SILENT_SESSIONS_MAX = 4;
const REQUESTS_OUTSIDE_GROUP = new Set(['Fetch', 'Metadata']);
/**
 * kafkajs awaits a running rebalance before it leaves. After this time it is cut off, and its session expires.
 * Milliseconds.
 */
const LEAVE_MS_MAX = 3000;

export class ConsumerRun {
  /** Rejects when the consumer crashed. */
  readonly crashed: Promise<never>;
  /** Given by Kafka at the first join. */
  memberId: string | null = null;
  readonly #crash = deferred<never>();
  readonly #consumer: Consumer;
  /** Time of the last group heartbeat. Monotonic milliseconds. */
  #lastBeatMs = performance.now();
  #lastSignMs = performance.now();
  #isOver = false;
  readonly #periodic = new PeriodicCommits<HeldPartition>((advanced) => this.#commitHeld(advanced));
  #joins = 0;
  #handling = 0;
  /** The error of the last group heartbeat, or null if it succeeded. */
  #unrest: unknown = null;
  #watchdog: NodeJS.Timeout | undefined;

  constructor(private readonly context: RunContext) {
    const { sessionTimeoutMs } = context.link.settings;
    const { gatherMs } = context.options;
    this.crashed = this.#crash.promise;
    this.crashed.catch(() => undefined);
    this.#consumer = context.client.kafka.consumer({
      groupId: context.options.group,
      partitionAssigners: [labelledAssigner(context.library, context.options.label ?? '')],
      allowAutoTopicCreation: false,
      sessionTimeout: sessionTimeoutMs,
      rebalanceTimeout: Math.max(30_000, sessionTimeoutMs),
      heartbeatInterval: Math.min(HEARTBEAT_MS, sessionTimeoutMs / 3),
      maxBytesPerPartition: 1024 * 1024,
      maxBytes: context.options.fetchBytesMax ?? 8 * 1024 * 1024,
      minBytes: gatherMs === undefined ? 1 : GATHERED_BYTES,
      maxWaitTimeInMs: gatherMs ?? 100,
      metadataMaxAge: METADATA_MS_MAX,
      // Many retries, because a new consumer is a new member and the group would wait for the old session to expire.
      // kafkajs must not restart after a crash: the subscription creates a new consumer.
      retry: {
        initialRetryTime: 50,
        maxRetryTime: 1000,
        factor: 0.2,
        multiplier: 2,
        retries: 30,
        restartOnFailure: () => Promise.resolve(false),
      },
    });
  }

  async start(): Promise<void> {
    const { topics, partitionsConcurrent } = this.context.options;
    this.#listen();
    this.#watchdog = setInterval(() => this.#watch(), HEARTBEAT_MS);
    await this.#consumer.connect();
    await this.#consumer.subscribe({ topics: [...topics], fromBeginning: this.context.options.from === 'earliest' });
    if (this.#isOver) return;
    await this.#consumer.run({
      autoCommit: false,
      eachBatchAutoResolve: false,
      partitionsConsumedConcurrently: Math.min(64, Math.max(1, partitionsConcurrent ?? 1)),
      eachBatch: (payload) => this.#eachBatch(payload),
    });
  }

  /** True once another member may own this partition. */
  isStale(held: HeldPartition, payload: EachBatchPayload): boolean {
    if (held.isGone || payload.isStale() || this.#hasSessionExpired()) return true;
    return !this.context.isClosing() && !payload.isRunning();
  }

  /** True while a rebalance may be pending: start no new work. */
  isUnrest(): boolean {
    return this.#unrest !== null;
  }

  async heartbeat(payload: EachBatchPayload): Promise<void> {
    try {
      await payload.heartbeat();
    } catch (error) {
      this.#unrest = error;
      if (isExpelled(error)) this.context.held.drop();
      this.context.changed.ring();
      throw error;
    }
  }

  /** Commits the position of a partition after a batch, as the option `commits` says. */
  async commit(held: HeldPartition, payload: EachBatchPayload): Promise<void> {
    const { commits } = this.context.options;
    if (commits === false) return;
    if (commits === 'periodic') return this.#periodic.advanced(held);
    await payload.commitOffsetsIfNecessary({
      topics: [{ topic: held.topic, partitions: [{ partition: held.partition, offset: String(held.position) }] }],
    });
  }

  #hasSessionExpired(): boolean {
    return performance.now() - this.#lastBeatMs > this.context.link.settings.sessionTimeoutMs;
  }

  async #commitHeld(advanced: readonly HeldPartition[]): Promise<void> {
    const offsets = advanced
      .filter(({ isGone }) => !isGone)
      .map(({ topic, partition, position }) => ({ topic, partition, offset: String(position) }));
    if (offsets.length > 0) await this.#consumer.commitOffsets(offsets);
  }

  pause(): void {
    this.#quietly(() => this.#consumer.pause(byTopic(this.context.held.all())));
  }

  resume(): void {
    // A partition without a position resumes once it has one.
    this.#quietly(() =>
      this.#consumer.resume(byTopic(this.context.held.all().filter((held) => held.position !== null))),
    );
  }

  /** Lets running handlers finish and commit, then leaves. Never rejects. */
  async stop(): Promise<void> {
    const disconnected = this.#consumer.disconnect().catch(() => undefined);
    await this.context.untilIdle(this.context.held.all());
    await withinMsOrThrow(
      disconnected,
      Math.min(LEAVE_MS_MAX, this.context.link.settings.requestTimeoutMs),
      () => new Error('the consumer did not leave in time'),
    ).catch(() => undefined);
    this.#end();
  }

  #end(): void {
    this.#isOver = true;
    clearInterval(this.#watchdog);
    this.context.held.drop();
    this.context.changed.ring();
    this.context.client.retire();
  }

  #fail(error: unknown): void {
    if (this.#isOver) return;
    this.#end();
    this.#crash.reject(error);
  }

  #listen(): void {
    const consumer = this.#consumer;
    const { events } = consumer;
    const beat = (): void => {
      this.#lastBeatMs = this.#lastSignMs = performance.now();
      // Not every failure leads to a rejoin: a restarted broker still knows its members.
      this.#unrest = null;
    };
    consumer.on(events.HEARTBEAT, beat);
    consumer.on(events.REQUEST, ({ payload }) => {
      if (!REQUESTS_OUTSIDE_GROUP.has(payload.apiName)) this.#lastSignMs = performance.now();
    });
    consumer.on(events.GROUP_JOIN, ({ payload }) => {
      beat();
      this.memberId = payload.memberId;
      this.#joined(payload.memberAssignment);
    });
    consumer.on(events.CRASH, ({ payload }) => this.#fail(payload.error));
  }

  /** Called by the library before it fetches: nothing is read until positions are known. */
  #joined(assignment: Readonly<Record<string, readonly number[]>>): void {
    const before = this.context.held.all();
    const assigned = this.context.held.assign(assignment);
    this.context.changed.ring();
    this.#quietly(() => this.#consumer.pause(byTopic(assigned)));
    void this.#begin(++this.#joins, before, assigned);
  }

  /** Never rejects. */
  async #begin(join: number, before: readonly HeldPartition[], assigned: readonly HeldPartition[]): Promise<void> {
    const { link, options, changed, lost } = this.context;
    const isCurrent = (): boolean => join === this.#joins && !this.#isOver && !this.context.isClosing();
    await this.context.untilIdle(before);
    for (let failures = 0; isCurrent(); failures++) {
      try {
        const positions = assigned.length === 0 ? [] : await startPositions(link, options, assigned, lost);
        if (!isCurrent()) return;
        for (const [index, { topic, partition, position, high }] of positions.entries()) {
          Object.assign(assigned[index] as HeldPartition, { position, high });
          this.#consumer.seek({ topic, partition, offset: String(position) });
        }
        await this.#commitFirst(positions.filter((it) => it.isFirst));
        if (!isCurrent()) return;
        if (!this.context.isPaused()) this.resume();
        this.context.onReady();
        return;
      } catch (error) {
        if (failures === 0)
          link.settings.logger.warn(
            { group: options.group, error: String(error) },
            'start positions cannot be read; retrying',
          );
      }
      await changed.wait(jitteredBackOffMs({ pauseMsMin: link.settings.retryPauseMsMin, pauseMsMax: 5000 }, failures));
    }
  }

  /** Commits the start offsets of a `latest` group, so that it misses nothing if it dies before its first batch. */
  async #commitFirst(positions: readonly { topic: string; partition: number; position: bigint }[]): Promise<void> {
    const { options, link } = this.context;
    if (positions.length === 0 || options.from !== 'latest' || typeof options.positions === 'function') return;
    const commit = this.#consumer.commitOffsets(
      positions.map(({ topic, partition, position }) => ({ topic, partition, offset: String(position) })),
    );
    await withinMsOrThrow(
      commit,
      link.settings.requestTimeoutMs,
      () => new Error('the first positions could not be committed in time'),
    ).catch((error: unknown) => {
      link.settings.logger.warn(
        { group: options.group, error: String(error) },
        'the first positions were not committed',
      );
    });
  }

  async #eachBatch(payload: EachBatchPayload): Promise<void> {
    if (this.#hasSessionExpired()) {
      await payload.heartbeat();
      // kafkajs skips the heartbeat without an error only if it is no member.
      if (this.#hasSessionExpired()) return this.#failOutsideGroup();
    }
    const { topic, partition } = payload.batch;
    const held = this.context.held.get({ topic, partition });
    if (held === undefined || held.position === null) return;
    const unrestBefore = this.#unrest;
    this.#handling++;
    try {
      await this.context.handle(this, held, payload);
    } finally {
      this.#handling--;
      this.#lastSignMs = performance.now();
    }
    // kafkajs must see the error, or it would refetch the same records at once.
    if (this.#unrest !== null && this.#unrest !== unrestBefore) throw this.#unrest;
  }

  #watch(): void {
    // Inactivity is expected while brokers are down, and the consumer may still keep its membership.
    if (!this.context.link.isUp()) this.#lastSignMs = performance.now();
    const silentMs = performance.now() - this.#lastSignMs;
    const limitMs = SILENT_SESSIONS_MAX * this.context.link.settings.sessionTimeoutMs;
    if (this.#handling === 0 && silentMs > limitMs) this.#failOutsideGroup();
  }

  #failOutsideGroup(): void {
    const silentMs = Math.round(performance.now() - this.#lastBeatMs);
    const { group } = this.context.options;
    this.#fail(new Error(`the Kafka consumer of '${group}' has sent its group no heartbeat for ${silentMs} ms`));
  }

  /** kafkajs throws during state transitions; the next join restores the state. */
  #quietly(work: () => void): void {
    try {
      work();
    } catch (error) {
      this.context.link.settings.logger.debug(
        { error: String(error) },
        'the Kafka consumer could not take the call in its current state',
      );
    }
  }
}
