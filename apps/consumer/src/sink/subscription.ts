/** How the consumer reads the bus: from the positions that its database has stored. */
import type { Agent } from '@muster/agent';
import { ALL_TOPICS, deadLetterTopic, EVENTS_TOPIC, LOGS_TOPIC, type MessageBus } from '@muster/contracts';
import { MessageBusStrategy } from '@muster/messaging';
import type { ServiceHost } from '@muster/service-host';
import { busGroupOf, type ConsumerConfig } from '../config.js';
import type { Database } from '../database/database.js';
import type { DatabaseGate } from '../group/database-gate.js';
import type { Holdings } from './holdings.js';
import type { PositionStore } from './position-store.js';

/** What the consumer reads or writes. */
export const TOPICS: readonly string[] = [LOGS_TOPIC, EVENTS_TOPIC].flatMap(({ name }) => [
  name,
  deadLetterTopic(name).name,
]);

export interface SubscriptionParts {
  readonly config: ConsumerConfig;
  readonly host: ServiceHost;
  readonly bus: MessageBus;
  readonly agent: Agent;
  readonly database: Database;
  readonly positions: PositionStore;
  readonly holdings: Holdings | null;
  readonly gate: DatabaseGate;
}

export function strategyOf({
  config,
  host,
  bus,
  agent,
  database,
  positions,
  holdings,
  gate,
}: SubscriptionParts): MessageBusStrategy {
  const subscribe = agent.watchBus(bus, { patienceMs: stuckTimeoutMsOf(config) });
  const isMisnamed = (): boolean => holdings !== null && holdings.conflict !== null;
  const strategy: MessageBusStrategy = new MessageBusStrategy(bus, {
    group: busGroupOf(config),
    from: 'earliest',
    positions: async (assigned) => {
      // Holdings are read twice: first to check the database's name, then to see all parts gained before the new epoch.
      await holdings?.read().catch((error: unknown) => {
        // Leaves the group, or the consumers that rightly have this name would never get these partitions.
        if (isMisnamed()) strategy.restart();
        throw error;
      });
      const start = await positions.assign(assigned);
      await holdings?.read();
      return start;
    },
    partitionsConcurrent: database.state().kind === 'pglite' ? 1 : config.consumer.partitionsConcurrent,
    ensureTopics: ALL_TOPICS.filter(({ name }) => TOPICS.includes(name)),
    subscribe: async (options) => {
      // Rejects while the conflict lasts, and the strategy tries again.
      if (isMisnamed()) await holdings?.read();
      return gate.subscribe(subscribe, options);
    },
    logger: host.logger,
  });
  database.poll = (manager) => positions.poll(manager);
  // Batches that wait for the database are tried again at once.
  database.onOpened = () => strategy.subscription()?.resume();
  return strategy;
}

/** A batch counts as stuck only if it outlasts the statement timeouts, which end any wait for the database. */
const stuckTimeoutMsOf = ({ database }: ConsumerConfig): number => Math.max(60_000, 3 * database.statementTimeoutMs);
