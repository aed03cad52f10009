/** Stores what comes from the bus, or from a backup. */
import { Agent, countOwnWork } from '@muster/agent';
import type { MessageBus } from '@muster/contracts';
import { MESSAGE_BUS, MessageBusStrategy } from '@muster/messaging';
import { SERVICE_CONFIG, SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import { type FactoryProvider, Module } from '@nestjs/common';
import { ModuleRef } from '@nestjs/core';
import { type ConsumerConfig, databaseUrlOf } from '../config.js';
import { Database } from '../database/database.js';
import { DatabaseModule } from '../database/database.module.js';
import { LogUpkeep } from '../retention/log-upkeep.js';
import { RetentionModule } from '../retention/retention.module.js';
import { databaseTargetOf, workOf } from './batch-report.js';
import { BatchWriter } from './batch-writer.js';
import { DatabaseGate } from '../group/database-gate.js';
import { EVENT_TABLE } from './event-table.js';
import { Holdings } from './holdings.js';
import { Importer } from './importer.js';
import { logTable } from './log-table.js';
import { PositionStore } from './position-store.js';
import { EVENT_WRITER, LOG_WRITER, RecordsConsumer } from './records.consumer.js';
import { SinkMetrics } from './sink-metrics.js';
import type { SinkTable } from './sink-table.js';
import { StoredOffsets } from './stored-offsets.js';
import { strategyOf } from './subscription.js';

/** The table of log records, restricted to the parts of this database. */
const LOGS = Symbol('LOGS');
const EVENTS = Symbol('EVENTS');

const writer = (provide: symbol, tableToken: symbol): FactoryProvider => ({
  provide,
  inject: [Database, PositionStore, tableToken, SinkMetrics, Agent, SERVICE_CONFIG],
  useFactory: (
    database: Database,
    positions: PositionStore,
    table: SinkTable,
    metrics: SinkMetrics,
    agent: Agent,
    config: ConsumerConfig,
  ) => {
    const target = databaseTargetOf(databaseUrlOf(config));
    return new BatchWriter({
      database,
      positions,
      table,
      metrics,
      operation: (ok, times) => {
        agent.operation(ok);
        countOwnWork(agent, workOf(ok, times, target, database.outage));
      },
      statementMsMax: database.statementTimeoutMs,
    });
  },
});

@Module({
  imports: [DatabaseModule, RetentionModule],
  controllers: [RecordsConsumer],
  providers: [
    StoredOffsets,
    writer(LOG_WRITER, LOGS),
    writer(EVENT_WRITER, EVENTS),
    { provide: EVENTS, useValue: EVENT_TABLE },
    {
      provide: LOGS,
      inject: [LogUpkeep, Holdings],
      useFactory: (upkeep: LogUpkeep, holdings: Holdings | null) =>
        holdings?.filtered(logTable(upkeep)) ?? logTable(upkeep),
    },
    {
      provide: SinkMetrics,
      inject: [SERVICE_HOST],
      useFactory: ({ metrics, logger }: ServiceHost) => new SinkMetrics(metrics, logger),
    },
    {
      provide: PositionStore,
      inject: [SERVICE_CONFIG, Database, SinkMetrics, ModuleRef],
      useFactory: ({ consumer, kafka }: ConsumerConfig, database: Database, metrics: SinkMetrics, module: ModuleRef) =>
        new PositionStore(database, consumer.group, {
          prefix: kafka.prefix,
          onWentBack: () => {
            metrics.wentBack();
            // Looked up late, because the strategy depends on this store.
            module.get(MessageBusStrategy).restart();
          },
        }),
    },
    {
      provide: Holdings,
      inject: [SERVICE_CONFIG, Database, PositionStore],
      useFactory: ({ database: { name, names = [] } }: ConsumerConfig, database: Database, positions: PositionStore) =>
        name === undefined ? null : new Holdings(database, positions, name, names.toSorted()),
    },
    {
      provide: MessageBusStrategy,
      inject: [SERVICE_CONFIG, SERVICE_HOST, MESSAGE_BUS, Agent, Database, PositionStore, Holdings, DatabaseGate],
      useFactory: (
        config: ConsumerConfig,
        host: ServiceHost,
        bus: MessageBus,
        agent: Agent,
        database: Database,
        positions: PositionStore,
        holdings: Holdings | null,
        gate: DatabaseGate,
      ) => strategyOf({ config, host, bus, agent, database, positions, holdings, gate }),
    },
    {
      provide: Importer,
      inject: [SERVICE_HOST, Database, LOGS],
      useFactory: ({ logger }: ServiceHost, database: Database, table: SinkTable) =>
        new Importer({ database, logTable: table, statementMsMax: database.statementTimeoutMs, logger }),
    },
  ],
  exports: [MessageBusStrategy, SinkMetrics, StoredOffsets, Holdings, Importer],
})
export class SinkModule {}
