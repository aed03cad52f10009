/** The tokens that this gateway accepts. */
import { Access, SERVICE_CONFIG, SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import { Module } from '@nestjs/common';
import type { GatewayConfig } from '../config.js';
import { reportForwarded } from './forwarded.js';
import { gatewayAccess, reportOwnToken } from './gateway-access.js';

@Module({
  providers: [
    {
      provide: Access,
      inject: [SERVICE_CONFIG, SERVICE_HOST],
      useFactory: (config: GatewayConfig, host: ServiceHost) => {
        const access = gatewayAccess(config, host.logger);
        reportOwnToken(config.access, access, host);
        reportForwarded(config, host);
        return access;
      },
    },
  ],
  exports: [Access],
})
export class AccessModule {}
