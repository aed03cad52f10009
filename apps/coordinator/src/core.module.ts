/** Opens the coordinator, and makes its parts injectable in every module. */
import { resolve } from 'node:path';
import { systemTimers, TIMERS, type Timers } from '@muster/base';
import { coordinatorAddresses, coordinatorTls } from '@muster/config';
import type { MessageBus } from '@muster/contracts';
import { Lanes } from '@muster/lane-server';
import { coordinatorBus, type KafkaOwnership, MESSAGE_BUS, MessagingModule, WITHOUT_KAFKA } from '@muster/messaging';
import { ClientTls } from '@muster/net';
import { Reach } from '@muster/prober';
import { Reports } from '@muster/reports';
import { Access, accessOf, AppError, SERVICE_CONFIG, SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import { type DynamicModule, type FactoryProvider, type InjectionToken, Module } from '@nestjs/common';
import { Cluster } from './agreement/cluster.js';
import { BeatIntake } from './beats/beat-intake.js';
import { BeatRelay } from './beats/beat-relay.js';
import { Checker } from './checked/checker.js';
import type { CoordinatorConfig } from './config.js';
import { GroupCredentials, requireNamed } from './connections/group-credentials.js';
import { PeerViews } from './connections/peer-views.js';
import { GroupWatch } from './consumer-groups/group-watch.js';
import { Coordinator, type CoordinatorParts } from './coordinator.js';
import { RestartWatch } from './problems/restart-watch.js';
import { ProblemInputs } from './recording/problem-inputs.js';
import { Detection } from './detection/detection.js';
import { RAFT_CONTROL } from './leader/raft-control.js';
import { Streams } from './status/streams.js';
import { Views } from './status/views.js';

const STORE_ERRORS: readonly string[] = ['StoreDamaged', 'StoreUnusable', 'StateTooNew'];

/** What a coordinator takes from the outside world. */
export interface OutsideParts {
  readonly bus: MessageBus;
  /** Called when this coordinator has permanently lost its place in the Raft group. */
  readonly onFailed: (reason: string) => void;
  /** Overrides the coordinator addresses from the settings. */
  readonly discover?: () => Promise<readonly string[]>;
  /** For the coordinator, its agent, and Raft outside its thread. Default: the system's. */
  readonly timers: Timers;
}

/** The bus, and the claim on its topics. */
const CONNECTION = Symbol('CONNECTION');
interface Connection {
  readonly bus: MessageBus;
  readonly ownership: KafkaOwnership;
}

const CREDENTIALS: FactoryProvider[] = [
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
];

const part = (provide: InjectionToken, name: keyof Coordinator): FactoryProvider => ({
  provide,
  inject: [Coordinator],
  useFactory: (coordinator: Coordinator) => coordinator[name],
});

const PARTS = [
  part(RAFT_CONTROL, 'group'),
  part(Cluster, 'cluster'),
  part(RestartWatch, 'restarts'),
  part(PeerViews, 'peerViews'),
  part(Detection, 'detection'),
  part(ProblemInputs, 'problemInputs'),
  part(Reports, 'reports'),
  part(Lanes, 'lanes'),
  part(Views, 'views'),
  part(Streams, 'streams'),
  part(BeatIntake, 'intake'),
  part(BeatRelay, 'relay'),
  part(Checker, 'checker'),
  part(Reach, 'reach'),
  part(GroupWatch, 'consumerGroups'),
];

@Module({})
export class CoreModule {
  static forRoot(outside: Partial<OutsideParts>): DynamicModule {
    const { timers = systemTimers } = outside;
    const connection: FactoryProvider = {
      provide: CONNECTION,
      inject: [SERVICE_CONFIG, SERVICE_HOST],
      useFactory: (config: CoordinatorConfig, host: ServiceHost): Connection =>
        outside.bus === undefined ? connect(config, host) : { bus: outside.bus, ownership: WITHOUT_KAFKA },
    };
    const providers = [
      ...CREDENTIALS,
      connection,
      coordinatorOf(outside, timers),
      ...PARTS,
      { provide: TIMERS, useValue: timers },
    ];
    const messaging = MessagingModule.forRootAsync({
      inject: [CONNECTION],
      useFactory: ({ bus }: Connection) => bus,
    });
    return { module: CoreModule, global: true, imports: [messaging], providers, exports: providers };
  }
}

const coordinatorOf = (
  { onFailed = endProcess, discover }: Partial<OutsideParts>,
  timers: Timers,
): FactoryProvider => ({
  provide: Coordinator,
  inject: [SERVICE_CONFIG, SERVICE_HOST, MESSAGE_BUS, Access, GroupCredentials, ClientTls, CONNECTION],
  useFactory: (
    config: CoordinatorConfig,
    { nodeId, httpUrl, metrics, logger, health, joinRefusals }: ServiceHost,
    bus: MessageBus,
    access: Access,
    credentials: GroupCredentials,
    clientTls: ClientTls,
    { ownership }: Connection,
  ) =>
    open({
      config,
      nodeId,
      httpUrl,
      bus,
      kafka: ownership,
      metrics,
      logger,
      access,
      joinRefusals,
      credentials,
      clientTls,
      timers,
      onFailed,
      discover: discover ?? (() => coordinatorAddresses(config.cluster.coordinators)),
      onIncarnation: (incarnation) => health.announceIncarnation(incarnation),
    }),
});

/** Reports an unusable store to the operator in one line, without a stack trace. */
async function open(parts: CoordinatorParts): Promise<Coordinator> {
  try {
    return await Coordinator.open(parts);
  } catch (error) {
    const { name, message } = error as Error;
    if (!STORE_ERRORS.includes(name)) throw error;
    throw new AppError('RAFT_MEMBER_FAILED', message, { statusCode: 500, cause: error });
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

function connect(config: CoordinatorConfig, host: ServiceHost): Connection {
  return coordinatorBus({ config: { ...config, bus: { ...config.bus, url: absolute(config.bus.url) } }, host });
}

/** The path of an embedded bus is taken from the working directory, as other paths are. */
function absolute(url: string): string {
  return url.startsWith('embedded:') ? `embedded:${resolve(url.slice('embedded:'.length))}` : url;
}
