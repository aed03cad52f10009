/** The topics of a coordinator, and how it reads heartbeats. */
import type { Agent } from '@muster/agent';
import {
  deadLetterTopic,
  EVENTS_TOPIC,
  HEARTBEATS_READING,
  HEARTBEATS_TOPIC,
  MEMBERSHIP_TOPIC,
  type MessageBus,
} from '@muster/contracts';
import { MessageBusStrategy } from '@muster/messaging';
import type { ServiceHost } from '@muster/service-host';

/** What a coordinator reads and writes. */
export const TOPICS = [HEARTBEATS_TOPIC, deadLetterTopic(HEARTBEATS_TOPIC.name), MEMBERSHIP_TOPIC, EVENTS_TOPIC];

/**
 * Kafka holds heartbeats back for up to `ms`, because a fetch costs many times as much as the heartbeat in it. No
 * deadline moves, since silence counts from when a heartbeat was sent. With intervals below `fromIntervalMs` nothing is
 * held back, because the wait would make heartbeats late.
 */
const GATHERING = { ms: 80, fromIntervalMs: 250 };

/**
 * Each coordinator has its own consumer group, so it reads every partition. It always starts at the latest offset: old
 * beats would make dead nodes look alive.
 */
export const heartbeatStrategy = (
  bus: MessageBus,
  agent: Agent,
  { partitionCount, intervalMs }: Readonly<Record<'partitionCount' | 'intervalMs', number>>,
  { nodeId, logger }: ServiceHost,
): MessageBusStrategy =>
  new MessageBusStrategy(bus, {
    group: `coordinator-${nodeId}`,
    from: 'latest',
    positions: () => Promise.resolve(new Map()),
    ...HEARTBEATS_READING,
    ...(intervalMs >= GATHERING.fromIntervalMs && { gatherMs: GATHERING.ms }),
    ensureTopics: TOPICS.map((it) => (it === HEARTBEATS_TOPIC ? { ...it, partitionCount } : it)),
    // The handler only waits for dead letters to be published, and that has a timeout.
    subscribe: agent.watchBus(bus, { patienceMs: 60_000 }),
    logger,
  });
