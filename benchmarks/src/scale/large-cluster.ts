/** Coordinators and a gateway as shipped, on the embedded bus or on Kafka, with simulated members. */
import { randomUUID } from 'node:crypto';
import { rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { CoordinatorGroup, programOf, ROOT, scratchFolder, type Seat, Service, until } from '@muster/test-cluster';
import { freePort } from '@muster/testing';
import { printProgress } from '../progress.js';
import { nodeIdOf } from '../sample-beat.js';
import type { FleetSetup } from './fleet.js';

/** Members of one fleet process, which needs three open files for each. */
const FLEET_MAX = 5000;
/** The coordinators and the gateway are members too. */
export const SERVICES = 4;
/** Coordinators whose lanes carry checks. Both ends of 30,000 checked lanes are more than two cores can run. */
export const CHECKED = availableParallelism() >= 4 ? 3 : 1;
export const WAIT_MS_MAX = 300_000;

export interface LargeClusterOptions {
  readonly beats: Pick<FleetSetup, 'compact' | 'calls' | 'hasServices' | 'isBunched'>;
  /** Default: 3. */
  readonly coordinators?: number;
  /** The `host:port` of Kafka's brokers, with commas between. Default: an embedded bus. */
  readonly kafkaUrl?: string | undefined;
  /** The folder of the build that coordinators and gateway start from. Default: this one. */
  readonly build?: string;
  /** So many of the members live in a process of their own, which can be harmed. */
  readonly victims?: number;
}

export class LargeCluster {
  readonly gateway: Service;
  readonly victims: ReadonlySet<string>;
  private readonly fleets: Service[] = [];
  private readonly data = scratchFolder('scale');

  private constructor(
    readonly group: CoordinatorGroup,
    readonly gatewayUrl: string,
    readonly members: number,
    { beats, build = ROOT, victims = 0 }: LargeClusterOptions,
    prefix: string | undefined,
  ) {
    const { busUrl, urls: coordinators } = group;
    this.gateway = Service.start('gateway', [programOf('gateway', build)], {
      MUSTER_NODE_ID: 'gateway-1',
      MUSTER_NODE_DATA_DIR: this.data,
      MUSTER_NODE_ADVERTISE_HOST: '127.0.0.1',
      MUSTER_HTTP_HOST: '127.0.0.1',
      MUSTER_HTTP_PORT: new URL(gatewayUrl).port,
      MUSTER_BUS_URL: busUrl,
      ...(prefix && { MUSTER_KAFKA_PREFIX: prefix }),
      MUSTER_CLUSTER_COORDINATORS: coordinators.join(','),
      MUSTER_LOG_LEVEL: 'warn',
    });
    const checked = coordinators.slice(0, CHECKED);
    const startFleet = (from: number, count: number): void => {
      const setup: FleetSetup = { from, count, busUrl, prefix, coordinators, checked, ...beats };
      this.fleets.push(Service.start('fleet', [join(import.meta.dirname, 'fleet.js'), JSON.stringify(setup)], {}));
    };
    const spared = members - SERVICES - victims;
    for (let from = 0; from < spared; from += FLEET_MAX) startFleet(from, Math.min(FLEET_MAX, spared - from));
    if (victims > 0) startFleet(spared, victims);
    this.victims = new Set(Array.from({ length: victims }, (_, at) => nodeIdOf(spared + at)));
  }

  static async start(members: number, options: LargeClusterOptions): Promise<LargeCluster> {
    const { coordinators: count = 3, kafkaUrl, build } = options;
    const room = String(Math.max(10_000, members));
    // Each cluster has topics of its own, so several can use one Kafka.
    const prefix = kafkaUrl && `${randomUUID().slice(0, 8)}.`;
    const env = {
      MUSTER_COORDINATOR_MEMBERS_MAX: room,
      MUSTER_COORDINATOR_LANES_MAX: room,
      ...(prefix && { MUSTER_KAFKA_PREFIX: prefix }),
    };
    const busUrl = kafkaUrl && `kafka://${kafkaUrl}`;
    const group = await CoordinatorGroup.start({ count, isApart: false, env, build, busUrl, startMsMax: WAIT_MS_MAX });
    return new LargeCluster(group, `http://127.0.0.1:${await freePort()}`, members, options, prefix);
  }

  /** As the gateway sees it. */
  async healthy(): Promise<number> {
    const answer = await fetch(`${this.gatewayUrl}/cluster/status?limit=0`, {
      signal: AbortSignal.timeout(WAIT_MS_MAX),
    });
    return ((await answer.json()) as { healthyNodes?: number }).healthyNodes ?? 0;
  }

  /** Waits until the simulated members are HEALTHY and have a lane to `seat`. Returns the number of its lanes. */
  async complete(seat: Seat): Promise<number> {
    const wanted = this.members - SERVICES;
    let [healthy, lanes] = [0, 0];
    const poll = async (): Promise<number | undefined> => {
      healthy = await this.healthy();
      printProgress(`scale: waiting for all members: ${healthy} HEALTHY, ${lanes} lanes`);
      if (healthy < wanted) return undefined;
      lanes = await gaugeOf(seat, 'coordinator_lanes_open');
      if (lanes >= wanted) return lanes;
      this.redial(true);
      return undefined;
    };
    return until(`${this.members} members`, WAIT_MS_MAX, poll, 2000).catch((error: unknown) => {
      const said = [seat, ...this.fleets].map(({ output }) => output.slice(-1000)).join('\n');
      throw new Error(`${String(error)}: ${healthy} HEALTHY, ${lanes} lanes (is ulimit -Hn 16,000 or more?)\n${said}`);
    });
  }

  /** Lets the members open their lost lanes again. Agents of earlier releases do not spread out. */
  redial(spreads: boolean): void {
    for (const fleet of this.fleets) fleet.child.kill(spreads ? 'SIGUSR2' : 'SIGHUP');
  }

  /** Lets half of the services fail. */
  fail(): void {
    for (const fleet of this.fleets) fleet.child.kill('SIGWINCH');
  }

  /** Switches the members between beating one by one and in bunches. */
  switchArrivals(): void {
    for (const fleet of this.fleets) fleet.child.kill('SIGALRM');
  }

  harmVictims(signal: NodeJS.Signals): void {
    if (this.victims.size > 0) this.fleets.at(-1)!.child.kill(signal);
  }

  async stop(): Promise<void> {
    await Promise.all([this.gateway, ...this.group.seats, ...this.fleets].map((one) => one.stop('SIGKILL')));
    await this.group.stop();
    rmSync(this.data, { recursive: true, force: true });
  }
}

export async function gaugeOf({ url }: Seat, name: string): Promise<number> {
  const text = await (await fetch(`${url}/metrics`, { signal: AbortSignal.timeout(WAIT_MS_MAX) })).text();
  return Number(new RegExp(`^${name}.* (\\d+)$`, 'm').exec(text)?.[1]);
}
