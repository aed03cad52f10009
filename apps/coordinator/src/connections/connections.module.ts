/** What a coordinator takes from the world around it: the bus, credentials, addresses and time. */
import { resolve } from 'node:path';
import { systemTimers, TIMERS, type Timers } from '@muster/base';
import { coordinatorAddresses, coordinatorTls } from '@muster/config';
import type { MessageBus } from '@muster/contracts';
import { coordinatorBus, type KafkaOwnership, MessagingModule, WITHOUT_KAFKA } from '@muster/messaging';
import { ClientTls } from '@muster/net';
import { Reach } from '@muster/prober';
import { Access, accessOf, AppError, SERVICE_CONFIG, SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import { type DynamicModule, Module, type Provider } from '@nestjs/common';
import type { CoordinatorConfig } from '../config.js';
import { GroupCredentials, requireNamed } from './group-credentials.js';

/** The parts that a test may replace. */
export interface OutsideParts {
  readonly bus: MessageBus;
  /** Called when this coordinator has permanently lost its place in the Raft group. Default: ends the process. */
  readonly onFailed: (reason: string) => void;
  /** The URLs of the coordinators, possibly including this one. Default: those in the settings. */
  readonly discover: () => Promise<readonly string[]>;
  /** For the coordinator, its agent, and Raft outside its thread. Default: the system's. */
  readonly timers: Timers;
}

export const GROUP_SURROUNDINGS = Symbol('GROUP_SURROUNDINGS');
export type GroupSurroundings = Pick<OutsideParts, 'onFailed' | 'discover'>;

/** The bus, and the claim on its topics. */
export const BUS_CONNECTION = Symbol('BUS_CONNECTION');
export interface BusConnection {
  readonly bus: MessageBus;
  readonly ownership: KafkaOwnership;
}

@Module({
  imports: [MessagingModule.forRootAsync({ inject: [BUS_CONNECTION], useFactory: ({ bus }: BusConnection) => bus })],
  providers: [
    {
      provide: Access,
      inject: [SERVICE_CONFIG, SERVICE_HOST],
      useFactory: (config: CoordinatorConfig, { logger }: ServiceHost) => accessOf(config, logger),
    },
    {
      provide: GroupCredentials,
      inject: [SERVICE_CONFIG, SERVICE_HOST],
      useFactory: (config: CoordinatorConfig, { nodeId, logger }: ServiceHost) => {
        const credentials = new GroupCredentials(config, logger);
        requireNamed(config, nodeId, credentials.current.tls);
        return credentials;
      },
    },
    {
      provide: ClientTls,
      inject: [SERVICE_CONFIG],
      useFactory: (config: CoordinatorConfig) => new ClientTls(coordinatorTls(config)),
    },
    { provide: Reach, inject: [SERVICE_HOST], useFactory: ({ httpUrl }: ServiceHost) => new Reach([httpUrl]) },
  ],
  exports: [Access, GroupCredentials, ClientTls, Reach],
})
export class ConnectionsModule {
  static forRoot({
    bus,
    discover,
    onFailed = endProcess,
    timers = systemTimers,
  }: Partial<OutsideParts>): DynamicModule {
    const providers: Provider[] = [
      { provide: TIMERS, useValue: timers },
      {
        provide: BUS_CONNECTION,
        inject: [SERVICE_CONFIG, SERVICE_HOST],
        useFactory: (config: CoordinatorConfig, host: ServiceHost): BusConnection =>
          bus === undefined ? connect(config, host) : { bus, ownership: WITHOUT_KAFKA },
      },
      {
        provide: GROUP_SURROUNDINGS,
        inject: [SERVICE_CONFIG],
        useFactory: ({ cluster }: CoordinatorConfig): GroupSurroundings => ({
          onFailed,
          discover: discover ?? (() => coordinatorAddresses(cluster.coordinators)),
        }),
      },
    ];
    return { module: ConnectionsModule, global: true, providers, exports: providers };
  }
}

/** Throws an uncaught error, which is logged and ends the process so that it can be restarted. */
function endProcess(reason: string): void {
  setImmediate(() => {
    throw new AppError(
      'RAFT_MEMBER_FAILED',
      `${reason}: this coordinator stops, and reloads its state at the next start`,
      { statusCode: 500 },
    );
  });
}

function connect(config: CoordinatorConfig, host: ServiceHost): BusConnection {
  return coordinatorBus({ config: { ...config, bus: { ...config.bus, url: absolute(config.bus.url) } }, host });
}

/** The path of an embedded bus is taken from the working directory, as other paths are. */
function absolute(url: string): string {
  return url.startsWith('embedded:') ? `embedded:${resolve(url.slice('embedded:'.length))}` : url;
}
