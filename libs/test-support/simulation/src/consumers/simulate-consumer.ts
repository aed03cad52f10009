/** One consumer group in virtual time, with rebalances, broker restarts and clock jumps, judged from both sides. */
import { KafkaJudge, type KafkaReading, POLL_INSIDE_MS, POLL_OUTSIDE_MS } from '@muster/consumption';
import { SeededRandom } from '../seeded-random.js';
import { type Habit, type HabitName, HABITS } from './habits.js';
import { type ConsumerFault, SimulatedConsumer } from './simulated-consumer.js';
import { SimulatedPartition } from './simulated-partition.js';

export interface ConsumerRun {
  readonly seed: number;
  readonly habit: HabitName;
  readonly durationMs: number;
  /** A run with a fault has no other disturbance. */
  readonly fault?: { readonly kind: ConsumerFault; readonly atMs: number };
}

/** The first verdict "stuck" of each side. */
export interface ConsumerAlarms {
  inside: { readonly atMs: number; readonly cause: string } | null;
  outside: { readonly atMs: number; readonly cause: string } | null;
}

const HOUR_MS = 3_600_000;

export const simulateConsumer = (run: ConsumerRun): ConsumerAlarms => new ConsumerWorld(run).run();

class ConsumerWorld {
  private readonly random: SeededRandom;
  private readonly habit: Habit;
  private readonly logs = [0, 1, 2].map((partition) => new SimulatedPartition(partition));
  private readonly consumer: SimulatedConsumer;
  private readonly outside = new KafkaJudge();
  private readonly alarms: ConsumerAlarms = { inside: null, outside: null };
  private nowMs = 0;
  private jumpedMs = 0;
  private awayUntilMs = 0;
  private backsOffUntilMs = 0;
  private failedFetches = 0;
  private rebalancesUntilMs: number | null = null;
  private says = 'joining';

  constructor(private readonly options: ConsumerRun) {
    const random = (this.random = new SeededRandom(options.seed));
    this.habit = HABITS[options.habit](random);
    this.consumer = new SimulatedConsumer(this.logs, this.habit, random);
    const { backlogWrites = 0, recordsMax, gapMax = 0 } = this.habit;
    for (const log of this.logs)
      for (let count = 0; count < backlogWrites; count++)
        log.write(1 + random.nextInt(recordsMax), random.nextInt(gapMax));
  }

  run(): ConsumerAlarms {
    const { durationMs, fault } = this.options;
    for (; this.nowMs < durationMs; this.nowMs += POLL_INSIDE_MS) {
      if (fault === undefined) this.disturb();
      else if (this.nowMs >= fault.atMs) this.consumer.fault = fault.kind;
      if (!this.isAway) this.produce();
      this.consume();
      this.pollInside();
      if (this.nowMs % POLL_OUTSIDE_MS === 0) this.pollOutside();
    }
    return this.alarms;
  }

  private get isAway(): boolean {
    return this.nowMs < this.awayUntilMs;
  }

  private happens(everyMs = Infinity): boolean {
    return this.random.chance(POLL_INSIDE_MS / everyMs);
  }

  private disturb(): void {
    const { random, nowMs, consumer } = this;
    if (this.happens(3 * HOUR_MS)) this.awayUntilMs = nowMs + random.between(2000, 180_000);
    if (consumer.isBetweenFetches && this.happens(HOUR_MS)) {
      this.rebalancesUntilMs = nowMs + random.between(500, 60_000);
      for (const log of this.logs) log.commit();
      consumer.judge.joining();
    }
    if (this.happens(6 * HOUR_MS)) this.jumpedMs += random.between(-HOUR_MS, HOUR_MS);
    if (this.habit.pauses === true && this.happens(HOUR_MS / 4)) {
      consumer.isPaused = !consumer.isPaused;
      consumer.judge.paused(consumer.isPaused ? this.logs : []);
    }
  }

  private produce(): void {
    const { random } = this;
    const { writeEveryMs, recordsMax, markersMax, burstEveryMs } = this.habit;
    for (const log of this.logs) {
      if (this.happens(burstEveryMs)) log.write(random.nextInt(10_000), 0);
      if (!this.happens(writeEveryMs)) continue;
      const records = 1 + random.nextInt(recordsMax);
      if (markersMax === undefined) log.write(records, 0);
      else if (random.chance(0.5)) log.write(0, records + 1);
      else log.write(records, 1 + random.nextInt(markersMax));
    }
  }

  private consume(): void {
    const { consumer, nowMs } = this;
    const { commitEveryMs } = this.habit;
    if (this.rebalancesUntilMs !== null) {
      if (nowMs < this.rebalancesUntilMs) return;
      this.rebalancesUntilMs = null;
      consumer.judge.assigned(this.logs);
    }
    const isConnected = this.connect();
    if (isConnected) consumer.fetch(nowMs);
    consumer.work(POLL_INSIDE_MS);
    if (isConnected && commitEveryMs !== undefined && nowMs % commitEveryMs === 0)
      for (const log of this.logs) log.commit();
  }

  /** As in kafkajs, the pause after a failed fetch doubles, and the failure shows only when the next attempt begins. */
  private connect(): boolean {
    if (this.nowMs < this.backsOffUntilMs) return false;
    if (this.failedFetches > 0) this.consumer.judge.brokers('away');
    if (!this.isAway) this.failedFetches = 0;
    else if (this.consumer.isBetweenFetches)
      this.backsOffUntilMs = this.nowMs + Math.min(30_000, 300 * 2 ** this.failedFetches++);
    return !this.isAway;
  }

  private pollInside(): void {
    const { judge } = this.consumer;
    if (this.nowMs % 2000 === 0 && judge.needsBrokerCheck) judge.brokers(this.isAway ? 'away' : 'answering');
    const verdict = judge.poll(this.nowMs + this.jumpedMs);
    this.says = verdict.state;
    if (verdict.state === 'stuck') this.alarms.inside ??= { atMs: this.nowMs, cause: verdict.cause };
  }

  private pollOutside(): void {
    // Brokers cannot know of a pause. In every other case the outside gets no help from the agent.
    const member = { nodeId: 'billing-1', says: this.habit.pauses === true ? this.says : null };
    for (const doubt of this.outside.take(this.reading(), this.nowMs + this.jumpedMs, () => member))
      doubt.resolve(this.logs[doubt.partition]!.firstRecord(doubt.position));
    const summary = this.outside.groups.get('billing')?.summary();
    if (summary?.state === 'stuck') this.alarms.outside ??= { atMs: this.nowMs, cause: summary.detail };
  }

  private reading(): KafkaReading {
    if (this.isAway) return { groups: [], isComplete: false, problem: 'away' };
    const phase = this.rebalancesUntilMs === null ? 'settled' : 'rebalancing';
    const owner = phase === 'settled' ? { memberId: 'm', clientId: 'billing-1', host: 'h' } : null;
    const partitions = this.logs.map(({ topic, partition, committed, end }) => ({
      topic,
      partition,
      committed,
      log: { start: 0, end },
      owner,
    }));
    return { groups: [{ group: 'billing', phase, partitions }], isComplete: true, problem: '' };
  }
}
