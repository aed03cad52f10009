/** Composition root: makes the bus and the coordinator from the configuration and gives them to Nest. */
import { resolve } from 'node:path';
import { coordinatorAddresses } from '@muster/config';
import {
  deadLetterTopic,
  EVENTS_TOPIC,
  HEARTBEATS_READING,
  HEARTBEATS_TOPIC,
  MEMBERSHIP_TOPIC,
  type MessageBus,
} from '@muster/contracts';
import { gossipProvider } from '@muster/gossip-node';
import { MessageBusStrategy, MessagingModule, serviceBus, whyRefused } from '@muster/messaging';
import { ClientTls } from '@muster/net';
import { RaftGroup } from '@muster/raft-node';
import { whyNoPart } from '@muster/replicated-log';
import {
  Access,
  accessOf,
  AGENT_LANE,
  AppError,
  type Gate,
  type ServiceHost,
  tokenGate,
  type UpgradeHandler,
} from '@muster/service-host';
import {
  type BeforeApplicationShutdown,
  type DynamicModule,
  Module,
  type OnApplicationBootstrap,
} from '@nestjs/common';
import type { MicroserviceOptions } from '@nestjs/microservices';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { BeatIntake } from './beats/beat-intake.js';
import { BeatRelay } from './beats/beat-relay.js';
import { BeatsController } from './beats/beats.controller.js';
import { HeartbeatsConsumer } from './beats/heartbeats.consumer.js';
import type { CoordinatorConfig } from './config.js';
import { GroupCredentials, requireNamed } from './connections/group-credentials.js';
import { GroupWatch } from './consumer-groups/group-watch.js';
import { Coordinator, type CoordinatorParts } from './coordinator.js';
import { Detection } from './detection/detection.js';
import { linkGossip } from './detection/gossip-link.js';
import { coordinatorHttp } from './http/coordinator-http.js';
import { GroupsController } from './http/groups.controller.js';
import { Operators } from './http/operators.js';
import { keepRawBodies } from './http/raw-bodies.js';

const STORE_ERRORS: readonly string[] = ['StoreDamaged', 'StoreUnusable', 'StateTooNew'];

/** Ties the coordinator to the life of the application. */
class CoordinatorLifecycle implements OnApplicationBootstrap, BeforeApplicationShutdown {
  constructor(private readonly coordinator: Coordinator) {}

  onApplicationBootstrap(): Promise<void> {
    return this.coordinator.start();
  }

  beforeApplicationShutdown(): Promise<void> {
    return this.coordinator.close();
  }
}

/** What a coordinator takes from the outside world. */
export interface OutsideParts {
  readonly bus: MessageBus;
  /** Called when this coordinator has permanently lost its place in the Raft group. */
  readonly onFailed: (reason: string) => void;
  /** Overrides the coordinator addresses from the settings. */
  readonly discover?: () => Promise<readonly string[]>;
}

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

/** What a coordinator reads and writes. */
const TOPICS = [HEARTBEATS_TOPIC, deadLetterTopic(HEARTBEATS_TOPIC.name), MEMBERSHIP_TOPIC, EVENTS_TOPIC];

function registerHealth(health: ServiceHost['health'], { group, cluster }: Coordinator, bus: MessageBus): void {
  // A coordinator without quorum is ready: it serves reads and states their age. A restart would only harm it.
  health.register('raft', () => {
    const detail = whyNoPart(group.status());
    return { ok: detail === '', detail: detail === '' ? cluster.status().fault : detail };
  });
  // Direct lanes cover an unreachable bus, but a bus that refuses requests needs an operator.
  health.register('bus', () => {
    const detail = whyRefused(
      bus.status(),
      TOPICS.map(({ name }) => name),
    );
    return { ok: detail === '', detail };
  });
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

@Module({})
export class AppModule {
  /** Tests can pass their own bus, and an `onFailed` that does not end the process. */
  static async forRoot(
    config: CoordinatorConfig,
    host: ServiceHost,
    {
      bus = makeBus(config, host),
      onFailed = endProcess,
      discover = () => coordinatorAddresses(config.cluster.coordinators),
    }: Partial<OutsideParts> = {},
  ): Promise<DynamicModule> {
    const { nodeId, httpUrl, metrics, logger, health } = host;
    let opened: Coordinator | null = null;
    const access = accessOf(config, logger, () => {
      opened?.lanes.judgeAgain();
      opened?.vouched.judgeAgain();
    });
    const credentials = new GroupCredentials(config, logger);
    requireNamed(config, nodeId, credentials.current.tls);
    const clientTls = new ClientTls(config.tls);
    const coordinator = await open({
      config,
      nodeId,
      httpUrl,
      bus,
      metrics,
      logger,
      access,
      credentials,
      clientTls,
      onFailed,
      discover,
      onIncarnation: (incarnation) => health.announceIncarnation(incarnation),
    });
    opened = coordinator;
    const { group, cluster, views, orders, streams } = coordinator;
    registerHealth(health, coordinator, bus);
    const http = coordinatorHttp({
      raft: group,
      cluster,
      views,
      orders,
      streams,
      secrets: () => credentials.secrets,
      clientTls,
      access,
      metrics,
    });
    return {
      module: AppModule,
      imports: [MessagingModule.forRoot({ bus })],
      controllers: [...http.controllers, GroupsController, BeatsController, HeartbeatsConsumer],
      providers: [
        gossipProvider(config, host, (gossip) => linkGossip(gossip, coordinator.detection, cluster)),
        ...http.providers,
        { provide: Coordinator, useValue: coordinator },
        { provide: RaftGroup, useValue: group },
        { provide: Detection, useValue: coordinator.detection },
        { provide: BeatIntake, useValue: coordinator.intake },
        { provide: GroupWatch, useValue: coordinator.consumerGroups },
        { provide: BeatRelay, useValue: coordinator.relay },
        { provide: CoordinatorLifecycle, useValue: new CoordinatorLifecycle(coordinator) },
      ],
    };
  }

  static gateOf(app: NestFastifyApplication, { access }: CoordinatorConfig): Gate {
    return { ...tokenGate(app.get(Access), access), outside: [AGENT_LANE] };
  }

  /** Direct lanes are upgrades on the port of the service. */
  static lanesOf(app: NestFastifyApplication): UpgradeHandler {
    const { lanes } = app.get(Coordinator);
    return (request, stream, head) => lanes.upgrade(request, stream, head);
  }

  /**
   * Each coordinator has its own consumer group, so it reads every partition. It always starts at the latest offset:
   * old beats would make dead nodes look alive.
   */
  static listenTo(
    app: NestFastifyApplication,
    { coordinator: { stateBytesMax, beatPartitions } }: CoordinatorConfig,
    bus: MessageBus,
    host: ServiceHost,
  ): void {
    const operators = app.get(Operators);
    keepRawBodies(app, { stateBytesMax, mayRestore: (headers) => operators.check({ headers }) });
    app.connectMicroservice<MicroserviceOptions>({
      strategy: new MessageBusStrategy(bus, {
        group: `coordinator-${host.nodeId}`,
        from: 'latest',
        positions: () => Promise.resolve(new Map()),
        ...HEARTBEATS_READING,
        ensureTopics: TOPICS.map((it) => (it === HEARTBEATS_TOPIC ? { ...it, partitionCount: beatPartitions } : it)),
        // Its handler waits for nothing but dead letters, which have a time limit.
        subscribe: app.get(Coordinator).agent.watchBus(bus, { patienceMs: 60_000 }),
        logger: host.logger,
      }),
    });
  }
}

function makeBus(config: CoordinatorConfig, host: ServiceHost): MessageBus {
  return serviceBus({ config: { ...config, bus: { ...config.bus, url: absolute(config.bus.url) } }, host });
}

/** The path of an embedded bus is taken from the working directory, as other paths are. */
function absolute(url: string): string {
  return url.startsWith('embedded:') ? `embedded:${resolve(url.slice('embedded:'.length))}` : url;
}
