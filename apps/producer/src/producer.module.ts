/** Composition root of the producer: the only place where its parts meet the bus, the agent and the process. */
import { Agent, AgentModule, memberOptions } from '@muster/agent';
import { coordinatorSource, tokenSource } from '@muster/config';
import type { MessageBus } from '@muster/contracts';
import { gossipProvider } from '@muster/gossip-node';
import { MessagingModule } from '@muster/messaging';
import type { ServiceHost } from '@muster/service-host';
import { type DynamicModule, Module, type Provider } from '@nestjs/common';
import type { ProducerConfig } from './config.js';
import { FollowService } from './follow/follow.service.js';
import { GeneratorService } from './generate/generator.service.js';
import { LogsController } from './intake/logs.controller.js';
import { OtlpController } from './otlp/otlp.controller.js';
import { ProducerLifecycle } from './producer-lifecycle.js';
import { LogPublisher } from './publish/log-publisher.js';
import { decoderOf } from './reader/encoding.js';
import { StatsController } from './stats.controller.js';

export interface ProducerParts {
  readonly config: ProducerConfig;
  readonly host: ServiceHost;
  readonly bus: MessageBus;
}

/** The server is loaded only if it has a port. */
const syslogProvider = (config: ProducerConfig, host: ServiceHost): Provider => ({
  provide: Symbol('SYSLOG'),
  useFactory: async (publisher: LogPublisher) => {
    if (config.syslog.port === 0) return null;
    const { SyslogServer } = await import('./syslog/syslog-server.js');
    return new SyslogServer(config, host, publisher);
  },
  inject: [LogPublisher],
});

@Module({})
export class ProducerModule {
  static forRoot({ config, host, bus }: ProducerParts): DynamicModule {
    const { producer, node } = config;
    const { nodeId, metrics, logger } = host;
    const coordinators = coordinatorSource(config.cluster.coordinators);
    return {
      module: ProducerModule,
      imports: [
        MessagingModule.forRoot({ bus }),
        AgentModule.forRoot(memberOptions({ config, host, bus, coordinators, token: tokenSource(config.access) })),
      ],
      controllers: [LogsController, OtlpController, StatsController],
      providers: [
        gossipProvider(config, host),
        syslogProvider(config, host),
        {
          provide: LogPublisher,
          useFactory: (agent: Agent) =>
            new LogPublisher({
              bus,
              inFlightMax: producer.inFlightMax,
              operation: (ok) => agent.operation(ok),
              tracer: host.tracer,
              metrics,
            }),
          inject: [Agent],
        },
        {
          provide: GeneratorService,
          useFactory: (publisher: LogPublisher) =>
            new GeneratorService({
              publisher,
              ratePerSecond: producer.ratePerSecond,
              producerId: nodeId,
              metrics,
              logger,
            }),
          inject: [LogPublisher],
        },
        {
          provide: FollowService,
          useFactory: (publisher: LogPublisher) =>
            new FollowService({
              file: producer.file,
              dataDir: node.dataDir,
              producerId: nodeId,
              service: producer.fileService,
              lineBytesMax: producer.fileLineBytesMax,
              decoder: decoderOf(producer.fileEncoding),
              records: producer.fileRecords,
              pollMs: producer.filePollMs,
              rotatedQuietMs: producer.fileRotatedQuietMs,
              publisher,
              metrics,
              logger,
            }),
          inject: [LogPublisher],
        },
        {
          provide: ProducerLifecycle,
          useFactory: (publisher: LogPublisher, generator: GeneratorService, follow: FollowService, agent: Agent) =>
            new ProducerLifecycle({ bus, host, publisher, generator, follow, agent }),
          inject: [LogPublisher, GeneratorService, FollowService, Agent],
        },
      ],
    };
  }
}
