/** Simulates Kafka's consumer groups, and the agents that report what their consumers hold. */
import type { Assignment, Results } from '@muster/contracts';
import { CRASH, groupIn, SILENCE, World } from './world.js';

export interface ConsumerOptions {
  readonly service: string;
  readonly group: string;
  readonly kafka: string;
  readonly topics: readonly string[];
  /** An `older` agent reports only a check for its consumer, and the `oldest` not even that. */
  readonly agent: 'current' | 'older' | 'oldest' | 'none';
  readonly sessionSeconds: number;
  /** A static member takes the place of an earlier one with this id, without a rebalance. */
  readonly instanceId?: string | undefined;
}

export interface Consumer extends ConsumerOptions {
  readonly nodeId: string;
  /** A consumer that has `ended` stays in its group until its session is over. */
  state: 'running' | 'ended';
  leavesAtSecond: number;
  held: Map<string, number[]>;
  /** Its heartbeats are lost until then. */
  silentUntilSecond: number;
  readonly handled: Map<string, number>;
  sent: { readonly text: string; readonly atSecond: number };
}

const USUAL: ConsumerOptions = {
  service: 'billing',
  group: 'billing',
  kafka: 'main',
  topics: ['order-placed'],
  agent: 'current',
  sessionSeconds: 30,
};
const REPORT_SECONDS = 5;
const DOWN_AFTER_SECONDS = 10;

const identify = ({ kafka, group }: ConsumerOptions): string => `${kafka} ${group}`;

export class GroupedWorld extends World {
  readonly partitionCounts: Record<string, number> = { 'order-placed': 4, 'order-paid': 2 };
  /** The records that each partition gets in a second. */
  perSecond = 2;
  rebalanceSeconds = 3;
  /** This share of all heartbeats is lost. */
  lostShare = 0;
  /** If true, a stranger comes first when partitions are given out. Otherwise the order is random. */
  prefersStrangers = false;
  private consumers: Consumer[] = [];
  private readonly rebalancedAtSecond = new Map<string, number>();
  private second = 0;
  private strangerCount = 0;

  constructor(private seed = 1) {
    super();
  }

  /** The random numbers come from Park and Miller's generator. */
  readonly random = (): number => (this.seed = (this.seed * 48_271) % 2_147_483_647) / 2_147_483_647;

  /** Lists the running consumers that have an agent. */
  get ours(): Consumer[] {
    return this.consumers.filter(({ state, agent }) => state === 'running' && agent !== 'none');
  }

  /** The messages that concern consumer groups, each with its severity. */
  get sentOfGroups(): string[] {
    return this.messages
      .flatMap(({ notifications }) => notifications)
      .filter(({ problem }) => problem.key.startsWith('group/'))
      .map(({ change, problem }) => `${change} ${problem.severity}`);
  }

  start(more: Partial<ConsumerOptions> = {}): Consumer {
    const options = { ...USUAL, ...more };
    const [nodeId = ''] =
      options.agent === 'none' ? [`stranger-${++this.strangerCount}`] : this.add(options.service, 1, { httpUrl: null });
    const earlier = this.consumers.find(
      (other) => other.state === 'ended' && other.instanceId !== undefined && other.instanceId === options.instanceId,
    );
    const consumer: Consumer = {
      ...options,
      nodeId,
      state: 'running',
      leavesAtSecond: Infinity,
      held: earlier?.held ?? new Map<string, number[]>(),
      silentUntilSecond: 0,
      handled: new Map(),
      sent: { text: '', atSecond: -Infinity },
    };
    this.consumers = [...this.consumers.filter((other) => other !== earlier), consumer];
    if (earlier === undefined) this.rebalance(consumer);
    return consumer;
  }

  /** A consumer that `leaves` tells its group so. One that `exits` ends its process cleanly without doing that. */
  stop(consumer: Consumer, how: 'leaves' | 'exits' | 'crashes' = 'leaves'): void {
    const tellsGroup = how === 'leaves' && consumer.instanceId === undefined;
    consumer.state = 'ended';
    consumer.leavesAtSecond = this.second + (tellsGroup ? 0 : consumer.sessionSeconds);
    if (consumer.agent === 'none') return;
    this.stopHeartbeats(consumer.nodeId);
    this.set(
      consumer.nodeId,
      how === 'crashes' ? 'DOWN' : 'LEFT',
      how === 'crashes' ? CRASH : { kind: 'text', text: '' },
    );
  }

  loseHeartbeats(consumer: Consumer, seconds: number): void {
    consumer.silentUntilSecond = this.second + seconds;
  }

  rebalance(consumer: Consumer): void {
    this.rebalancedAtSecond.set(identify(consumer), this.second + this.rebalanceSeconds);
  }

  /** Muster starts again with its stored problems, and with nothing else. */
  restartMuster(): void {
    this.reports.forget(this.reports.nodeIds());
    this.elect();
  }

  override run(seconds: number): void {
    for (let passed = 0; passed < seconds; passed++) {
      this.second += 1;
      for (const gone of this.consumers.filter(({ leavesAtSecond }) => leavesAtSecond < this.second))
        this.rebalance(gone);
      this.consumers = this.consumers.filter(({ leavesAtSecond }) => leavesAtSecond >= this.second);
      for (const [id, consumers] of Map.groupBy(this.consumers, identify)) this.advanceGroup(id, consumers);
      for (const consumer of this.ours) this.sendHeartbeat(consumer);
      const checking = this.ours.filter(
        ({ agent, nodeId }) => agent !== 'oldest' && this.members.get(nodeId)?.status !== 'DOWN',
      );
      const groups = Array.from(
        Map.groupBy(checking, ({ group }) => group),
        ([group, consumers]) =>
          groupIn('flowing', { kafka: null, group, members: consumers.map(({ nodeId }) => nodeId) }),
      );
      this.facts = { ...this.facts, groups };
      super.run(1);
    }
  }

  /**
   * A rebalance does not wait for a consumer that has ended, and gives it partitions too. Like kafkajs, it also gives
   * partitions to consumers that do not subscribe to their topic.
   */
  private advanceGroup(id: string, consumers: readonly Consumer[]): void {
    if (this.second < (this.rebalancedAtSecond.get(id) ?? Infinity)) return;
    this.rebalancedAtSecond.delete(id);
    const rank = ({ agent }: Consumer): number => (this.prefersStrangers && agent === 'none' ? -1 : this.random());
    const order = consumers.map((consumer) => ({ consumer, rank: rank(consumer) })).sort((a, b) => a.rank - b.rank);
    for (const consumer of consumers) consumer.held = new Map(consumer.topics.map((topic) => [topic, []]));
    let turn = 0;
    for (const topic of new Set(consumers.flatMap(({ topics }) => topics)))
      for (let partition = 0; partition < this.partitionCounts[topic]!; partition++)
        order[turn++ % order.length]!.consumer.held.get(topic)?.push(partition);
  }

  private sendHeartbeat(consumer: Consumer): void {
    const { nodeId, agent, silentUntilSecond } = consumer;
    const assignments = agent === 'current' ? this.takeAssignments(consumer) : undefined;
    const results: Results = { count: 0, failed: 0, ...(assignments && { assignments }) };
    if (this.second <= silentUntilSecond || this.random() < this.lostShare) this.stopHeartbeats(nodeId);
    else this.report(nodeId, { sentMonoMs: 1000 * this.second, results });
    const isDown = this.members.get(nodeId)?.status === 'DOWN';
    const isLongSilent = silentUntilSecond - this.second >= DOWN_AFTER_SECONDS;
    if (isLongSilent && !isDown) this.set(nodeId, 'DOWN', SILENCE);
    if (isDown && this.second > silentUntilSecond) this.set(nodeId, 'HEALTHY');
  }

  private takeAssignments(consumer: Consumer): Assignment[] | undefined {
    const { group, kafka, held, handled, sessionSeconds, sent } = consumer;
    const isJoining = this.rebalancedAtSecond.has(identify(consumer));
    for (const [topic, { length }] of held) handled.set(topic, (handled.get(topic) ?? 0) + length * this.perSecond);
    const topics = consumer.topics.map((topic) => ({
      topic,
      held: held.get(topic) ?? [],
      partitionCount: this.partitionCounts[topic]!,
      handled: Math.floor(handled.get(topic) ?? 0),
    }));
    const text = JSON.stringify([isJoining, ...held]);
    if (text === sent.text && this.second - sent.atSecond < REPORT_SECONDS) return undefined;
    consumer.sent = { text, atSecond: this.second };
    return [{ group, kafka, sessionMs: 1000 * sessionSeconds, isJoining, topics }];
  }
}
