/** Three coordinators, the embedded bus and a gateway as shipped, with simulated members. */
import { rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { CoordinatorGroup, programOf, scratchFolder, type Seat, Service, until } from '@muster/test-cluster';
import { freePort } from '@muster/testing';
import { printProgress } from '../progress.js';
import type { FleetSetup } from './fleet.js';

/** Members of one fleet process, which needs three open files for each. */
const FLEET_MAX = 5000;
/** The coordinators and the gateway are members too. */
export const SERVICES = 4;
/** Coordinators whose lanes carry checks. Both ends of 30,000 checked lanes are more than two cores can run. */
export const CHECKED = availableParallelism() >= 4 ? 3 : 1;
export const WAIT_MS_MAX = 300_000;

type Beats = Pick<FleetSetup, 'compact' | 'calls' | 'hasServices'>;

export class LargeCluster {
  readonly gateway: Service;
  private readonly fleets: Service[] = [];
  private readonly data = scratchFolder('scale');

  private constructor(
    readonly group: CoordinatorGroup,
    readonly gatewayUrl: string,
    readonly members: number,
    beats: Beats,
  ) {
    const { busUrl, urls: coordinators } = group;
    this.gateway = Service.start('gateway', [programOf('gateway')], {
      MUSTER_NODE_ID: 'gateway-1',
      MUSTER_NODE_DATA_DIR: this.data,
      MUSTER_NODE_ADVERTISE_HOST: '127.0.0.1',
      MUSTER_HTTP_HOST: '127.0.0.1',
      MUSTER_HTTP_PORT: new URL(gatewayUrl).port,
      MUSTER_BUS_URL: busUrl,
      MUSTER_CLUSTER_COORDINATORS: coordinators.join(','),
      MUSTER_LOG_LEVEL: 'warn',
    });
    for (let from = 0; from < members - SERVICES; from += FLEET_MAX) {
      const count = Math.min(FLEET_MAX, members - SERVICES - from);
      const setup: FleetSetup = {
        from,
        count,
        busUrl,
        coordinators,
        checked: coordinators.slice(0, CHECKED),
        ...beats,
      };
      this.fleets.push(Service.start('fleet', [join(import.meta.dirname, 'fleet.js'), JSON.stringify(setup)], {}));
    }
  }

  static async start(members: number, beats: Beats, coordinatorCount = 3): Promise<LargeCluster> {
    const room = String(Math.max(10_000, members));
    const env = { MUSTER_COORDINATOR_MEMBERS_MAX: room, MUSTER_COORDINATOR_LANES_MAX: room };
    const group = await CoordinatorGroup.start({ count: coordinatorCount, isApart: false, env });
    return new LargeCluster(group, `http://127.0.0.1:${await freePort()}`, members, beats);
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
