/**
 * The whole product at its default settings, each process on a host of its own. It runs inside `runInside`, whose end
 * is the end of every process.
 */
import { execFileSync } from 'node:child_process';
import { chmodSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { AgentOptions } from '@muster/agent';
import { LOGS_TOPIC } from '@muster/contracts';
import { CoordinatorGroup, HUB_ADDRESS, OwnHost, programOf, scratchFolder } from '@muster/test-cluster';
import { OwnPostgres } from '@muster/test-servers';
import { Cable, Inbox } from '@muster/testing';
import { BrokerHosts } from '../brokers/hosts.js';
import type { ConsumerSettings } from '../consumers/consumer-main.js';
import { SERVICES as SHOP_SERVICES } from '../corpus/applications/shop.js';
import { RESTART_MS } from '../corpus/deploy/instance.js';
import { roleOf } from './plan.js';
import { setUpShop, shopProgram, type ShopServers } from './shop.js';
import { brokerTarget, coordinatorTarget, postgresTarget, programTarget, type Target } from './targets.js';

/** The services of users, each behind the gateways at `/NAME`. */
export const SERVICES = ['embedded', 'wrapped', 'checked'] as const;
/** The consumer group, and the service, that reads the log records with kafkajs. */
export const READERS = 'reader';
export const USER = 'drill';

const PORT = 8000;
const PROBE_PORT = 7070;
/** Coordinators and brokers have the links below. */
const FIRST_SLOT = 111;
/** In the order of their start. The readers follow the producers, because kafkajs would create a missing topic with one partition. */
const ROLES = [...SERVICES.toReversed(), 'gateway', 'producer', 'consumer', READERS, ...SHOP_SERVICES];
const NAMES = ['redis', ...ROLES.flatMap((role) => [`${role}-1`, `${role}-2`])];
const SERVICE_PROGRAM = [process.execPath, join(import.meta.dirname, 'service-main.js'), String(PORT)];
/** As the image and `npm start` set them for Muster's own services. */
const MALLOC = { MALLOC_ARENA_MAX: '2', MALLOC_MMAP_THRESHOLD_: '131072' };
const OWN_SERVICES = ['gateway', 'producer', 'consumer'];
const READER_PROGRAM = [process.execPath, join(import.meta.dirname, '..', 'consumers', 'consumer-main.js')];

export interface Stage {
  readonly targets: readonly Target[];
  /** The targets that still have to be started, in that order. */
  readonly programs: readonly Target[];
  readonly group: CoordinatorGroup;
  readonly brokers: readonly string[];
  readonly gateways: readonly string[];
  /** Where customers reach the shop without a gateway. */
  readonly webUrls: string[];
  /** Receives the notifications. */
  readonly inbox: Inbox;
  readonly password: string;
  stop(): Promise<void>;
}

interface Surroundings extends ShopServers {
  readonly folder: string;
  readonly brokers: string[];
  readonly addressOf: (name: string) => string;
}

export async function setStage(): Promise<Stage> {
  const folder = ownTemporaryFolder();
  const [kafka, postgres, inbox] = await Promise.all([BrokerHosts.start(), OwnPostgres.start(), Inbox.open()]);
  const hosts = await Promise.all(NAMES.map((_, at) => OwnHost.start(FIRST_SLOT + at)));
  const addressOf = (name: string): string => hosts[NAMES.indexOf(name)]!.address;
  const password = writeFiles(folder, addressOf);
  // V8 enlarges the young generation after each burst, by up to 100 MiB in all, which would look like a leak.
  process.env['NODE_OPTIONS'] = '--max-semi-space-size=1';
  const group = await CoordinatorGroup.start({
    count: 3,
    isApart: true,
    busUrl: `kafka://${kafka.kafka.url}`,
    env: {
      ...MALLOC,
      MUSTER_NODE_PROBE_PORT: String(PROBE_PORT),
      MUSTER_COORDINATOR_MEMBERS_FILE: join(folder, 'members.yaml'),
      // One for each broker. Coordinators send their heartbeats to every partition, and twelve fill a machine of two cores.
      MUSTER_COORDINATOR_BEAT_PARTITIONS: '3',
      MUSTER_GROUPS_KAFKA: kafka.kafka.url,
      MUSTER_GROUPS_REMOVE_CRASHED: 'true',
      MUSTER_NOTIFY_WEBHOOK_URL: await fromAllHosts(inbox.url),
    },
  });
  const brokers = kafka.kafka.url.split(',');
  const databaseUrl = await fromAllHosts(postgres.url);
  const urlsOf = (role: string): string[] => [1, 2].map((number) => `http://${addressOf(`${role}-${number}`)}:${PORT}`);
  const around = { folder, brokers, coordinators: group.urls, databaseUrl, addressOf, urlsOf };
  await setUpShop(around);
  const programs = NAMES.map((name, at) => targetOf(name, hosts[at]!, around));
  const targets = [
    ...kafka.hosts.map((host) => brokerTarget(kafka, host)),
    postgresTarget(postgres),
    ...group.seats.map((seat) => coordinatorTarget(group, seat)),
    ...programs,
  ];
  async function stop(): Promise<void> {
    for (const target of targets) await target.kill();
    await Promise.all([group.stop(), kafka.stop(), postgres.stop()]);
  }
  return {
    targets,
    programs,
    group,
    brokers,
    gateways: urlsOf('gateway'),
    webUrls: urlsOf('web'),
    inbox,
    password,
    stop,
  };
}

function targetOf(name: string, host: OwnHost, around: Surroundings): Target {
  const service = roleOf(name);
  if (!SHOP_SERVICES.includes(service)) {
    const [command, env] = [commandOf(name, around), envOf(name, around)];
    return programTarget({ name, host, command, env, isMember: name !== 'redis' });
  }
  const program = shopProgram({ service, nodeId: name, url: new URL(`http://${host.address}:${PORT}`) }, around);
  return programTarget({ name, host, ...program, isMember: true, restartMs: RESTART_MS });
}

/** All temporary data of this process goes there, and is deleted however the drill ends. */
function ownTemporaryFolder(): string {
  const folder = scratchFolder('hour');
  // PostgreSQL runs as another user.
  chmodSync(folder, 0o711);
  process.env['TMPDIR'] = folder;
  process.once('exit', () => rmSync(folder, { recursive: true, force: true, maxRetries: 3 }));
  return folder;
}

/** The URL under which other hosts reach a server that listens on our loopback. */
async function fromAllHosts(url: string): Promise<string> {
  const cable = new Cable(new URL(url), 0, HUB_ADDRESS);
  await cable.mend();
  return Object.assign(new URL(url), { host: `${HUB_ADDRESS}:${cable.port}` }).href;
}

/** Returns the password of the user. */
function writeFiles(folder: string, addressOf: Surroundings['addressOf']): string {
  const routes = [...SERVICES, 'web'].map((service) => ({ prefix: `/${service}`, service }));
  const members = ['checked-1', 'checked-2'].map((nodeId) => {
    const address = `${addressOf(nodeId)}:${PORT}`;
    return { nodeId, service: 'checked', address, checks: [{ url: `http://${address}/health`, intervalMs: 1000 }] };
  });
  writeFileSync(join(folder, 'routes.yaml'), JSON.stringify({ routes }));
  writeFileSync(join(folder, 'members.yaml'), JSON.stringify({ members }));
  const add = ['user', 'add', USER, '--role', 'operator', '--file', 'users', '--password-to', 'password'];
  execFileSync(process.execPath, [programOf('cli'), ...add], { cwd: folder, timeout: 120_000 });
  return readFileSync(join(folder, 'password'), 'utf8').trim();
}

function commandOf(nodeId: string, { folder, brokers, coordinators, addressOf }: Surroundings): readonly string[] {
  const [service, host] = [roleOf(nodeId), addressOf(nodeId)];
  switch (service) {
    case 'redis':
      return [
        'redis-server',
        '--dir',
        folder,
        ...'--protected-mode no --appendonly yes --appendfsync always'.split(' '),
      ];
    case 'gateway':
    case 'producer':
    case 'consumer':
      return [process.execPath, programOf(service)];
    case READERS: {
      const reading = { client: 'kafkajs', topic: LOGS_TOPIC.name, groupId: READERS } as const;
      const settings: ConsumerSettings = { ...reading, brokers, nodeId, host, coordinators };
      return [...READER_PROGRAM, JSON.stringify(settings)];
    }
    case 'embedded': {
      const httpUrl = `http://${host}:${PORT}`;
      // One sends its heartbeats through Kafka, and the other over direct lanes.
      const heartbeat = nodeId.endsWith('-2') ? { kafka: { brokers } } : {};
      const options: AgentOptions = { service, nodeId, httpUrl, coordinators, heartbeat, probe: { port: PROBE_PORT } };
      return [...SERVICE_PROGRAM, JSON.stringify(options)];
    }
    case 'wrapped': {
      const run = ['run', '--service', service, '--port', String(PORT), '--check', '/health'];
      return [process.execPath, programOf('cli'), ...run, '--', ...SERVICE_PROGRAM];
    }
    default:
      return SERVICE_PROGRAM;
  }
}

function envOf(nodeId: string, around: Surroundings): Record<string, string> {
  const { folder, brokers, coordinators, databaseUrl, addressOf } = around;
  return {
    ...(OWN_SERVICES.includes(roleOf(nodeId)) && MALLOC),
    MUSTER_NODE_ID: nodeId,
    MUSTER_NODE_DATA_DIR: join(folder, nodeId),
    MUSTER_NODE_ADVERTISE_HOST: addressOf(nodeId),
    MUSTER_NODE_PROBE_PORT: String(PROBE_PORT),
    MUSTER_HTTP_PORT: String(PORT),
    MUSTER_ACCESS_OPEN: 'true',
    MUSTER_BUS_URL: `kafka://${brokers.join()}`,
    MUSTER_CLUSTER_COORDINATORS: coordinators.join(),
    MUSTER_DATABASE_URL: databaseUrl,
    MUSTER_REDIS_URL: `redis://${addressOf('redis')}:6379`,
    MUSTER_ACCOUNTS_USERS_FILE: join(folder, 'users'),
    MUSTER_GATEWAY_ROUTES_FILE: join(folder, 'routes.yaml'),
    MUSTER_PRODUCER_RATE_PER_SECOND: '0',
    MUSTER_LOG_LEVEL: 'warn',
  };
}
