/**
 * Carries the heartbeats of the coordinator's own agent. Each is accepted locally at once, and also published to every
 * partition of the topic. One that comes back proves that its partition delivers heartbeats.
 *
 * A failure of the bus is reported to the agent only if there are other coordinators, which it then reaches by direct
 * lanes.
 */
import { systemTimers, type Timers, withinMsOrThrow } from '@muster/base';
import { type Logger, type MessageBus, type OutgoingRecord } from '@muster/contracts';
import type { BeatIntake } from './beat-intake.js';
import type { HeartbeatPartitions } from '../detection/heartbeat-partitions.js';

export interface OwnBeatsOptions {
  readonly bus: MessageBus;
  readonly intake: Pick<BeatIntake, 'fromSelf'>;
  readonly partitions: Pick<HeartbeatPartitions, 'count' | 'refresh'>;
  readonly logger: Logger;
  /** Whether the group has other coordinators. */
  readonly hasOthers: () => boolean;
  /** How long the bus may take, so that beats never wait for each other. Milliseconds. */
  readonly limitMs: number;
  readonly timers?: Timers;
}

export function ownBeats(options: OwnBeatsOptions): MessageBus {
  const { bus, intake, partitions, logger, hasOthers, limitMs, timers = systemTimers } = options;
  const late = (): Error => new Error(`the bus took none of our beats within ${limitMs} ms`);
  const send = async (topic: string, records: readonly OutgoingRecord[]): Promise<void> => {
    try {
      await bus.publish(topic, records);
    } catch (error) {
      logger.debug({ error: String(error) }, 'our own heartbeat could not be published');
      throw error;
    }
  };
  return {
    kind: bus.kind,
    ensureTopics: (topics) => bus.ensureTopics(topics),
    subscribe: (options) => bus.subscribe(options),
    status: () => bus.status(),
    // The application closes the bus itself.
    close: () => Promise.resolve(),
    async publish(topic: string, records: readonly OutgoingRecord[]): Promise<void> {
      for (const { value } of records) if (value !== null) intake.fromSelf(value);
      partitions.refresh();
      // One call per partition, so that a hanging one does not delay the others.
      const sent = anyOf(
        Array.from({ length: partitions.count }, (_, partition) =>
          send(
            topic,
            records.map((record) => ({ ...record, partition })),
          ),
        ),
      );
      if (hasOthers()) return withinMsOrThrow(sent, limitMs, late, timers);
      sent.catch(() => undefined);
    },
  };
}

/** Resolves if any send succeeds; otherwise rejects with the first one's error. */
function anyOf(sent: readonly Promise<void>[]): Promise<void> {
  return Promise.any(sent).catch((error: unknown) => {
    throw error instanceof AggregateError ? error.errors[0] : error;
  });
}
