/** A whole cluster whose processes are upgraded one by one: each keeps its name, address and data. */
import { execFile } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { type ClusterStatus, clusterStatusSchema } from '@muster/contracts';
import { type App, CoordinatorGroup, programOf, scratchFolder, type Seat, SECRET, until } from '@muster/test-cluster';
import { type OwnDatabase, ownDatabase, type ServerKind } from '@muster/test-servers';
import { freePort } from '@muster/testing';
import kafkajs from 'kafkajs';
import { repositoryFile } from '../repository.js';
import { Place } from './place.js';

const run = promisify(execFile);
/** Above every time limit, so that what takes longer is broken and not slow. */
const LIMIT_MS = 90_000;
const ASK_MS_MAX = 2000;
const COORDINATORS = 3;
const AGENTS = 4;
const PAGE = 1000;

export interface FleetOptions {
  /** Where they are; in place of one that is missing there is what `npm start` uses. */
  readonly servers: Readonly<Partial<Record<ServerKind, string>>>;
  /** Unlike that of any other cluster on these servers. */
  readonly name: string;
  /** The folder of the build that all start from. */
  readonly build: string;
}

export class Fleet {
  private constructor(
    readonly group: CoordinatorGroup,
    private readonly database: OwnDatabase | null,
    private readonly data: string,
    readonly producers: readonly Place[],
    readonly consumers: readonly Place[],
    readonly gateways: readonly Place[],
    /** Services of somebody else's that embed the agent. */
    readonly agents: readonly Place[],
  ) {}

  /** Resolves when every member is well. */
  static async start({ servers, name, build }: FleetOptions): Promise<Fleet> {
    if (servers.kafka !== undefined) await releaseTopics(servers.kafka);
    const data = scratchFolder('upgrade');
    const database = servers.postgres === undefined ? null : await ownDatabase(servers.postgres);
    const group = await CoordinatorGroup.start({
      count: COORDINATORS,
      isApart: false,
      build,
      env: { MUSTER_CLUSTER_NAME: name, MUSTER_RAFT_PORT: String(await freePort()) },
      ...(servers.kafka === undefined ? {} : { busUrl: `kafka://${servers.kafka}` }),
    }).catch(async (error: unknown) => {
      await database?.drop();
      throw error;
    });
    const common = {
      MUSTER_CLUSTER_NAME: name,
      MUSTER_CLUSTER_COORDINATORS: group.urls.join(','),
      MUSTER_BUS_URL: group.busUrl,
      MUSTER_HTTP_HOST: '127.0.0.1',
      MUSTER_LOG_LEVEL: 'warn',
    };
    const several = (app: App, count: number, more: Readonly<Record<string, string>>): Promise<Place[]> =>
      Promise.all(
        Array.from({ length: count }, async (_, at) => {
          const nodeId = `${app}-${at + 1}`;
          const port = String(await freePort());
          return new Place(nodeId, `http://127.0.0.1:${port}`, (from) => [programOf(app, from)], {
            ...common,
            ...more,
            MUSTER_NODE_ID: nodeId,
            MUSTER_NODE_DATA_DIR: join(data, nodeId),
            MUSTER_HTTP_PORT: port,
          });
        }),
      );
    const agents = Array.from({ length: AGENTS }, async (_, at) => {
      const [nodeId, port] = [`embedding-${at + 1}`, String(await freePort())];
      const program = repositoryFile('integration-tests/lib/embedding-service.mjs');
      return new Place(nodeId, `http://127.0.0.1:${port}`, (from) => [program, from, nodeId, port, ...group.urls], {});
    });
    const fleet = new Fleet(
      group,
      database,
      data,
      await several('producer', 2, { MUSTER_PRODUCER_RATE_PER_SECOND: '0' }),
      // The embedded database has one consumer.
      await several('consumer', database === null ? 1 : 2, {
        MUSTER_CONSUMER_GROUP: name,
        ...(database === null ? {} : { MUSTER_DATABASE_URL: database.url }),
      }),
      await several('gateway', 2, servers.redis === undefined ? {} : { MUSTER_REDIS_URL: servers.redis }),
      await Promise.all(agents),
    );
    try {
      for (const place of fleet.places) await place.start(build);
      await fleet.well();
      return fleet;
    } catch (error) {
      await fleet.stop();
      throw error;
    }
  }

  private get places(): readonly Place[] {
    return [...this.producers, ...this.consumers, ...this.gateways, ...this.agents];
  }

  /** What an operator types; rejects with what it said when it did not succeed. */
  async muster(...args: readonly string[]): Promise<void> {
    await run(process.execPath, [programOf('cli'), ...args, '--url', ...this.group.urls], {
      env: { PATH: process.env['PATH'], MUSTER_CLUSTER_SECRET: SECRET, NO_COLOR: '1' },
      timeout: LIMIT_MS,
    });
  }

  /** Resolves when the member is draining, and both gateways know. */
  async drain({ nodeId, url }: Place): Promise<void> {
    await this.muster('drain', nodeId, '--reason', 'upgrade');
    await until(`${nodeId} to be drained`, LIMIT_MS, async () => {
      const isDraining = (await fetch(`${url}/health/ready`)).status === 503;
      const seen = await Promise.all(this.gateways.map((gateway) => statusAt(gateway.url)));
      return isDraining && seen.every(({ membership }) => membership[nodeId]?.marks.includes('draining'))
        ? true
        : undefined;
    });
  }

  /** Stopped and started again, from that build and on the same data. Resolves when every member is well. */
  async restart(node: Place | Seat, build: string): Promise<void> {
    if (node instanceof Place) {
      await node.stop();
      await node.start(build);
    } else {
      await node.stop();
      node.build = build;
      await this.group.start(node);
    }
    await this.well();
  }

  /** Ids of the log records of a service that consumers have stored, as often as they are there. */
  async storedIds(service: string): Promise<readonly string[]> {
    const ids: string[] = [];
    let cursor = '';
    do {
      const answer = await fetch(`${this.consumers[0]?.url}/logs?service=${service}&limit=${PAGE}${cursor}`);
      const { items, nextCursor } = (await answer.json()) as {
        readonly items: readonly { readonly id: string }[];
        readonly nextCursor: string | null;
      };
      ids.push(...items.map(({ id }) => id));
      cursor = nextCursor === null ? '' : `&cursor=${encodeURIComponent(nextCursor)}`;
    } while (cursor !== '');
    return ids;
  }

  /** What `muster status` and `muster raft status` call well, as every coordinator sees it. */
  async well(): Promise<void> {
    const nodeIds = [...this.group.seats, ...this.places].map(({ nodeId }) => nodeId);
    let odd = 'nobody answered';
    await until('all members to be well', LIMIT_MS, async () => {
      const seen = await Promise.all(this.group.urls.map(statusAt));
      odd = nodeIds
        .map((nodeId) => `${nodeId} ${seen.map(({ membership }) => membership[nodeId]?.status ?? 'unknown').join('/')}`)
        .filter((line) => !/ (HEALTHY|DEGRADED)(\/(HEALTHY|DEGRADED))*$/.test(line))
        .join(', ');
      const isOfOneMind = seen.every(({ hasQuorum, leaderId }) => hasQuorum && leaderId === seen[0]?.leaderId);
      return odd === '' && isOfOneMind ? true : undefined;
    }).catch((error: unknown) => {
      const said = this.group.seats.map(({ nodeId, output }) => `${nodeId} said: ${output || 'nothing'}`);
      throw new Error(`${String(error)}; last seen: ${odd}\n${said.join('\n')}`);
    });
  }

  async stop(): Promise<void> {
    await Promise.all(this.places.map((place) => place.stop().catch(() => undefined)));
    await this.group.stop();
    await this.database?.drop();
    rmSync(this.data, { recursive: true, force: true });
  }
}

async function statusAt(url: string): Promise<ClusterStatus> {
  const answer = await fetch(`${url}/cluster/status`, { signal: AbortSignal.timeout(ASK_MS_MAX) });
  return clusterStatusSchema.parse(await answer.json());
}

/** An earlier fleet may have marked the topics as its own. A prefix would not help, because the first release has none. */
async function releaseTopics(brokers: string): Promise<void> {
  const admin = new kafkajs.Kafka({ brokers: brokers.split(','), logLevel: kafkajs.logLevel.NOTHING }).admin();
  const group = 'coordinator-_owner';
  try {
    await admin.connect();
    if ((await admin.listGroups()).groups.some(({ groupId }) => groupId === group)) await admin.deleteGroups([group]);
  } finally {
    await admin.disconnect();
  }
}
