/** The features of a producer, and its place in the cluster. */
import { AgentModule, memberOptions } from '@muster/agent';
import { coordinatorSource, tokenSource } from '@muster/config';
import { gossipProvider } from '@muster/gossip-node';
import { memberBus, MessagingModule } from '@muster/messaging';
import type { ServiceHost } from '@muster/service-host';
import { type DynamicModule, Module } from '@nestjs/common';
import type { ProducerConfig } from './config.js';
import { FollowModule } from './follow/follow.module.js';
import { GenerateModule } from './generate/generate.module.js';
import { IntakeModule } from './intake/intake.module.js';
import { OtlpModule } from './otlp/otlp.module.js';
import { ProducerLifecycle } from './producer-lifecycle.js';
import { PublishModule } from './publish/publish.module.js';
import { StatsController } from './stats.controller.js';
import { SyslogModule } from './syslog/syslog.module.js';

@Module({
  imports: [PublishModule, IntakeModule, OtlpModule, SyslogModule, FollowModule, GenerateModule],
  controllers: [StatsController],
  providers: [ProducerLifecycle],
})
export class ProducerModule {
  static forRoot(config: ProducerConfig, host: ServiceHost): DynamicModule {
    const token = tokenSource(config.access);
    const bus = memberBus({ config, host, isProducer: true }, token);
    const coordinators = coordinatorSource(config.cluster.coordinators);
    return {
      module: ProducerModule,
      imports: [
        MessagingModule.forRoot({ bus }),
        AgentModule.forRoot(memberOptions({ config, host, bus, coordinators, token })),
      ],
      providers: [gossipProvider(config, host)],
    };
  }
}
