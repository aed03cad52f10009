/** The Raft group and the state that it agrees on. The module is global, because nearly every feature reads that state. */
import { TIMERS, type Timers } from '@muster/base';
import type { MessageBus } from '@muster/contracts';
import { formatHindrance } from '@muster/explain';
import { type MembershipRules, membershipRules, type Outcome, ownHindranceOf } from '@muster/membership';
import { MESSAGE_BUS } from '@muster/messaging';
import { ClientTls } from '@muster/net';
import { RaftGroup, SYSTEM_PLATFORM } from '@muster/raft-node';
import { RaftLog, whyNoPart } from '@muster/replicated-log';
import { Access, AppError, SERVICE_CONFIG, SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import { HealthRegistry } from '@muster/telemetry';
import { Global, Inject, Module, type OnApplicationBootstrap } from '@nestjs/common';
import type { CoordinatorConfig } from '../config.js';
import { GROUP_SURROUNDINGS, type GroupSurroundings } from '../connections/connections.module.js';
import { GroupCredentials } from '../connections/group-credentials.js';
import { groupOptions } from '../connections/group-options.js';
import { PeerViews } from '../connections/peer-views.js';
import { AgreedState } from './agreed-state.js';
import { ChangeTraces } from './change-traces.js';
import { Cluster } from './cluster.js';
import type { AgreedCommand } from './commands.js';
import { Peers } from './peers.js';

type AgreedLog = RaftLog<AgreedCommand, Outcome>;

const STORE_ERRORS: readonly string[] = ['StoreDamaged', 'StoreUnusable', 'StateTooNew'];

@Global()
@Module({
  providers: [
    {
      provide: AgreedState,
      inject: [SERVICE_CONFIG, SERVICE_HOST, MESSAGE_BUS],
      useFactory: (config: CoordinatorConfig, { logger }: ServiceHost, bus: MessageBus) =>
        new AgreedState(rulesOf(config), logger, ChangeTraces.of(bus)),
    },
    { provide: RaftLog, inject: [SERVICE_HOST, AgreedState, TIMERS], useFactory: createLog },
    {
      provide: RaftGroup,
      // `Access` is listed so that unusable tokens end the start before a store is created.
      inject: [SERVICE_CONFIG, SERVICE_HOST, RaftLog, GroupCredentials, ClientTls, GROUP_SURROUNDINGS, TIMERS, Access],
      useFactory: openGroup,
    },
    {
      provide: Cluster,
      inject: [SERVICE_CONFIG, SERVICE_HOST, AgreedState, RaftLog, RaftGroup],
      useFactory: createCluster,
    },
    Peers,
    {
      provide: PeerViews,
      inject: [SERVICE_HOST, Peers, GroupCredentials, ClientTls],
      useFactory: ({ nodeId }: ServiceHost, peers: Peers, credentials: GroupCredentials, tls: ClientTls) =>
        new PeerViews({ peers: () => peers.livingBeside(nodeId), token: () => credentials.token, tls }),
    },
  ],
  exports: [AgreedState, RaftGroup, Cluster, Peers, PeerViews],
})
export class AgreementModule implements OnApplicationBootstrap {
  constructor(
    private readonly cluster: Cluster,
    private readonly group: RaftGroup,
    private readonly health: HealthRegistry,
    @Inject(TIMERS) private readonly timers: Pick<Timers, 'nowUnixMs'>,
  ) {}

  onApplicationBootstrap(): void {
    this.registerChecks();
    const { cluster, timers } = this;
    const agreeOnRules = (): void => {
      if (cluster.leaderState().isLeader) void cluster.agreeOnRules(timers.nowUnixMs());
    };
    cluster.onLeaderState(agreeOnRules);
    // A later version may have rules that the one before did not know.
    cluster.onRaise(agreeOnRules);
    agreeOnRules();
  }

  private registerChecks(): void {
    const { cluster, group, health } = this;
    // A coordinator without quorum is ready: it serves reads and states their age. A restart would only harm it.
    health.register('raft', () => {
      const detail = whyNoPart(group.status());
      return { ok: detail === '', detail: detail === '' ? cluster.status().fault : detail };
    });
    // For disruption budgets: a coordinator that does not count must not allow stopping another. The check runs only
    // on request, and peers find each other without it, so it cannot keep a group from forming or healing.
    health.registerOnRequest('quorum', () => {
      const hindrance = ownHindranceOf(group.status());
      return hindrance === null ? { ok: true } : { ok: false, detail: `it ${formatHindrance(hindrance)}` };
    });
  }
}

function createLog({ logger }: ServiceHost, state: AgreedState, timers: Timers): AgreedLog {
  const onCaughtUp = (): void => {
    state.caughtUp();
    const { size: members, index } = state.membership;
    logger.info({ members, index }, 'this coordinator has caught up with the log');
  };
  return new RaftLog(state, { logger, timers, onCaughtUp });
}

/** Opens the store and the Raft port. It does not wait for the group to form, or to be joined. */
async function openGroup(
  config: CoordinatorConfig,
  host: ServiceHost,
  log: AgreedLog,
  credentials: GroupCredentials,
  clientTls: ClientTls,
  { discover, onFailed }: GroupSurroundings,
  timers: Timers,
): Promise<RaftGroup> {
  const group = await RaftGroup.open(
    {
      ...groupOptions({ ...host, config, discover, credentials, clientTls }),
      onRole: (role) => log.roleChanged(role),
      onFailed,
    },
    log.machine,
    { ...SYSTEM_PLATFORM, timers },
  ).catch(reportStoreError);
  credentials.follow(group);
  log.use(group);
  return group;
}

/** Reports an unusable store to the operator in one line, without a stack trace. */
function reportStoreError(error: Error): never {
  if (!STORE_ERRORS.includes(error.name)) throw error;
  throw new AppError('RAFT_MEMBER_FAILED', error.message, { statusCode: 500, cause: error });
}

function createCluster(
  config: CoordinatorConfig,
  { nodeId, logger }: ServiceHost,
  state: AgreedState,
  log: AgreedLog,
  group: RaftGroup,
): Cluster {
  const ofGroup = { founding: () => group.status().clusterId, isBeginning: () => group.isBeginning() };
  return new Cluster({ name: config.cluster.name, ...ofGroup, nodeId, rules: rulesOf(config), logger }, state, log);
}

function rulesOf({ stabilisation, joining, reap, flap }: CoordinatorConfig): MembershipRules {
  return membershipRules({
    stabilisationMs: stabilisation.periodMs,
    joiningBeats: joining.beats,
    reapAfterMs: reap.afterMs,
    replacedAfterMs: reap.replacedAfterMs,
    flap,
  });
}
