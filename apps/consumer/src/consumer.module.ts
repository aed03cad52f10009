/**
 * Composition root of the consumer: the only place where its parts meet the bus, the database, the agent and the
 * process.
 */
import { Agent, AgentModule, memberOptions } from '@muster/agent';
import { coordinatorSource, tokenSource } from '@muster/config';
import { ALL_TOPICS, EVENTS_TOPIC, LOGS_TOPIC, deadLetterTopic, type Logger, type MessageBus } from '@muster/contracts';
import { gossipProvider } from '@muster/gossip-node';
import { MessageBusStrategy, MessagingModule } from '@muster/messaging';
import type { ServiceHost } from '@muster/service-host';
import { type DynamicModule, Module } from '@nestjs/common';
import { busGroupOf, type ConsumerConfig, databaseUrlOf } from './config.js';
import { ConsumerLifecycle } from './consumer-lifecycle.js';
import { ConsumerState } from './consumer-state.js';
import { Database } from './database/database.js';
import { modeWithoutProof } from './database/server/server-url.js';
import { HistoryModule } from './history/history.module.js';
import { type LogServices, logServices } from './log-services.js';
import { limitNew } from './retention/keeping.js';
import { LogUpkeep } from './retention/log-upkeep.js';
import { BatchWriter } from './sink/batch-writer.js';
import { EVENT_TABLE } from './sink/event-table.js';
import { logTable } from './sink/log-table.js';
import { PositionStore } from './sink/position-store.js';
import { EVENT_WRITER, LOG_WRITER, RecordsConsumer } from './sink/records.consumer.js';
import { SinkMetrics } from './sink/sink-metrics.js';
import type { SinkTable } from './sink/sink-table.js';
import { StatsController } from './stats.controller.js';

export interface ConsumerAppParts {
  readonly config: ConsumerConfig;
  readonly host: ServiceHost;
  readonly bus: MessageBus;
}

/** The Nest module and its transport strategy. They share parts that are created once, outside Nest. */
export interface ConsumerApp {
  readonly module: DynamicModule;
  readonly strategy: MessageBusStrategy;
}

@Module({})
export class ConsumerModule {}

export function consumerApp({ config, host, bus }: ConsumerAppParts): ConsumerApp {
  const { metrics: registry, logger } = host;
  const database = databaseOf(config, logger);
  const onWentBack = (): void => {
    metrics.wentBack();
    strategy.restart();
  };
  const { prefix } = config.kafka;
  const positions = new PositionStore(database, config.consumer.group, { onWentBack, prefix });
  let subscribe = bus.subscribe.bind(bus);
  const strategy = new MessageBusStrategy(bus, {
    group: busGroupOf(config),
    from: 'earliest',
    positions: (assigned) => logs.assign(assigned),
    partitionsConcurrent: database.state().kind === 'pglite' ? 1 : config.consumer.partitionsConcurrent,
    ensureTopics: ALL_TOPICS.filter(({ name }) => TOPICS.includes(name)),
    subscribe: (options) => subscribe(options),
    logger,
  });
  database.look = (manager) => positions.look(manager);
  // Batches that wait for the database are tried again at once.
  database.onOpened = () => strategy.subscription()?.resume();
  const metrics = new SinkMetrics(registry, logger);
  const upkeep = new LogUpkeep({ database, limits: config.consumer, registry, logger });
  const table = logTable(upkeep);
  const logs: LogServices = logServices({ config, host, bus, strategy, database, positions, table });
  const state = new ConsumerState({
    database,
    metrics,
    bus,
    topics: TOPICS,
    subscription: () => strategy.subscription(),
    lagRecordsMax: config.consumer.lagRecordsMax,
    registry,
  });
  const writerOf = (table: SinkTable) => (agent: Agent) =>
    new BatchWriter({
      database,
      positions,
      table,
      metrics,
      operation: (ok) => agent.operation(ok),
      statementMsMax: config.database.statementTimeoutMs,
    });
  const module: DynamicModule = {
    module: ConsumerModule,
    imports: [...importsOf({ config, host, bus }), HistoryModule.forRoot(config, database, logger)],
    controllers: [RecordsConsumer, ...logs.controllers, StatsController],
    providers: [
      gossipProvider(config, host),
      { provide: ConsumerState, useValue: state },
      ...logs.providers,
      { provide: LOG_WRITER, useFactory: writerOf(logs.table), inject: [Agent] },
      { provide: EVENT_WRITER, useFactory: writerOf(EVENT_TABLE), inject: [Agent] },
      {
        provide: ConsumerLifecycle,
        useFactory: (agent: Agent) => {
          subscribe = agent.watchBus(bus, { patienceMs: patienceMsOf(config) });
          return new ConsumerLifecycle(host, agent, state, database, upkeep);
        },
        inject: [Agent],
      },
    ],
  };
  return { module, strategy };
}

/** A batch counts as stuck only if it outlasts the statement timeouts, which end any wait for the database. */
const patienceMsOf = ({ database }: ConsumerConfig): number => Math.max(60_000, 3 * database.statementTimeoutMs);

const importsOf = ({ config, host, bus }: ConsumerAppParts): NonNullable<DynamicModule['imports']> => [
  MessagingModule.forRoot({ bus }),
  AgentModule.forRoot(
    memberOptions({
      config,
      host,
      bus,
      coordinators: coordinatorSource(config.cluster.coordinators),
      token: tokenSource(config.access),
    }),
  ),
];

function databaseOf(config: ConsumerConfig, logger: Logger): Database {
  const { poolMax, statementTimeoutMs, schema = null } = config.database;
  const whenMade = limitNew(config.consumer.newLogsKeepHours);
  const url = databaseUrlOf(config);
  const mode = modeWithoutProof(url);
  if (mode !== null)
    logger.warn(
      { sslmode: mode },
      `with sslmode=${mode} the database server is not authenticated, and may choose an unencrypted connection: set sslmode=verify-full in database.url`,
    );
  return new Database({ url, poolMax, statementTimeoutMs, schema, whenMade }, logger);
}

const TOPICS: readonly string[] = [LOGS_TOPIC, EVENTS_TOPIC].flatMap(({ name }) => [name, deadLetterTopic(name).name]);
