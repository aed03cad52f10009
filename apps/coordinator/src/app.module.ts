/** Composition root: makes the bus and the coordinator from the configuration and gives them to Nest. */
import { resolve } from 'node:path';
import { ClientTls } from '@muster/agent';
import { coordinatorAddresses } from '@muster/config';
import { deadLetterTopic, EVENTS_TOPIC, HEARTBEATS_TOPIC, MEMBERSHIP_TOPIC, type MessageBus } from '@muster/contracts';
import { gossipProvider } from '@muster/gossip-node';
import { MessageBusStrategy, MessagingModule, serviceBus, whyRefused } from '@muster/messaging';
import { Access, accessOf, AppError, guardRoutes, type ServiceHost, type UpgradeHandler } from '@muster/observability';
import { RaftGroup } from '@muster/raft-node';
import { whyNoPart } from '@muster/replicated-log';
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
import { GroupWatch } from './consumer-groups/group-watch.js';
import { Coordinator, type CoordinatorParts } from './coordinator.js';
import { Detection } from './detection/detection.js';
import { GroupCredentials, requireNamed } from './connections/group-credentials.js';
import { roleFor } from './http/access.js';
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
  /** Our place in the group is lost for good. */
  readonly onFailed: (reason: string) => void;
  /** Where coordinators answer, if not where the settings say. */
  readonly discover?: () => Promise<readonly string[]>;
}

/** Why a store cannot be used is for the operator: a line, and no stack. */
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
  // A minority is ready: it answers reads, and says how old they are. Who restarts what is not ready would harm it.
  health.register('raft', () => {
    const detail = whyNoPart(group.status());
    return { ok: detail === '', detail: detail === '' ? cluster.status().fault : detail };
  });
  // Away it may be, since there are direct lanes; what it refuses, people have to mend.
  health.register('bus', () => {
    const detail = whyRefused(
      bus.status(),
      TOPICS.map(({ name }) => name),
    );
    return { ok: detail === '', detail };
  });
}

/** What nobody catches ends the process with a line in the log, so that a sound one takes its place. */
function endProcess(reason: string): void {
  setImmediate(() => {
    throw new AppError(
      'RAFT_MEMBER_FAILED',
      `${reason}: this coordinator ends, and reads everything anew when it is started again`,
      { statusCode: 500 },
    );
  });
}

@Module({})
export class AppModule {
  /** With a bus of the caller's own, such as one in memory, and another end than that of the process, for tests. */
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
        gossipProvider(config, host),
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

  /** Direct lanes are upgrades on the port of the service. */
  static lanesOf(app: NestFastifyApplication): UpgradeHandler {
    const { lanes } = app.get(Coordinator);
    return (request, stream, head) => lanes.upgrade(request, stream, head);
  }

  /**
   * Beats come from every partition: the group is this coordinator's own. It begins with what comes, each time: beats
   * that waited for us would make nodes look alive that are long gone.
   */
  static listenTo(
    app: NestFastifyApplication,
    { coordinator: { stateBytesMax }, access: { openReads } }: CoordinatorConfig,
    bus: MessageBus,
    host: ServiceHost,
  ): void {
    guardRoutes(app, app.get(Access), (method, route, headers) => roleFor(method, route, openReads, headers));
    const operators = app.get(Operators);
    keepRawBodies(app, { stateBytesMax, mayRestore: (headers) => operators.check({ headers }) });
    app.connectMicroservice<MicroserviceOptions>({
      strategy: new MessageBusStrategy(bus, {
        group: `coordinator-${host.nodeId}`,
        from: 'latest',
        positions: () => Promise.resolve(new Map()),
        ensureTopics: TOPICS,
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
