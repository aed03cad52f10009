/**
 * Judges one consumer from inside its process. The shell reports what happens and calls `poll` every `POLL_INSIDE_MS`.
 *
 * Only observed time counts: a process that was suspended, or a clock that jumps, makes no consumer stuck.
 */
import type { Backlog, ConsumerCrash, ConsumerVerdict, TopicPartition } from '@muster/contracts';
import { groupInCheck } from '../group-name.js';
import { BATCH_MS_MAX, StallTolerance, RECOVERY_MS } from '../stall-tolerance.js';
import { LagMeter } from './lag-meter.js';
import { type Failure, PartitionWork } from './partition-work.js';

export const POLL_INSIDE_MS = 500;
const HANDLER_MS_MIN = 6000;
/** More than two idle fetches of kafkajs, which take 5 s each. */
const FETCH_MS_MIN = 11_000;
/** Brokers are asked this long before the earliest verdict on a handler. */
const ASK_AHEAD_MS = 4000;
const FAILURES_MIN = 3;
/** A record that is not tried any more was skipped. */
const FAILURE_KEPT_MS = 120_000;
/** A process that was not polled for this long was suspended, and has a backlog for that reason. */
const SUSPENDED_MS = 10_000;
/** Records over which the speed of the handler is averaged. */
const RATE_RECORDS = 10_000;

export type StuckCause = 'hanging' | 'failing' | 'not-fetching' | 'crashed';
export type ConsumerState =
  | { readonly state: 'idle' | 'flowing' | 'working' | 'paused' | 'waiting' | 'joining' }
  | { readonly state: 'stuck'; readonly cause: StuckCause; readonly verdict: ConsumerVerdict };

/** Kafka's answer behind the error of a client. */
export type KafkaRefusal = Pick<Extract<ConsumerCrash, { kind: 'refused' }>, 'code' | 'topic'>;

/** How a dead fetch loop shows: fetches stop being `reported`, it is `inferred` from records that wait, or not at all. */
export type FetchWatch = 'reported' | 'inferred' | 'unwatched';
export type BrokerAnswer = 'answering' | 'rebalancing' | 'away';

export class ConsumerJudge {
  group = '';
  private readonly topics = new Map<string, Map<number, PartitionWork>>();
  private held: PartitionWork[] = [];
  /** Partitions that were taken away while a record of theirs kept failing. */
  private readonly lost = new Set<PartitionWork>();
  private readonly handledByTopic = new Map<string, number>();
  private readonly handler: StallTolerance;
  private readonly fetching: StallTolerance;
  private readonly lag = new LagMeter();
  private current: ConsumerState = { state: 'joining' };
  private isJoining = true;
  private crash: ConsumerCrash | null = null;
  private hasFetched = false;
  /** Observed time without a fetch and without a handler at work. */
  private silentMs = 0;
  private idleMs = Infinity;
  private graceMs = 0;
  private polledAtMs: number | null = null;
  private busyMs = 0;
  private records = 0;

  constructor(
    private readonly fetches: FetchWatch,
    toleranceMs = 0,
  ) {
    this.handler = new StallTolerance(Math.max(HANDLER_MS_MIN, toleranceMs));
    this.fetching = new StallTolerance(Math.max(FETCH_MS_MIN, toleranceMs));
  }

  /** A partition that is being processed counts as held, even if its assignment was not reported. */
  partition(topic: string, partition: number): PartitionWork {
    const known = this.topics.get(topic)?.get(partition);
    if (known !== undefined && (this.lost.size === 0 || !this.lost.delete(known))) return known;
    const work = known ?? new PartitionWork(topic, partition);
    this.topics.set(topic, (this.topics.get(topic) ?? new Map<number, PartitionWork>()).set(partition, work));
    this.held.push(work);
    this.isJoining = false;
    return work;
  }

  findHeld(topic: string, partition: number): PartitionWork | undefined {
    const work = this.topics.get(topic)?.get(partition);
    return work === undefined || this.lost.has(work) ? undefined : work;
  }

  assigned(partitions: readonly TopicPartition[]): void {
    const kept = new Set(partitions.map(({ topic, partition }) => this.partition(topic, partition)));
    for (const work of this.held) {
      // A handler that hangs goes on hanging after the group has taken its partition away.
      if (work.inHand > 0) kept.add(work);
      // Another member may have read on meanwhile.
      else if (work.failure === null) work.endOffset = -1;
      if (!kept.has(work)) this.lose(work);
    }
    this.held = [...kept];
    this.isJoining = false;
    this.crash = null;
    this.silentMs = 0;
  }

  paused(partitions: readonly TopicPartition[]): void {
    for (const work of this.held) work.isPaused = false;
    for (const { topic, partition } of partitions) {
      const work = this.topics.get(topic)?.get(partition);
      if (work !== undefined) work.isPaused = true;
    }
  }

  /** No handler runs, and nothing is fetched until the next assignment. */
  joining(): void {
    this.isJoining = true;
    for (const work of this.held) {
      work.released();
      // Reading resumes from the last commit, which must not count as a repetition.
      work.repetition = null;
    }
  }

  /** It has joined as a new member, because the group no longer knew it. A handler causes that by taking `afterMs`. */
  evicted(afterMs: number): void {
    for (const { slow } of this.held) if (slow?.state === 'handled' && slow.tookMs >= afterMs) slow.state = 'evicted';
  }

  fetched(): void {
    this.hasFetched = true;
  }

  /** The consumer has stopped, and does not restart by itself. */
  crashed(error: string, missingCodec?: string, refusal?: KafkaRefusal): void {
    const { group } = this;
    const fatal = this.held.find(({ failure }) => failure?.error === error);
    if (missingCodec !== undefined) this.crash = { kind: 'no-codec', group, codec: missingCodec };
    else if (fatal !== undefined) {
      const { topic, partition, offset } = fatal;
      this.crash = { kind: 'crashed', group, error, record: { topic, partition, offset } };
    } else this.crash = refusal ? { kind: 'refused', group, ...refusal } : { kind: 'crashed', group, error };
  }

  get hasCrashed(): boolean {
    return this.crash !== null;
  }

  /** Whether a restart of the process would help. It does not for a record that always fails, or absent brokers. */
  get needsRestart(): boolean {
    const { current } = this;
    if (current.state !== 'stuck' || current.cause === 'failing') return false;
    return current.cause === 'crashed' ? current.verdict.kind !== 'no-codec' : this.graceMs === 0;
  }

  /** True while the consumer makes no progress. Whether the brokers answer then decides who is at fault. */
  get needsBrokerCheck(): boolean {
    if (this.isJoining) return false;
    if (this.current.state === 'stuck') return this.current.cause === 'hanging';
    if (this.silentMs >= FETCH_MS_MIN / 2) return true;
    return this.held.some(({ stillMs }) => stillMs >= this.handler.limitMs - ASK_AHEAD_MS);
  }

  brokers(answer: BrokerAnswer): void {
    if (answer === 'away') this.graceMs = RECOVERY_MS;
    if (answer === 'rebalancing') this.silentMs = 0;
  }

  poll(nowMs: number): ConsumerState {
    const gapMs = Math.max(0, nowMs - (this.polledAtMs ?? nowMs));
    const passedMs = Math.min(2 * POLL_INSIDE_MS, gapMs);
    this.polledAtMs = nowMs;
    this.graceMs = Math.max(0, this.graceMs - passedMs);
    this.idleMs += passedMs;
    this.timeLag(passedMs, gapMs >= SUSPENDED_MS);
    this.timeFetches(passedMs, nowMs);
    for (const work of this.held) this.timeWork(work, passedMs, nowMs);
    for (const work of this.lost) this.timeLost(work, passedMs);
    const found = this.whyStuck();
    const isExcused = this.graceMs > 0 && this.current.state !== 'stuck' && this.crash === null;
    this.current = found === null ? { state: this.state() } : isExcused ? { state: 'waiting' } : found;
    return this.current;
  }

  /** Undefined while the consumer is up to date. */
  readBacklog(): Backlog | undefined {
    const backlog = this.lag.read();
    return backlog && { group: groupInCheck(this.group), ...backlog };
  }

  /** Counts the records of a topic that the consumer has handled up to the last poll. */
  countHandled(topic: string): number {
    return this.handledByTopic.get(topic) ?? 0;
  }

  private timeLag(passedMs: number, wasSuspended: boolean): void {
    const isHeldUp = this.current.state === 'stuck' || this.current.state === 'waiting';
    if (wasSuspended || isHeldUp || this.isJoining || this.graceMs > 0) this.lag.interrupt();
    this.lag.poll(this.held, passedMs);
  }

  private lose(work: PartitionWork): void {
    work.repetition = null;
    if (work.failure === null) return void this.topics.get(work.topic)?.delete(work.partition);
    work.failure.isCurrent = work.isPaused = false;
    this.lost.add(work);
  }

  private timeLost(work: PartitionWork, passedMs: number): void {
    work.failure = aged(work.failure, passedMs, false);
    if (work.failure !== null) return;
    this.lost.delete(work);
    this.lose(work);
  }

  private timeFetches(passedMs: number, nowMs: number): void {
    const isActive = this.hasFetched || this.held.some((it) => it.inHand > 0 || it.handled > 0 || it.failure !== null);
    this.hasFetched = false;
    if (isActive && this.graceMs === 0) this.fetching.learn(this.silentMs, nowMs);
    // Fetches are reported also while all is paused, so brokers that go away meanwhile are noticed.
    const isDue = this.fetches === 'reported' ? this.held.length > 0 : this.unfinished() !== undefined;
    this.silentMs = isActive || this.isJoining || !isDue ? 0 : this.silentMs + passedMs;
  }

  /** A partition for which a fetch is due. One offset alone may be a transaction marker. */
  private unfinished(): PartitionWork | undefined {
    if (this.fetches === 'unwatched') return undefined;
    return this.held.find((work) => !work.isPaused && (this.fetches === 'reported' || work.waiting > 1));
  }

  private timeWork(work: PartitionWork, passedMs: number, nowMs: number): void {
    if (work.handled > 0) {
      if (this.graceMs === 0) this.learn(work, nowMs);
      this.handledByTopic.set(work.topic, this.countHandled(work.topic) + work.handled);
      work.handled = work.stillMs = this.idleMs = 0;
    }
    if (work.inHand > 0) work.stillMs += passedMs;
    work.failure = work.isPostponed ? null : aged(work.failure, passedMs, work.isPaused);
    work.repetition = aged(work.repetition, passedMs, work.isPaused);
    const { slow } = work;
    if (slow === null) return;
    slow.forMs += passedMs;
    slow.idleMs = work.inHand > 0 || this.isJoining ? 0 : slow.idleMs + passedMs;
    if (slow.idleMs > FETCH_MS_MIN) work.slow = null;
  }

  private learn({ stillMs, handled }: PartitionWork, nowMs: number): void {
    this.handler.learn(stillMs, nowMs);
    const kept = this.records > RATE_RECORDS ? 0.5 : 1;
    this.busyMs = this.busyMs * kept + stillMs;
    this.records = this.records * kept + handled;
  }

  private allowanceMs({ inHand }: PartitionWork): number {
    // Time is sampled, so one poll interval is added for what the samples missed.
    const recordMs = (this.busyMs + POLL_INSIDE_MS) / (this.records + 5);
    return Math.max(this.handler.limitMs, Math.min(BATCH_MS_MAX, 3 * recordMs * (inHand - 1)));
  }

  private whyStuck(): ConsumerState | null {
    if (this.crash !== null) return stuck('crashed', this.crash);
    for (const work of this.held)
      if (work.slow?.state === 'repeated')
        return stuck('failing', {
          kind: 'outlasting',
          ...this.standstill(work, work.slow.forMs),
          offset: work.slow.offset,
        });
    const hanging = this.held.find((work) => work.stillMs > this.allowanceMs(work));
    if (hanging !== undefined)
      return stuck('hanging', {
        kind: 'hanging',
        ...this.standstill(hanging, hanging.stillMs),
        offset: hanging.offset,
      });
    for (const work of this.held)
      for (const [kind, attempts] of [
        ['failing', work.failure],
        ['repeating', work.repetition],
      ] as const) {
        if (attempts === null || !this.persists(attempts)) continue;
        const { offset, count, error, forMs } = attempts;
        return stuck('failing', { kind, ...this.standstill(work, forMs), offset, count, error });
      }
    const unfinished = this.silentMs > this.fetching.limitMs ? this.unfinished() : undefined;
    if (unfinished === undefined) return null;
    const standstill = this.standstill(unfinished, this.silentMs);
    return this.fetches === 'reported'
      ? stuck('not-fetching', { kind: 'not-fetching', ...standstill })
      : stuck('not-fetching', { kind: 'not-advancing', ...standstill, offset: unfinished.offset });
  }

  private persists({ isCurrent, count, forMs }: Failure): boolean {
    return isCurrent && count >= FAILURES_MIN && forMs > this.handler.limitMs;
  }

  private standstill({ topic, partition, waiting }: PartitionWork, stillMs: number) {
    return { group: this.group, topic, partition, stillMs: Math.round(stillMs), waiting };
  }

  private state(): Exclude<ConsumerState['state'], 'stuck'> {
    if (this.isJoining) return 'joining';
    if (this.held.some(({ isPostponed }) => isPostponed)) return 'waiting';
    if (this.held.some(({ isPaused }) => isPaused)) return 'paused';
    if (this.held.some(({ inHand }) => inHand > 0)) return 'working';
    return this.idleMs < HANDLER_MS_MIN ? 'flowing' : 'idle';
  }
}

const stuck = (cause: StuckCause, verdict: ConsumerVerdict): ConsumerState => ({ state: 'stuck', cause, verdict });

/** Null once the record is not tried any more. A pause between two attempts may be of any length. */
function aged(failure: Failure | null, passedMs: number, isPaused: boolean): Failure | null {
  if (failure === null) return null;
  failure.forMs += passedMs;
  if (!isPaused) failure.quietMs += passedMs;
  return failure.quietMs > FAILURE_KEPT_MS ? null : failure;
}
