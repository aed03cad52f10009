/**
 * Three coordinators in this process, on one bus in memory: one Raft group, formed and led. Everything ends with
 * `close`.
 */
import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Agent } from '@muster/agent';
import {
  type ClusterEvent,
  clusterEventSchema,
  type ClusterStatus,
  clusterStatusSchema,
  EVENTS_TOPIC,
} from '@muster/contracts';
import type { RaftGroup } from '@muster/raft-node';
import { type RunningService, startService } from '@muster/service-host';
import { eventually, freePort, until } from '@muster/testing';
import { Cluster } from '../src/agreement/cluster.js';
import { coordinatorService } from '../src/coordinator-service.js';
import { RAFT_CONTROL } from '../src/leader/raft-control.js';
import { MemoryBus } from './memory-bus.js';
import { currentTimers, eventuallyInTime, hurried, syncTimeWith } from './time.js';

export interface Place {
  readonly nodeId: string;
  readonly url: string;
  readonly service: RunningService;
  readonly group: RaftGroup;
  readonly cluster: Cluster;
  readonly status: () => Promise<ClusterStatus>;
}

/** Another suite's coordinators may get an address that one of these left, and must not know the secret. */
export const TRIO_SECRET = `known to three coordinators: ${randomUUID()}`;
const FOUNDERS = ['c1', 'c2', 'c3'];
const LIMIT_MS = 45_000;
/**
 * Detection is five to ten times as fast as by default. A leader survives a one-second stall of its disk or thread, so
 * that only the tests change the leader.
 */
const FAST = {
  MUSTER_HTTP_HOST: '127.0.0.1',
  MUSTER_HTTP_PORT: '0',
  MUSTER_RAFT_HOST: '127.0.0.1',
  MUSTER_RAFT_EXPECT: '3',
  MUSTER_RAFT_ELECTION_TIMEOUT_MS: '2000',
  MUSTER_CLUSTER_SECRET: TRIO_SECRET,
  MUSTER_HEARTBEAT_INTERVAL_MS: '100',
  MUSTER_FAILURE_TIMEOUT_MS: '1500',
  MUSTER_STABILISATION_PERIOD_MS: '1000',
  // Chance decides who leads, so one coordinator may be cut off in several tests of a file. Damping would hold it back.
  MUSTER_FLAP_SUPPRESS: '100',
  MUSTER_LOG_LEVEL: 'silent',
};

export class CoordinatorTrio {
  readonly bus = new MemoryBus();
  readonly places = new Map<string, Place>();
  /** Why members failed, if any did. */
  readonly failed: string[] = [];
  /** Coordinators that are expected to fail, such as a removed one. */
  readonly mayFail = new Set<string>();
  private readonly folder = mkdtempSync(join(tmpdir(), 'muster-trio-'));
  private readonly gone = new Set<string>();

  static async start(env: Readonly<Record<string, string>> = {}): Promise<CoordinatorTrio> {
    const trio = new CoordinatorTrio();
    const opened = await Promise.allSettled(FOUNDERS.map((nodeId) => trio.open(nodeId, env)));
    try {
      for (const one of opened) if (one.status === 'rejected') throw one.reason;
      await trio.leader();
      return trio;
    } catch (error) {
      // Coordinators that did start would outlive the test and keep the process alive.
      await trio.close().catch(() => {});
      throw error;
    }
  }

  /** Starts a new coordinator, or restarts an earlier one. */
  async open(nodeId: string, env: Readonly<Record<string, string>> = {}): Promise<Place> {
    const service = await startService(
      coordinatorService(
        {
          ...FAST,
          // Not port 0: forming a group releases and rebinds the port, and an ephemeral one might be taken meanwhile.
          MUSTER_RAFT_PORT: String(await freePort()),
          MUSTER_NODE_ID: nodeId,
          MUSTER_NODE_DATA_DIR: this.folder,
          ...env,
        },
        {
          bus: this.bus,
          timers: currentTimers(),
          onFailed: (reason) => void (this.mayFail.has(nodeId) || this.failed.push(`${nodeId}: ${reason}`)),
          discover: () => Promise.resolve(this.urls()),
        },
      ),
    );
    syncTimeWith(service);
    const url = `http://127.0.0.1:${service.port}`;
    const place = {
      nodeId,
      url,
      service,
      group: service.app.get<RaftGroup>(RAFT_CONTROL),
      cluster: service.app.get(Cluster),
      status: async () => clusterStatusSchema.parse(await (await fetch(`${url}/cluster/status`)).json()),
    };
    this.places.set(nodeId, place);
    this.gone.delete(nodeId);
    return place;
  }

  urls(): string[] {
    return [...this.places.values()].map(({ url }) => url);
  }

  /** Waits for a leader that all remaining coordinators know. */
  async leader(): Promise<Place> {
    const there = [...this.places.values()].filter(({ nodeId }) => !this.gone.has(nodeId));
    const led = await eventually(
      'one leads, and all know it',
      () =>
        there.find(
          (place) =>
            place.cluster.leaderState().isLeader &&
            there.every(({ group }) => group.status().leaderId === place.nodeId),
        ),
      (found) => found !== undefined,
      LIMIT_MS,
    );
    if (led === undefined) throw new Error('nobody leads');
    return led;
  }

  /** Lets another one lead, in as many tries as a busy machine takes; resolves with who leads then, known to all. */
  async handOver(to?: Place): Promise<Place> {
    const from = await this.leader();
    return until('another one leads', async () => {
      const leader = await this.leader();
      if (to === undefined ? leader !== from : leader === to) return leader;
      await leader.group.transfer(to?.nodeId).catch(() => undefined);
      return null;
    });
  }

  others(than: Place): [Place, Place] {
    const [one, other] = [...this.places.values()].filter(({ nodeId }) => nodeId !== than.nodeId);
    if (one === undefined || other === undefined) throw new Error('there are no two others');
    return [one, other];
  }

  /** Takes a coordinator out of touch with the others, as a cut cable would: it goes on in every other way. */
  async cutOff(place: Place): Promise<void> {
    this.gone.add(place.nodeId);
    await place.group.stop();
  }

  /** Shuts down gracefully, as on SIGTERM. */
  async end(place: Place): Promise<void> {
    this.gone.add(place.nodeId);
    this.places.delete(place.nodeId);
    await place.service.close();
  }

  /** Restarts the founders that a test has ended or cut off, and ends all others. Resolves when the three are HEALTHY. */
  async mend(): Promise<void> {
    const ending = [...this.places.values()].filter(
      ({ nodeId }) => this.gone.has(nodeId) || !FOUNDERS.includes(nodeId),
    );
    await hurried(Promise.all(ending.map((place) => this.end(place))));
    await Promise.all(FOUNDERS.filter((nodeId) => this.gone.has(nodeId)).map((nodeId) => this.open(nodeId)));
    const leader = await this.leader();
    for (const { nodeId, service } of this.places.values()) {
      const { incarnation } = service.app.get(Agent);
      await eventuallyInTime(
        `${nodeId} is HEALTHY again`,
        () => leader.cluster.membership.member(nodeId)?.record,
        (record) => record?.status === 'HEALTHY' && record.incarnation === incarnation,
      );
    }
  }

  /** All that were published, repetitions included. */
  events(): ClusterEvent[] {
    return this.bus
      .records(EVENTS_TOPIC.name)
      .map(({ value }) => clusterEventSchema.parse(JSON.parse(new TextDecoder().decode(value ?? new Uint8Array()))));
  }

  until(place: Place, nodeId: string, wanted: string): Promise<ClusterStatus> {
    return eventuallyInTime(
      `${nodeId} is ${wanted} at ${place.nodeId}`,
      place.status,
      (seen) => seen.membership[nodeId]?.status === wanted,
      LIMIT_MS,
    );
  }

  async close(): Promise<void> {
    await hurried(Promise.all([...this.places.values()].map(({ service }) => service.close())));
    rmSync(this.folder, { recursive: true });
    if (this.failed.length > 0) throw new Error(`members failed: ${this.failed.join('; ')}`);
  }
}
