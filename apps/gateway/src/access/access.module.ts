/** The tokens that this gateway accepts. */
import { Access, accessOf, SERVICE_CONFIG, SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import { Module } from '@nestjs/common';
import type { GatewayConfig } from '../config.js';
import { reportOwnToken } from './own-token.js';

@Module({
  providers: [
    {
      provide: Access,
      inject: [SERVICE_CONFIG, SERVICE_HOST],
      useFactory: (config: GatewayConfig, host: ServiceHost) => {
        const access = accessOf(config, host.logger);
        reportOwnToken(config.access, access, host);
        return access;
      },
    },
  ],
  exports: [Access],
})
export class AccessModule {}
