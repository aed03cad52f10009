/** How well the consumer is: its checks for readiness and for the cluster, and `GET /stats`. */
import { Agent } from '@muster/agent';
import type { MessageBus } from '@muster/contracts';
import { MESSAGE_BUS, MessageBusStrategy } from '@muster/messaging';
import { SERVICE_CONFIG } from '@muster/service-host';
import { HealthRegistry, METRICS } from '@muster/telemetry';
import { Module, type OnModuleInit } from '@nestjs/common';
import type { Registry } from 'prom-client';
import type { ConsumerConfig } from '../config.js';
import { Database } from '../database/database.js';
import { DatabaseModule } from '../database/database.module.js';
import { DatabaseGate } from '../group/database-gate.js';
import { SinkMetrics } from '../sink/sink-metrics.js';
import { SinkModule } from '../sink/sink.module.js';
import { TOPICS } from '../sink/subscription.js';
import { type Check, ConsumerState } from './consumer-state.js';
import { StatsController } from './stats.controller.js';

@Module({
  imports: [DatabaseModule, SinkModule],
  controllers: [StatsController],
  providers: [
    {
      provide: ConsumerState,
      inject: [SERVICE_CONFIG, METRICS, MESSAGE_BUS, MessageBusStrategy, Database, SinkMetrics],
      useFactory: (
        { consumer: { lagRecordsMax } }: ConsumerConfig,
        registry: Registry,
        bus: MessageBus,
        strategy: MessageBusStrategy,
        database: Database,
        metrics: SinkMetrics,
      ) =>
        new ConsumerState({
          database,
          metrics,
          bus,
          topics: TOPICS,
          subscription: () => strategy.subscription(),
          lagRecordsMax,
          registry,
        }),
    },
  ],
})
export class StatsModule implements OnModuleInit {
  constructor(
    private readonly health: HealthRegistry,
    private readonly agent: Agent,
    private readonly state: ConsumerState,
    private readonly gate: DatabaseGate,
  ) {}

  onModuleInit(): void {
    const { health, agent, state, gate } = this;
    health.register('database', () => state.databaseCheck());
    health.register('bus', () => state.busCheck());
    agent.registerCheck('database', () => state.memberDatabaseCheck(), { verbatim: true });
    const groupCheck = (): Check => ({ ok: gate.conflict === null, detail: gate.conflict ?? '' });
    health.register('group-database', groupCheck);
    // Critical, so that gateways send no queries to a database that lacks the records.
    agent.registerCheck('group-database', groupCheck, { critical: true, verbatim: true });
    agent.registerCheck('lag', () => state.lagCheck(), { verbatim: true });
  }
}
