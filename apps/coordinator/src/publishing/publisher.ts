/**
 * Publishes the agreed changes of the membership on the bus. What to publish, and in which order, is decided by
 * `Publishing` of `membership`; this file encodes and sends it.
 */
import type { Timer, Timers } from '@muster/base';
import { clusterEvent } from '@muster/cluster-api';
import {
  encodeClusterEvent,
  encodeMember,
  EVENTS_TOPIC,
  type Logger,
  type MemberRecord,
  MEMBERSHIP_TOPIC,
  type MessageBus,
  type OutgoingRecord,
  type PartitionOffsets,
} from '@muster/contracts';
import { type Change, type PublishedCommand, Publishing, type SendingTask } from '@muster/membership';
import { PublishingLoop } from '@muster/replicated-log';
import type { Cluster } from '../agreement/cluster.js';
import type { PublishingMetrics } from './publishing-metrics.js';

/**
 * One call to the bus ends at these limits, so that it fits one request to Kafka. Of a call that is split, a later
 * request could succeed after an earlier one failed, which would change the order.
 */
const CALL = { recordsMax: 500, bytesMax: 512 * 1024 };
/** When stopping, how often to check whether everything is published. Milliseconds. */
const POLL_MS = 20;
/** How often the leader checks that the topic of members is complete. Milliseconds. */
const CHECK_EVERY_MS = 10_000;

/** All changes use one partition, however many the topics have, because they have one order. */
const PARTITION = 0;

/** Without it, readers of CloudEvents look for the parts of an event in headers. */
const EVENT_HEADERS = { 'content-type': 'application/cloudevents+json' } as const;

export interface PublisherOptions {
  readonly cluster: Cluster;
  readonly bus: Pick<MessageBus, 'publish' | 'partitionOffsets'>;
  readonly timers: Timers;
  readonly metrics: Pick<PublishingMetrics, 'changesPublished' | 'publishFailed'>;
  readonly logger: Logger;
}

export class Publisher {
  private readonly plan: Publishing;
  private readonly loop: PublishingLoop<SendingTask, PublishedCommand>;
  private checks: Timer | null = null;
  private isStopping = false;
  private stopListening: () => void = () => undefined;

  constructor(private readonly options: PublisherOptions) {
    const { cluster } = options;
    this.plan = new Publishing(() => ({ membership: cluster.membership, leaderState: cluster.leaderState() }));
    this.loop = new PublishingLoop<SendingTask, PublishedCommand>({
      plan: this.plan,
      timers: options.timers,
      send: (task) => this.send(task),
      propose: (command) => cluster.propose(command),
      onFailure: (error, isFirst) => this.failed(error, isFirst),
    });
  }

  start(): void {
    const { cluster } = this.options;
    this.stopListening = cluster.listen(() => this.loop.wake());
    cluster.onLeaderState(() => {
      this.scheduleChecks();
      this.loop.hurry();
    });
    this.scheduleChecks();
    this.loop.wake();
  }

  /** Publishes what is left, if this coordinator leads, for as long as the time given. */
  async stop(limitMs: number): Promise<void> {
    const { timers, cluster } = this.options;
    const deadlineMs = timers.nowMs() + limitMs;
    this.isStopping = true;
    this.checks?.cancel();
    this.loop.hurry();
    while (cluster.leaderState().isLeader && cluster.membership.outboxLength > 0 && timers.nowMs() < deadlineMs)
      await new Promise<void>((resolve) => timers.wakeAfter(POLL_MS, resolve));
    this.loop.stop();
    this.stopListening();
  }

  /** The timer runs only while this coordinator leads. */
  private scheduleChecks(): void {
    const { cluster, timers } = this.options;
    if (this.isStopping || !cluster.leaderState().isLeader) {
      this.checks?.cancel();
      this.checks = null;
      return;
    }
    this.checks ??= timers.every(CHECK_EVERY_MS, () => {
      this.plan.requestCheck();
      this.loop.wake();
    });
  }

  private failed(error: unknown, isFirst: boolean): void {
    const { cluster, metrics, logger } = this.options;
    metrics.publishFailed();
    if (isFirst)
      logger.warn(
        { error: String(error), waiting: cluster.membership.outboxLength },
        'changes of membership cannot be published now; they wait, in order',
      );
  }

  private async send(task: SendingTask): Promise<void> {
    const { metrics, logger } = this.options;
    switch (task.kind) {
      case 'changes':
        await this.publish(task.changes);
        return metrics.changesPublished(task.changes.length);
      case 'members':
        await this.inOrder(MEMBERSHIP_TOPIC.name, task.members, recordOf);
        return logger.warn(
          { dropped: task.dropped, members: task.members.length },
          'events were lost because the bus was unavailable for too long, or too slow; the state of every member was published again',
        );
      case 'republish':
        await this.inOrder(MEMBERSHIP_TOPIC.name, task.members, recordOf);
        return logger[task.reason === 'new-leader' ? 'debug' : 'warn'](
          { topic: MEMBERSHIP_TOPIC.name, members: task.members.length, reason: task.reason },
          'the topic may have lacked records; the state of every member was published again',
        );
      case 'check':
        return this.plan.checked(await this.readOffsets());
    }
  }

  /** Null if the bus cannot tell them. That is no failure of publishing, so it delays no change by a pause. */
  private async readOffsets(): Promise<PartitionOffsets | null> {
    const { bus, logger } = this.options;
    try {
      return (await bus.partitionOffsets?.({ topic: MEMBERSHIP_TOPIC.name, partition: PARTITION })) ?? null;
    } catch (error) {
      logger.debug({ error: String(error) }, 'the offsets of the topic of members cannot be read now');
      return null;
    }
  }

  /** Events first: whoever reads a record finds its event already there. */
  private async publish(changes: readonly Change[]): Promise<void> {
    const { cluster } = this.options;
    await this.inOrder(EVENTS_TOPIC.name, changes, (change) => {
      const event = clusterEvent(cluster, change);
      if (event === null) return null;
      const headers = { ...EVENT_HEADERS, ...cluster.traceHeaders(change) };
      return { key: event.subject, value: encodeClusterEvent(event), partition: PARTITION, headers };
    });
    await this.inOrder(MEMBERSHIP_TOPIC.name, changes, changedRecord);
  }

  private async inOrder<T>(
    topic: string,
    items: readonly T[],
    encode: (item: T) => OutgoingRecord | null,
  ): Promise<void> {
    const { bus, cluster } = this.options;
    const records: OutgoingRecord[] = [];
    let bytes = 0;
    for (const item of items) {
      const record = encode(item);
      if (record === null) continue;
      records.push(record);
      bytes += record.value?.byteLength ?? 0;
      if (records.length < CALL.recordsMax && bytes < CALL.bytesMax) continue;
      await bus.publish(topic, records.splice(0));
      bytes = 0;
      if (!cluster.leaderState().isLeader) throw new Error('the next leader publishes the rest');
    }
    if (records.length > 0) await bus.publish(topic, records);
  }
}

/** Null for a brake, which is about many members and in the record of none. */
function changedRecord(change: Change): OutgoingRecord | null {
  switch (change.kind) {
    case 'transition':
    case 'updated':
      return recordOf(change.member);
    case 'removed':
      return { key: change.nodeId, value: null, partition: PARTITION };
    case 'brake':
      return null;
  }
}

function recordOf(member: MemberRecord): OutgoingRecord {
  return { key: member.nodeId, value: encodeMember(member), partition: PARTITION };
}
