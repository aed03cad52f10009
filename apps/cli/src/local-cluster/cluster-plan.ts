/**
 * Plans the processes of a local cluster, with their ports, zones and settings. Pure.
 *
 * Ports: gateways 8080, 8090, …; coordinators 8081, 8181, … with Raft on 7081, 7181, …; producers 8082, 8092, …;
 * consumer 8083; bare members from 8501. The offset is added to all. With an offset, Raft ports move up by five more,
 * because at offset 1000 they would collide with the HTTP ports of a default cluster.
 */
import { createHmac } from 'node:crypto';
import { join } from 'node:path';
import { GATEWAY_NODE_ARGS } from './child-environment.js';
import type { ProcessSpec, Role } from './process-spec.js';
import type { Programs } from './programs.js';

export interface ClusterPlanOptions {
  /** One of `COORDINATOR_COUNTS`. */
  readonly coordinatorCount: number;
  /** Known to the coordinators alone. 16..256 characters. */
  readonly secret: string;
  /** Bare members without a service. Count, 0..200. */
  readonly nodeCount: number;
  /** Count, 0..40. */
  readonly producerCount: number;
  /** Identical gateways, for use behind a load balancer. Count, 1..5. */
  readonly gatewayCount: number;
  /** Added to every port. 0..50000. */
  readonly portOffset: number;
  /** Log records each producer makes up. Per second, >= 0; null leaves it to the producer's settings. */
  readonly ratePerSecond: number | null;
  /** Folder of the cluster's data. Absolute. */
  readonly home: string;
  /** Socket of the embedded bus. Absolute, short enough for the system. */
  readonly busSocket: string;
  readonly programOf: Programs['pathOf'];
}

/** Odd numbers only: an even one needs a larger majority and tolerates no more failures. */
export const COORDINATOR_COUNTS = [1, 3, 5] as const;
/** The default. */
export const COORDINATOR_COUNT = 3;
export const NODE_COUNT_MAX = 200;
export const PRODUCER_COUNT_MAX = 40;
export const GATEWAY_COUNT_MAX = 5;
export const PORT_OFFSET_MAX = 50_000;

const GATEWAY_PORT = 8080;
const GATEWAY_PORT_STEP = 10;
const COORDINATOR_PORT = 8081;
const RAFT_PORT = 7081;
/** Avoids collisions: of all other ports, only those of bare members can end in 6. */
const RAFT_PORT_MOVED = 7086;
const COORDINATOR_PORT_STEP = 100;
const PRODUCER_PORT = 8082;
const PRODUCER_PORT_STEP = 10;
const CONSUMER_PORT = 8083;
const NODE_PORT = 8501;
/** Matches the retention of the bus. A producer's five samples a second make 0.4 GB a day. */
const LOGS_KEEP_HOURS = 72;
const ZONES = ['zone-a', 'zone-b', 'zone-c'] as const;
const LOOPBACK = '127.0.0.1';

/** The gateway's address: the one to open. */
export const gatewayUrlAt = (portOffset: number): string => `http://${LOOPBACK}:${GATEWAY_PORT + portOffset}`;
/** Addresses of the coordinators, in the order of their names. */
export const coordinatorUrlsAt = (portOffset: number, count: number): string[] =>
  range(count).map((at) => `http://${LOOPBACK}:${COORDINATOR_PORT + at * COORDINATOR_PORT_STEP + portOffset}`);
export const coordinatorName = (at: number): string => `coordinator-${at + 1}`;

interface MemberSeed {
  readonly role: Exclude<Role, 'bus'>;
  readonly name: string;
  readonly port: number;
  /** Set only for coordinators. */
  readonly raftPort?: number;
  readonly env?: Readonly<Record<string, string>>;
}

function range(count: number): number[] {
  return Array.from({ length: count }, (_, at) => at);
}

function coordinatorSeed(options: ClusterPlanOptions, at: number): MemberSeed {
  const raftPort = (options.portOffset === 0 ? RAFT_PORT : RAFT_PORT_MOVED) + at * COORDINATOR_PORT_STEP;
  const env = {
    MUSTER_CLUSTER_SECRET: options.secret,
    MUSTER_RAFT_EXPECT: String(options.coordinatorCount),
    // Partitions of the embedded bus cannot fail separately, and checking each is most of its work at rest.
    MUSTER_COORDINATOR_BEAT_PARTITIONS: '1',
    MUSTER_RAFT_HOST: LOOPBACK,
    MUSTER_RAFT_PORT: String(raftPort + options.portOffset),
  };
  return {
    role: 'coordinator',
    name: coordinatorName(at),
    port: COORDINATOR_PORT + at * COORDINATOR_PORT_STEP,
    raftPort,
    env,
  };
}

function gatewaySeed({ home }: ClusterPlanOptions, at: number): MemberSeed {
  const name = `gateway-${at + 1}`;
  return {
    role: 'gateway',
    name,
    port: GATEWAY_PORT + at * GATEWAY_PORT_STEP,
    env: {
      MUSTER_REDIS_URL: `sqlite:${join(home, 'data', name)}/view.sqlite`,
      MUSTER_ACCOUNTS_USERS_FILE: join(home, 'users'),
      // Shared, so that a sign-in at one gateway is valid at all.
      MUSTER_SESSIONS_DB_PATH: join(home, 'data', 'gateway-1', 'sessions.db'),
      // All gateways get the same settings, and only one can have these ports.
      ...(at === 0 ? {} : { MUSTER_DISCOVERY_DNS_PORT: '0', MUSTER_DISCOVERY_AGENT_CHECK_PORT: '0' }),
    },
  };
}

function memberSeeds(options: ClusterPlanOptions): MemberSeed[] {
  const producerEnv: Record<string, string> = {};
  if (options.ratePerSecond !== null) producerEnv['MUSTER_PRODUCER_RATE_PER_SECOND'] = String(options.ratePerSecond);
  const [firstProducer, ...otherProducers] = range(options.producerCount).map((at): MemberSeed => ({
    role: 'producer',
    name: `producer-${at + 1}`,
    port: PRODUCER_PORT + at * PRODUCER_PORT_STEP,
    // All producers get the same settings, and only one can have this port.
    env: at === 0 ? producerEnv : { ...producerEnv, MUSTER_SYSLOG_PORT: '0' },
  }));
  const data = (name: string): string => join(options.home, 'data', name);
  return [
    ...range(options.coordinatorCount).map((at) => coordinatorSeed(options, at)),
    ...(firstProducer === undefined ? [] : [firstProducer]),
    {
      role: 'consumer',
      name: 'consumer-1',
      port: CONSUMER_PORT,
      env: {
        MUSTER_DATABASE_URL: `pglite://${data('consumer-1')}/pglite`,
        MUSTER_CONSUMER_NEW_LOGS_KEEP_HOURS: String(LOGS_KEEP_HOURS),
      },
    },
    gatewaySeed(options, 0),
    ...otherProducers,
    ...range(options.gatewayCount - 1).map((at) => gatewaySeed(options, at + 1)),
    ...range(options.nodeCount).map((at): MemberSeed => ({
      role: 'node',
      name: `node-${at + 1}`,
      port: NODE_PORT + at,
    })),
  ];
}

/**
 * Services start together: a member needs three heartbeats to become HEALTHY, and sends them while the coordinators form
 * their group. Coordinators and the consumer take longest, so they do not even wait for the bus. Bare members can be
 * hundreds, which would starve the others.
 */
function startsAfter(role: MemberSeed['role']): readonly string[] {
  switch (role) {
    case 'coordinator':
    case 'consumer':
      return [];
    case 'producer':
    case 'gateway':
      return ['bus'];
    case 'node':
      return ['bus', coordinatorName(0)];
  }
}

/** Returns the processes in display order. */
export function planCluster(options: ClusterPlanOptions): ProcessSpec[] {
  const cliMain = options.programOf('cli');
  const common = {
    MUSTER_BUS_URL: `embedded:${options.busSocket}`,
    MUSTER_CLUSTER_COORDINATORS: coordinatorUrlsAt(options.portOffset, options.coordinatorCount).join(','),
    // All members get this key, which does not reveal the secret.
    MUSTER_GOSSIP_KEY: createHmac('sha256', options.secret).update('gossip').digest('base64'),
    MUSTER_GOSSIP_PORT: '0',
    MUSTER_GOSSIP_JOIN_DIR: join(options.home, 'data', 'gossip'),
  };
  const bus: ProcessSpec = {
    name: 'bus',
    role: 'bus',
    nodeId: null,
    httpUrl: null,
    ports: [],
    args: [cliMain, 'bus', '--socket', options.busSocket, '--file', join(options.home, 'data', 'bus', 'bus.sqlite')],
    env: {},
    readiness: { kind: 'socket', path: options.busSocket },
    startsAfter: [],
    stopStage: 0,
  };
  const members = memberSeeds(options).map((seed, at): ProcessSpec => {
    const port = seed.port + options.portOffset;
    const httpUrl = `http://${LOOPBACK}:${port}`;
    return {
      name: seed.name,
      role: seed.role,
      nodeId: seed.name,
      httpUrl,
      ports: seed.raftPort === undefined ? [port] : [port, seed.raftPort + options.portOffset],
      args: [
        ...(seed.role === 'gateway' ? GATEWAY_NODE_ARGS : []),
        ...(seed.role === 'node' ? [cliMain, 'node'] : [options.programOf(seed.role)]),
      ],
      env: {
        ...common,
        MUSTER_NODE_ID: seed.name,
        MUSTER_NODE_ZONE: ZONES[at % ZONES.length] ?? ZONES[0],
        MUSTER_NODE_DATA_DIR: join(options.home, 'data', seed.name),
        MUSTER_HTTP_HOST: LOOPBACK,
        MUSTER_HTTP_PORT: String(port),
        ...seed.env,
      },
      readiness: { kind: 'http', url: `${httpUrl}/health/ready` },
      startsAfter: startsAfter(seed.role),
      // Coordinators stop one by one while a majority remains to record it. That majority then stops together.
      stopStage:
        seed.role === 'coordinator'
          ? Math.max(1, Math.ceil(options.coordinatorCount / 2) - at)
          : options.coordinatorCount + 1,
    };
  });
  return [bus, ...members];
}

/** Describes a duplicate or out-of-range port, which large counts or offsets can cause; null if there is none. */
export function portClash(specs: readonly ProcessSpec[]): string | null {
  const owners = new Map<number, string>();
  for (const { name, port } of specs.flatMap(({ name: process, ports }) =>
    ports.map((each) => ({ name: process, port: each })),
  )) {
    const owner = owners.get(port);
    if (owner !== undefined) return `${owner} and ${name} would both listen on port ${port}; ask for fewer of them`;
    if (port > 65_535) return `${name} would listen on port ${port}, which does not exist; use a smaller --port-offset`;
    owners.set(port, name);
  }
  return null;
}
