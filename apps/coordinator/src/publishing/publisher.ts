/**
 * Publishes the agreed changes of the membership on the bus. What to publish, and in which order, is decided by
 * `Publishing` of `membership`; this file encodes it, sends it and waits.
 */
import {
  encodeClusterEvent,
  encodeMember,
  EVENTS_TOPIC,
  type Logger,
  type MemberRecord,
  MEMBERSHIP_TOPIC,
  type MessageBus,
  type OutgoingRecord,
} from '@muster/contracts';
import { type Change, Publishing, type PublishingTask } from '@muster/membership';
import type { Clock } from '../time/clock.js';
import type { Cluster } from '../agreement/cluster.js';
import type { CoordinatorMetrics } from '../metrics/metrics.js';
import { clusterEvent } from '@muster/registry';

/** Member records in one publish. Count. */
const RECORDS_MAX = 100;
/** When stopping, how often to look whether everything is published. Milliseconds. */
const LOOK_MS = 20;

/** All changes use one partition, however many the topics have, because they have one order. */
const PARTITION = 0;

/** Without it, readers of CloudEvents look for the parts of an event in headers. */
const EVENT_HEADERS = { 'content-type': 'application/cloudevents+json' } as const;

export interface PublisherOptions {
  readonly cluster: Cluster;
  readonly bus: Pick<MessageBus, 'publish'>;
  readonly clock: Clock;
  readonly metrics: Pick<CoordinatorMetrics, 'changesPublished' | 'publishFailed'>;
  readonly logger: Logger;
}

export class Publisher {
  private readonly publishing: Publishing;
  private isStopped = false;
  private pause: { cancel(): void } | null = null;
  private stopListening: () => void = () => undefined;

  constructor(private readonly options: PublisherOptions) {
    const { cluster } = options;
    this.publishing = new Publishing(() => ({ membership: cluster.membership, mandate: cluster.mandate() }));
  }

  start(): void {
    const { cluster } = this.options;
    this.stopListening = cluster.listen(() => this.begin(this.publishing.wake()));
    cluster.onMandate(() => this.hurry());
    this.begin(this.publishing.wake());
  }

  /** Publishes what is left, if this coordinator leads, for as long as the time given. */
  async stop(limitMs: number): Promise<void> {
    const { clock, cluster } = this.options;
    const deadlineMs = clock.nowMs() + limitMs;
    this.hurry();
    while (cluster.mandate().isLeader && cluster.membership.outboxLength > 0 && clock.nowMs() < deadlineMs)
      await new Promise<void>((resolve) => clock.wakeAfter(LOOK_MS, resolve));
    this.isStopped = true;
    this.pause?.cancel();
    this.stopListening();
  }

  private hurry(): void {
    this.pause?.cancel();
    this.pause = null;
    this.begin(this.publishing.hurry());
  }

  private begin(task: PublishingTask | null): void {
    if (task === null || this.isStopped) return;
    if (task.kind === 'pause') {
      this.pause = this.options.clock.wakeAfter(task.pauseMs, () => this.begin(this.publishing.done()));
      return;
    }
    this.perform(task).then(
      () => this.begin(this.publishing.done()),
      (error: unknown) => this.failed(error),
    );
  }

  private failed(error: unknown): void {
    const { cluster, metrics, logger } = this.options;
    const pause = this.isStopped ? null : this.publishing.failed();
    if (pause === null) return;
    metrics.publishFailed();
    if (pause.isFirst)
      logger.warn(
        { error: String(error), waiting: cluster.membership.outboxLength },
        'changes of membership cannot be published now; they wait, in order',
      );
    this.begin(pause);
  }

  private async perform(task: Exclude<PublishingTask, { kind: 'pause' }>): Promise<void> {
    const { cluster, metrics, logger } = this.options;
    switch (task.kind) {
      case 'changes':
        await this.publish(task.changes);
        return metrics.changesPublished(task.changes.length);
      case 'members':
        await this.publishMembers(task.members);
        return logger.warn(
          { dropped: task.dropped, members: task.members.length },
          'events were lost because the bus was unavailable for too long; the state of every member was published again',
        );
      case 'propose': {
        const proposed = await cluster.propose(task.command);
        if (proposed.kind === 'unavailable') throw new Error(proposed.reason);
      }
    }
  }

  private async publishMembers(members: readonly MemberRecord[]): Promise<void> {
    const records = members.map(recordOf);
    for (let from = 0; from < records.length; from += RECORDS_MAX)
      await this.options.bus.publish(MEMBERSHIP_TOPIC.name, records.slice(from, from + RECORDS_MAX));
  }

  /** Events first: whoever reads a record finds its event already there. */
  private async publish(changes: readonly Change[]): Promise<void> {
    const { bus, cluster } = this.options;
    const events = changes.map((change) => clusterEvent(cluster, change)).filter((event) => event !== null);
    if (events.length > 0)
      await bus.publish(
        EVENTS_TOPIC.name,
        events.map((event) => ({
          key: event.subject,
          value: encodeClusterEvent(event),
          partition: PARTITION,
          headers: EVENT_HEADERS,
        })),
      );
    const records = changes.map(changedRecord).filter((record) => record !== null);
    if (records.length > 0) await bus.publish(MEMBERSHIP_TOPIC.name, records);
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
