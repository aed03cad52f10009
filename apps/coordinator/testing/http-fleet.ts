/**
 * The HTTP side of several coordinators on real ports, over a Raft group that does as the test says. The tests of a
 * file share the servers, and each gets a new group and a new state behind them. Everything ends with `endFleet`.
 */
import { systemTimers, TIMERS } from '@muster/base';
import type { MemberCommand } from '@muster/membership';
import { MESSAGE_BUS, WITHOUT_KAFKA } from '@muster/messaging';
import { ClientTls } from '@muster/net';
import { Reach } from '@muster/prober';
import { RaftGroup } from '@muster/raft-node';
import { Access, type RunningService, startService, tokenGate } from '@muster/service-host';
import type { DynamicModule, InjectionToken } from '@nestjs/common';
import { AgreedState } from '../src/agreement/agreed-state.js';
import { Cluster } from '../src/agreement/cluster.js';
import { Peers } from '../src/agreement/peers.js';
import { coordinatorSchema } from '../src/config.js';
import { BUS_CONNECTION } from '../src/connections/connections.module.js';
import { GroupCredentials } from '../src/connections/group-credentials.js';
import { PeerViews } from '../src/connections/peer-views.js';
import type { AtLeaderOptions } from '../src/leader/at-leader.js';
import { LEADER_LIMITS } from '../src/leader/leader.module.js';
import { ActionsModule } from '../src/actions/actions.module.js';
import { Operators } from '../src/raft/operators.js';
import { RaftModule } from '../src/raft/raft.module.js';
import { keepRawBodies } from '../src/raft/raw-bodies.js';
import { StatusModule } from '../src/status/status.module.js';
import { type FakeGroup, FakeWorld } from './fake-group.js';
import { loneCluster } from './lone-cluster.js';
import { MemoryBus } from './memory-bus.js';

export const SECRET = 'a secret of the fleet';
class FleetModule {}

export interface FleetOptions {
  readonly secret?: string | null;
  readonly stateBytesMax?: number;
  readonly limits?: Pick<AtLeaderOptions, 'tryMs' | 'waitingMax'>;
}

/** What the current test has put behind a server. */
interface Behind {
  group: FakeGroup;
  cluster: Cluster;
  agreed: AgreedState;
}

/** By node id and options. */
const servers = new Map<string, { readonly service: RunningService; readonly behind: Behind }>();

/** To be called after all tests. */
export async function endFleet(): Promise<void> {
  for (const { service } of servers.values()) await service.close();
  servers.clear();
}

const join: MemberCommand = {
  kind: 'join',
  term: 1,
  atUnixMs: 1,
  reason: { kind: 'text', text: 'new' },
  nodeId: 'n1',
  incarnation: 1,
  seq: 1,
  profile: {
    service: 's',
    zone: 'z',
    tags: {},
    resources: { cores: 1, memoryBytes: 1 },
    httpUrl: null,
    probeUrl: null,
  },
};

/** Coordinators c1, c2, …; c1 leads. Each knows the member n1. */
export async function fleet(count = 3, { secret = SECRET, limits = {}, stateBytesMax = 2 ** 27 }: FleetOptions = {}) {
  const world = new FakeWorld();
  const nodes = await Promise.all(
    Array.from({ length: count }, (_, at) => start(world, `c${at + 1}`, { secret, limits, stateBytesMax })),
  );
  world.leaderId = 'c1';
  for (const { follow } of nodes) follow();
  const at = (nodeId: string) => {
    const node = nodes.find((it) => it.group.nodeId === nodeId);
    if (node === undefined) throw new Error(`no ${nodeId}`);
    return node;
  };
  const lead = (nodeId: string | null): void => {
    world.lead(nodeId);
    for (const { follow } of nodes) follow();
  };
  return { world, nodes, at, lead };
}

/** Passes every read of a property on to whatever `current` returns then. */
const delegating = <T extends object>(current: () => T): T =>
  new Proxy(current(), {
    get(_, name) {
      const value: unknown = Reflect.get(current(), name);
      return typeof value === 'function' ? value.bind(current()) : value;
    },
  });

function serve(nodeId: string, behind: Behind, options: Required<FleetOptions>): Promise<RunningService> {
  const { secret, limits, stateBytesMax } = options;
  const [group, cluster] = [delegating(() => behind.group), delegating(() => behind.cluster)];
  const parts: [InjectionToken, unknown][] = [
    [RaftGroup, group],
    [Cluster, cluster],
    [AgreedState, delegating(() => behind.agreed)],
    [Peers, { livingBeside: () => [] }],
    [Reach, new Reach([])],
    [BUS_CONNECTION, { ownership: WITHOUT_KAFKA }],
    [PeerViews, { problemsAt: () => Promise.resolve([]) }],
    [MESSAGE_BUS, new MemoryBus()],
    [GroupCredentials, { secrets: secret === null ? [] : [secret] }],
    [Access, new Access({ tokens: () => null })],
    [ClientTls, new ClientTls({})],
    [TIMERS, systemTimers],
    [LEADER_LIMITS, limits],
  ];
  const providers = parts.map(([provide, useValue]) => ({ provide, useValue }));
  const build = (): DynamicModule => ({
    module: FleetModule,
    global: true,
    imports: [StatusModule, ActionsModule, RaftModule],
    providers,
    exports: providers,
  });
  return startService({
    env: { MUSTER_HTTP_HOST: '127.0.0.1', MUSTER_HTTP_PORT: '0', MUSTER_NODE_ID: nodeId, MUSTER_LOG_LEVEL: 'silent' },
    service: 'coordinator',
    schema: coordinatorSchema,
    build,
    gate: (app, config, host) => tokenGate(app.get(Access), config, host),
    configure: (app) =>
      keepRawBodies(app, { stateBytesMax, mayRestore: (headers) => app.get(Operators).check({ headers }) }),
  });
}

async function start(world: FakeWorld, nodeId: string, options: Required<FleetOptions>) {
  const group = world.group(nodeId);
  const { cluster, log, agreed } = loneCluster({ nodeId });
  await cluster.propose(join);
  const key = JSON.stringify([nodeId, options]);
  const behind = Object.assign(servers.get(key)?.behind ?? {}, { group, cluster, agreed });
  const service = servers.get(key)?.service ?? (await serve(nodeId, behind, options));
  servers.set(key, { service, behind });
  const url = `http://127.0.0.1:${service.port}`;
  world.httpUrls.set(nodeId, url);
  const send = async (
    method: string,
    path: string,
    { body, token, headers }: { body?: unknown; token?: string; headers?: Record<string, string> } = {},
  ) => {
    const response = await fetch(url + path, {
      method,
      headers: {
        ...(body === undefined ? {} : { 'content-type': 'application/json' }),
        ...(token === undefined ? {} : { authorization: `Bearer ${token}` }),
        ...headers,
      },
      ...(body === undefined ? {} : { body: typeof body === 'string' ? body : JSON.stringify(body) }),
    });
    return {
      code: response.status,
      body: (await response.json()) as Record<string, unknown>,
      headers: response.headers,
    };
  };
  return {
    nodeId,
    url,
    group,
    cluster,
    log,
    service,
    send,
    get: (path: string) => send('GET', path),
    operate: (method: string, path: string, body?: unknown) => send(method, path, { body, token: SECRET }),
    follow: () => log.lead({ isLeader: world.leaderId === nodeId, term: world.term }),
  };
}
