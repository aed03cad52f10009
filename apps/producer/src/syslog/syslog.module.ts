/** Records by syslog. The server is loaded only if it has a port. */
import { SERVICE_CONFIG, SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import { Module } from '@nestjs/common';
import { type ProducerConfig } from '../config.js';
import { LogPublisher } from '../publish/log-publisher.js';
import { PublishModule } from '../publish/publish.module.js';

@Module({
  imports: [PublishModule],
  providers: [
    {
      provide: 'SYSLOG',
      inject: [SERVICE_CONFIG, SERVICE_HOST, LogPublisher],
      useFactory: async (config: ProducerConfig, host: ServiceHost, publisher: LogPublisher) => {
        if (config.syslog.port === 0) return null;
        const { SyslogServer } = await import('./syslog-server.js');
        return new SyslogServer(config, host, publisher);
      },
    },
  ],
})
export class SyslogModule {}
