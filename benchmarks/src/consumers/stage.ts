/** A private broker with kafkajs consumers, watched from inside by agents and from outside as a leader would. */
import { setTimeout as pause } from 'node:timers/promises';
import { Agent } from '@muster/agent';
import { KafkaJudge, POLL_OUTSIDE_MS, reportIn } from '@muster/consumption';
import { decodeBeat, type MessageBus, type OutgoingRecord } from '@muster/contracts';
import { GroupReader } from '@muster/messaging';
import { type OwnKafka, startOwnKafka } from '@muster/test-servers';
import kafkajs, { type Consumer, type ConsumerConfig, type ConsumerRunConfig, type Kafka } from 'kafkajs';
import { printLine } from '../progress.js';

export class Stage {
  readonly kafka: Kafka;
  readonly judge = new KafkaJudge();
  /** When each group was first called stuck, by a heartbeat and by the brokers' answers. */
  readonly named = { inside: new Map<string, number>(), outside: new Map<string, number>() };
  /** Groups for which the outside watch also uses the agents' reports. */
  readonly groupsWithAgent = new Set<string>();
  isOver = false;
  private readonly says = new Map<string, string>();
  private readonly agents: Agent[] = [];

  private constructor(readonly broker: OwnKafka) {
    this.kafka = new kafkajs.Kafka({ brokers: [broker.url], logLevel: kafkajs.logLevel.NOTHING });
  }

  static async open(topics: Readonly<Record<string, number>>): Promise<Stage> {
    const stage = new Stage(await startOwnKafka(process.env));
    const admin = stage.kafka.admin();
    await admin.connect();
    await admin.createTopics({
      waitForLeaders: false,
      topics: Object.entries(topics).map(([topic, numPartitions]) => ({ topic, numPartitions })),
    });
    await admin.fetchOffsets({ groupId: 'makes-the-topic-of-offsets' }).catch(() => undefined);
    await admin.disconnect();
    return stage;
  }

  async agent(): Promise<Agent> {
    const publish = (_: string, records: readonly OutgoingRecord[]) =>
      Promise.resolve(records.forEach((it) => this.hear(it)));
    const bus = { publish } as MessageBus;
    const nodeId = `bench-${this.agents.length}`;
    const agent = new Agent({
      service: 'bench',
      nodeId,
      bus,
      coordinators: [],
      worker: false,
      logger: false,
      watchConsumers: false,
    });
    this.agents.push(agent);
    await agent.start();
    return agent;
  }

  async consume(
    agent: Agent | null,
    topic: string,
    config: ConsumerConfig,
    run: ConsumerRunConfig,
    kafka = this.kafka,
  ): Promise<Consumer> {
    const consumer = kafka.consumer(config);
    agent?.watchConsumer(consumer);
    await consumer.connect();
    await consumer.subscribe({ topic, fromBeginning: true });
    await consumer.run(run);
    return consumer;
  }

  /** Repeats `work` until the stage closes. Ignores failures, which broker outages cause. */
  every(intervalMs: number, work: () => Promise<unknown>): void {
    void (async () => {
      while (!this.isOver) await Promise.all([work().catch(() => undefined), pause(intervalMs)]);
    })();
  }

  watchFromOutside(): void {
    const reader = new GroupReader([this.broker.url], { clientId: 'bench' });
    this.every(POLL_OUTSIDE_MS, async () => {
      const doubts = this.judge.take(await reader.read(), performance.now(), (group, { memberId }) =>
        this.groupsWithAgent.has(group) ? { nodeId: group, says: this.says.get(memberId) ?? null } : null,
      );
      await reader.resolve(doubts);
      for (const judge of this.judge.groups.values()) {
        const { group, state, detail } = judge.summary();
        if (state === 'stuck') this.name('outside', group, detail);
      }
    });
  }

  /** Consumers that hang cannot be stopped: the process has to end after this. */
  async close(): Promise<void> {
    this.isOver = true;
    for (const agent of this.agents) agent.stop();
    await this.broker.stop();
  }

  private hear({ value }: OutgoingRecord): void {
    const beat = decodeBeat(value ?? new Uint8Array());
    if (beat.kind !== 'ok') return;
    for (const { group, state, reason, memberId } of beat.value.vitals.checks.flatMap((it) => reportIn(it) ?? [])) {
      if (memberId !== null) this.says.set(memberId, state);
      if (state === 'stuck') this.name('inside', group, reason);
    }
  }

  private name(side: 'inside' | 'outside', group: string, reason: string): void {
    if (this.named[side].has(group)) return;
    this.named[side].set(group, performance.now());
    printLine(`${new Date().toISOString()} from ${side}: ${group}: ${reason}`);
  }
}

export const records = (count: number): { value: string }[] =>
  Array.from({ length: count }, () => ({ value: '{"order":1}' }));
