/** What surrounds the programs of `fleet`: their pods and Services, and the servers that a fault needs. */
import { HUB_ADDRESS, type OwnHost } from '@muster/test-cluster';
import { TestAuthority } from '@muster/testing';
import type { Env, Repair } from '../deployment.js';
import type { Instance } from '../instance.js';
import type { Server } from '../servers.js';
import { startFlask, startNginx, startPgBouncer, startSentinels, startShards, startSquid } from './daemons.js';
import { type Daemon, NAMESPACE, Network } from './network.js';
import { type Answer, startVendors, VENDORS } from './vendors.js';

export type FleetPart = 'nginx' | 'python' | 'pgbouncer' | 'sidecar' | 'sentinel' | 'shards' | 'egress';

const FIRST_RELEASE = '6d4cf56db6';
export const MUSTER_HOST = 'muster.monitoring.svc.cluster.local';
export const ENTRY_URL = `http://${HUB_ADDRESS}`;
const NODE_COUNT = 3;

interface Pod {
  readonly url: string;
  readonly nodeId: string;
  readonly before: readonly string[];
  readonly env: Env;
}

export class Fleet {
  /** The keys of the problems that blame each party. */
  readonly keys: Record<string, string[]> = { dns: ['dependency/dns'], muster: ['cluster/silence', 'zone/default'] };
  /** What a message may call the node of a cluster that a fault stops. */
  nodeNames: string[] | undefined;
  private readonly daemons = new Map<FleetPart, Daemon>();
  private readonly refusals = new Map<string, Answer>();
  private readonly pods: { readonly program: string; readonly host: OwnHost }[] = [];

  private constructor(
    readonly network: Network,
    private readonly parts: readonly FleetPart[],
    private readonly authority: TestAuthority,
  ) {}

  static async prepare(parts: readonly FleetPart[], database: Server): Promise<Fleet> {
    const network = await Network.start();
    const fleet = new Fleet(network, parts, await TestAuthority.create(network.folder));
    network.name(MUSTER_HOST, HUB_ADDRESS);
    fleet.know(
      'database',
      network.expose(['db', 'postgres.data.svc.cluster.local'], 5432, [new URL(database.url).host]),
    );
    const vendors = await startVendors(fleet.authority, fleet.refusals);
    for (const [party, names] of Object.entries(VENDORS))
      fleet.know(party, network.expose(names, 443, [vendors], '203.0.113'));
    return fleet;
  }

  /** With the tags that the chart's patch sets. Pods of different services share a node. */
  async addPod(program: string): Promise<Pod> {
    const host = await this.network.addHost();
    const count = this.pods.push({ program, host });
    const nodeId = `${program}-${count}`;
    const env = {
      MUSTER_NODE_TAGS: `pod=${nodeId},namespace=${NAMESPACE},host=node-${count % NODE_COUNT}`,
      MUSTER_NODE_ADVERTISE_HOST: host.address,
      MUSTER_RELEASE: FIRST_RELEASE,
      NODE_EXTRA_CA_CERTS: this.authority.caFile,
      ...(this.parts.includes('egress') && { EGRESS_URL: 'http://egress:3128' }),
    };
    return { url: `http://${host.address}:3000`, nodeId, before: host.before, env };
  }

  /** Makes these instances the endpoints of their Services. */
  publish(instances: readonly Instance[]): void {
    for (const [name, own] of Map.groupBy(instances, ({ program }) => program.name)) {
      if (name === 'web') this.network.route(HUB_ADDRESS, 80, own.map(endpointOf));
      else
        this.know(
          `address of ${name}`,
          this.network.expose([name === 'inventory' ? 'inventory-svc' : name], 80, own.map(endpointOf)),
        );
    }
  }

  /** Before the instances start. `folder` is where the application is installed. */
  async start(instances: readonly Instance[], folder: string): Promise<void> {
    const { network } = this;
    this.publish(instances);
    const stock = instances.filter(({ program }) => program.name === 'stock').map(endpointOf);
    const database = `db.${NAMESPACE}.svc.cluster.local`;
    const starts: Record<FleetPart, () => Promise<void>> = {
      nginx: async () =>
        this.expose('nginx', await startNginx(network, stock), ['internal-lb', 'prices.corp.internal'], 80),
      python: async () => this.expose('python', await startFlask(network, folder), ['quotes'], 80, 8000),
      pgbouncer: async () => this.expose('pgbouncer', await startPgBouncer(network, database), ['pgbouncer'], 5432),
      egress: async () => this.expose('egress', await startSquid(network), ['egress'], 3128),
      sidecar: async () => {
        for (const { program, host } of this.pods)
          if (program !== 'web') this.daemons.set('sidecar', await startPgBouncer(network, database, host));
        this.know('sidecar', ['localhost:5432']);
      },
      sentinel: async () => {
        const primary = await startSentinels(network);
        this.cluster('sentinel', primary, 'redis-0', [
          ...network.placesOf('redis-', 6379),
          ...network.placesOf('sentinel-', 26379),
        ]);
      },
      shards: async () => {
        const shards = await startShards(network);
        this.cluster('shards', shards[1]!, 'shard-1', network.placesOf('shard-', 6379));
      },
    };
    for (const part of this.parts) await starts[part]();
  }

  /** Of a part with several, the one that a fault stops. */
  daemon(part: FleetPart): Daemon {
    const daemon = this.daemons.get(part);
    if (daemon === undefined) throw new Error(`the fleet was started without ${part}`);
    return daemon;
  }

  refuse(vendor: keyof typeof VENDORS, answer: Answer): Repair {
    for (const name of VENDORS[vendor]) this.refusals.set(name, answer);
    return () => this.refusals.clear();
  }

  private expose(part: FleetPart, daemon: Daemon, names: readonly string[], port: number, targetPort = port): void {
    this.daemons.set(part, daemon);
    this.know(part, this.network.expose(names, port, [`${daemon.address}:${targetPort}`]));
  }

  private cluster(part: FleetPart, failing: Daemon, name: string, places: readonly string[]): void {
    this.daemons.set(part, failing);
    this.nodeNames = [name, failing.address];
    this.know(part, places);
  }

  private know(party: string, places: readonly string[]): void {
    this.keys[party] = places.map((place) => `dependency/${place}`);
  }
}

const endpointOf = ({ url }: Instance): string => new URL(url).host;
