/**
 * Sends records through one idempotent producer per topic, batching those that arrive within a few milliseconds.
 *
 * Each partition has one request in flight, which preserves order. A request covers only one partition, because on a
 * retry kafkajs skips brokers that have answered, and so misses partitions that moved to them. Queued records, queued
 * bytes and waiting time are bounded. After any failure the producer is replaced: it is unknown which sequence numbers
 * the brokers saw, and reusing one would make them drop a record as a duplicate.
 *
 * Topics do not share a producer. A missing or hanging topic would fail the requests of the others, and beats would
 * queue behind logs.
 */
import { withinMsOrThrow } from '@muster/base';
import { BusError, type OutgoingRecord } from '@muster/contracts';
import type { Message, Producer } from 'kafkajs';
import type { BusMetrics } from '../shared/bus-metrics.js';
import { COMPRESSIONS } from '../shared/kafka-options.js';
import { placeOf } from '../shared/partitioner.js';
import { checkedBytes } from '../shared/record-size.js';
import { deferred, nextTurn, Signal } from '../shared/signal.js';
import type { FencedClient } from './fenced-client.js';
import { BrokerClock } from './broker-clock.js';
import { busErrorOf, isForbidden, rootFault } from './kafka-errors.js';
import type { KafkaLink } from './kafka-link.js';
import { type Part, partsOf, PublishCall, takeBatch } from './publish-call.js';
import { PartitionCounts } from './topics/partition-counts.js';
import { codecOf } from './records/codecs.js';

interface Entry extends Part {
  readonly call: PublishCall;
  readonly dueMs: number;
  wasSent: boolean;
  isSettled: boolean;
}

interface Lane {
  readonly key: string;
  readonly topic: string;
  readonly queue: Entry[];
  isBusy: boolean;
}

/** One producer of a topic from its first request to its replacement. */
interface Generation {
  readonly topic: string;
  readonly producer: Promise<Producer>;
  /** Ends each request that is under way. Without connections, the library would go on retrying it. */
  readonly inFlight: Set<(error: BusError) => void>;
  isRetired: boolean;
  /** Destroys the producer's connections immediately. */
  fence(): void;
}

/** A slower acknowledgement triggers a probe of the brokers. Milliseconds. */
const SLOW_MS = 500;
/** A producer that takes longer to disconnect is cut off. Milliseconds. */
const CLOSE_MS_MAX = 1000;
/** The protocol's value for "no timestamp". */
const NO_TIME = '-1';
const RETRY_MS = { first: 100, longest: 250 };

export class KafkaPublisher {
  readonly queued = { records: 0, bytes: 0 };
  readonly #lanes = new Map<string, Lane>();
  readonly #idle = new Signal();
  readonly counts: PartitionCounts;
  /** The codec number of kafkajs. */
  readonly #compression: number;
  readonly clock: BrokerClock;
  /** Topics that rejected our timestamps; their records are sent without one. */
  readonly #timeless = new Set<string>();
  #spread = 0;
  /** The current producer of each topic. Bounded by the number of topics that the program writes to. */
  readonly #generations = new Map<string, Generation>();

  constructor(
    private readonly link: KafkaLink,
    private readonly metrics: BusMetrics,
  ) {
    this.counts = new PartitionCounts(link);
    this.clock = new BrokerClock(link.settings.logger);
    const { compression = 'none' } = link.settings.kafka;
    if (compression !== 'none') codecOf(compression);
    this.#compression = COMPRESSIONS.indexOf(compression);
  }

  async publish(
    topic: string,
    records: readonly OutgoingRecord[],
    recordBytesMax = this.link.settings.recordBytesMax,
  ): Promise<void> {
    const startMs = performance.now();
    try {
      if (records.length === 0) return;
      const bytes = checkedBytes(topic, records, recordBytesMax);
      await this.#inLine(records.length, bytes, () => this.#place(topic, records));
      this.metrics.published(topic, records.length, (performance.now() - startMs) / 1000);
      this.link.refusals.clear('write', [topic]);
    } catch (error) {
      const known = busErrorOf(error, `publishing to '${topic}'`);
      if (isForbidden(error)) this.link.refusals.note('write', [topic], known.message);
      this.metrics.publishFailed(topic, known.code);
      await nextTurn();
      throw known;
    }
  }

  /** Rejects all queued records that are not yet in flight. */
  rejectWaiting(): void {
    for (const lane of this.#lanes.values())
      for (const entry of lane.queue.splice(0)) settle(entry, this.link.downError());
  }

  /** Flushes the queue, then closes the producers. */
  async close(): Promise<void> {
    const dueMs = performance.now() + this.link.settings.requestTimeoutMs;
    while (this.queued.records > 0 && performance.now() < dueMs) await this.#idle.wait(dueMs - performance.now());
    this.rejectWaiting();
    await Promise.all([...this.#generations.values()].map((generation) => this.#end(generation)));
  }

  /** Never rejects. */
  async #end(generation: Generation): Promise<void> {
    generation.isRetired = true;
    const closed = generation.producer.then((producer) => producer.disconnect());
    await withinMsOrThrow(closed, CLOSE_MS_MAX, () => new Error('the producer did not close in time')).catch(
      () => undefined,
    );
    generation.fence();
  }

  #checkRoom(count: number, bytes: number): void {
    const { queueRecordsMax, queueBytesMax } = this.link.settings;
    const { records: waiting, bytes: waitingBytes } = this.queued;
    // A single call may be larger than the queue, as long as nothing else waits.
    if (waiting === 0 || (waiting + count <= queueRecordsMax && waitingBytes + bytes <= queueBytesMax)) return;
    throw new BusError(
      'BUS_BACKPRESSURE',
      true,
      `${waiting} records (${waitingBytes} bytes) wait for Kafka, at most ${queueRecordsMax} (${queueBytesMax}) may: send slower, or drop`,
    );
  }

  /** Counts the records as queued for the whole of `work`. */
  async #inLine(count: number, bytes: number, work: () => Promise<void>): Promise<void> {
    this.#checkRoom(count, bytes);
    this.queued.records += count;
    this.queued.bytes += bytes;
    try {
      await work();
    } finally {
      this.queued.records -= count;
      this.queued.bytes -= bytes;
      if (this.queued.records === 0) this.#idle.ring();
    }
  }

  async #place(topic: string, records: readonly OutgoingRecord[]): Promise<void> {
    const dueMs = performance.now() + this.link.settings.requestTimeoutMs;
    await this.link.untilDecided(this.link.settings.requestTimeoutMs);
    const count = await this.counts.of(topic);
    const parts = partsOf(records, (record) => placeOf(record, { topic, partitionCount: count }, () => this.#spread++));
    await new Promise<void>((resolve, reject) => {
      const call = new PublishCall(parts.length, (failure) => (failure === null ? resolve() : reject(failure)));
      for (const part of parts) this.#enqueue(topic, { ...part, call, dueMs, wasSent: false, isSettled: false });
    });
  }

  #enqueue(topic: string, entry: Entry): void {
    const key = `${topic}/${entry.partition}`;
    const lane = this.#lanes.get(key) ?? { key, topic, queue: [], isBusy: false };
    this.#lanes.set(key, lane);
    lane.queue.push(entry);
    if (!lane.isBusy) void this.#pump(lane);
  }

  /** Never rejects. */
  async #pump(lane: Lane): Promise<void> {
    const { topic, queue } = lane;
    lane.isBusy = true;
    await new Promise((resolve) => setTimeout(resolve, this.link.settings.lingerMs));
    while (queue.length > 0) {
      const batch = takeBatch(queue).filter((entry) => this.#admit(topic, entry));
      if (batch.length === 0) continue;
      let failure = await this.#send(topic, batch);
      if (isTimeRefused(failure) && !this.#timeless.has(topic)) {
        this.#sendWithoutTime(topic, failure);
        failure = await this.#send(topic, batch);
      }
      if (failure === null || failure.retriable || batch.length === 1)
        for (const entry of batch) settle(entry, failure);
      // One record may have failed the whole batch, so retry each entry separately.
      else for (const entry of batch) if (this.#admit(topic, entry)) settle(entry, await this.#send(topic, [entry]));
    }
    lane.isBusy = false;
    this.#lanes.delete(lane.key);
  }

  /** Fails an entry that is too late, or that would overtake a failed one. True if it may be sent. */
  #admit(topic: string, entry: Entry): boolean {
    const obstacle = entry.call.obstacleFor(entry);
    if (obstacle !== undefined) settle(entry, obstacle);
    else if (entry.dueMs <= performance.now()) settle(entry, this.#lateError(topic, 'no turn to be sent'));
    return !entry.isSettled;
  }

  #lateError(topic: string, missing: string): BusError {
    const { requestTimeoutMs } = this.link.settings;
    return new BusError('BUS_TIMEOUT', true, `publishing to '${topic}': ${missing} within ${requestTimeoutMs} ms`);
  }

  /** Resolves with the error, or null. The request times out at the deadline of its newest entry. */
  async #send(topic: string, batch: readonly Entry[]): Promise<BusError | null> {
    const leftMs = (entry: Entry | undefined): number => (entry?.dueMs ?? 0) - performance.now();
    const late = (): BusError => this.#lateError(topic, 'no acknowledgement');
    let generation: Generation | null = null;
    let isLate = false;
    const onSlow = (): void => {
      this.link.suspect();
      for (const entry of batch.slice(0, -1)) if (leftMs(entry) <= 0) settle(entry, late());
    };
    const slow = setInterval(onSlow, SLOW_MS);
    const cut = deferred<never>();
    try {
      await this.link.untilDecided(leftMs(batch.at(-1)));
      generation = this.#current(topic);
      generation.inFlight.add(cut.reject);
      const sent = Promise.race([this.#request(generation, batch), cut.promise]);
      await withinMsOrThrow(sent, leftMs(batch.at(-1)), () => {
        isLate = true;
        return late();
      });
      return null;
    } catch (error) {
      this.link.suspect();
      this.counts.forget(topic);
      if (generation !== null) this.#retire(generation, isLate);
      return busErrorOf(error, `publishing to '${topic}'`);
    } finally {
      clearInterval(slow);
      generation?.inFlight.delete(cut.reject);
      if (generation?.isRetired === true && generation.inFlight.size === 0) generation.fence();
    }
  }

  async #request({ topic, producer }: Generation, batch: readonly Entry[]): Promise<void> {
    const opened = await producer;
    for (const entry of batch) entry.wasSent = true;
    const sentUnixMs = Date.now();
    const [stored] = await opened.send({
      topic,
      acks: -1,
      timeout: this.link.settings.requestTimeoutMs,
      compression: this.#compression,
      messages: this.#messagesOf(topic, batch),
    });
    const brokerUnixMs = Number(stored?.logAppendTime ?? -1);
    if (brokerUnixMs >= 0) this.clock.sample(sentUnixMs, Date.now(), brokerUnixMs);
  }

  #messagesOf(topic: string, batch: readonly Entry[]): Message[] {
    const messages = batch.flatMap((entry) => entry.messages);
    return this.#timeless.has(topic) ? messages.map((message) => ({ ...message, timestamp: NO_TIME })) : messages;
  }

  #sendWithoutTime(topic: string, failure: BusError): void {
    this.#timeless.add(topic);
    this.link.settings.logger.warn(
      { topic, error: failure.message },
      'Kafka refuses the time of this machine, whose clock is probably ahead: records go without a time',
    );
  }

  /** Lets in-flight requests of other partitions finish, unless this request timed out. */
  #retire(generation: Generation, isLate: boolean): void {
    generation.isRetired = true;
    if (isLate) generation.fence();
    if (this.#generations.get(generation.topic) === generation) this.#generations.delete(generation.topic);
  }

  #current(topic: string): Generation {
    const current = this.#generations.get(topic);
    if (current !== undefined) return current;
    const client = this.link.client({
      initialRetryTime: RETRY_MS.first,
      maxRetryTime: RETRY_MS.longest,
      retries: retriesWithin(this.link.settings.requestTimeoutMs),
    });
    const inFlight: Generation['inFlight'] = new Set();
    const fence = (): void => {
      client.then((it) => it.retire()).catch(() => undefined);
      for (const end of inFlight) end(this.#lateError(topic, 'no acknowledgement for another partition'));
    };
    const producer = client.then((it) => this.#open(it));
    // Senders get the failure; this prevents an unhandled rejection when there are none.
    producer.catch(() => undefined);
    const next: Generation = { topic, producer, inFlight, isRetired: false, fence };
    this.#generations.set(topic, next);
    return next;
  }

  async #open(client: FencedClient): Promise<Producer> {
    const { Partitioners } = await this.link.library();
    // Every message names its partition; the partitioner only hands that on.
    const producer = client.kafka.producer({
      idempotent: true,
      maxInFlightRequests: 1,
      allowAutoTopicCreation: false,
      createPartitioner: Partitioners.DefaultPartitioner,
    });
    await producer.connect();
    return producer;
  }
}

const isTimeRefused = (failure: BusError | null): failure is BusError =>
  failure !== null && rootFault(failure).type === 'INVALID_TIMESTAMP';

/** Only the first outcome counts: a caller that timed out is already answered while the request continues. */
function settle(entry: Entry, failure: BusError | null): void {
  if (entry.isSettled) return;
  entry.isSettled = true;
  entry.call.settle(entry, failure, entry.wasSent);
}

/** As many retries as fit into most of the time a caller may wait. */
function retriesWithin(timeoutMs: number): number {
  let retries = 0;
  for (
    let sum = 0, pause = RETRY_MS.first;
    sum + pause <= timeoutMs * 0.9;
    pause = Math.min(RETRY_MS.longest, pause * 2)
  ) {
    sum += pause;
    retries++;
  }
  return Math.max(1, retries);
}
