/** Makes the parts of the host injectable in every module. */
import { HealthRegistry, METRICS } from '@muster/telemetry';
import { type DynamicModule, Module } from '@nestjs/common';
import { SERVICE_HOST, type ServiceHost } from './service-host.js';

/** Nest token of the frozen configuration of the service. */
export const SERVICE_CONFIG = Symbol('SERVICE_CONFIG');

/** Nest token of the environment from which that configuration was read. */
export const SERVICE_ENV = Symbol('SERVICE_ENV');

@Module({})
export class HostModule {
  static forRoot(host: ServiceHost, config: unknown, env: object): DynamicModule {
    return {
      module: HostModule,
      global: true,
      providers: [
        { provide: SERVICE_HOST, useValue: host },
        { provide: SERVICE_CONFIG, useValue: config },
        { provide: SERVICE_ENV, useValue: env },
        { provide: METRICS, useValue: host.metrics },
        { provide: HealthRegistry, useValue: host.health },
      ],
      exports: [SERVICE_HOST, SERVICE_CONFIG, SERVICE_ENV, METRICS, HealthRegistry],
    };
  }
}
