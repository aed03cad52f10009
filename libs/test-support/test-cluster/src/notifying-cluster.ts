/** Three coordinators whose webhook messages are recorded, and the incidents that they have to report. */
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { type ClusterStatus, type MemberStatus, type Notification, notificationSchema } from '@muster/contracts';
import { Inbox, launch } from '@muster/testing';
import { CoordinatorGroup, type CoordinatorGroupOptions } from './coordinator-group.js';
import type { CrowdMember, CrowdCommand } from './crowd.js';
import { ROOT, until } from './service.js';

const CROWD_PROGRAM = join(ROOT, 'libs', 'test-support', 'test-cluster', 'dist', 'crowd.js');
const WAIT_MS = 90_000;

export type Notified = Notification['data']['problems'][number] & { readonly atUnixMs: number };

export interface Crowd {
  readonly child: ChildProcess;
  readonly members: readonly CrowdMember[];
  send(command: CrowdCommand): void;
}

/** A change that two messages have named, with their indexes. */
interface Repeat {
  readonly id: string;
  readonly index: number;
  readonly earlierIndex: number;
}

export class NotifyingCluster {
  private readonly crowds: Crowd[] = [];
  /** The last message of each killed leader, by its index in `messages`. */
  private readonly lastBeforeKill = new Set<number>();

  private constructor(
    readonly group: CoordinatorGroup,
    readonly inbox: Inbox,
  ) {}

  static async start(
    env: Readonly<Record<string, string>> = {},
    more: Pick<CoordinatorGroupOptions, 'busUrl' | 'envOf'> = {},
  ): Promise<NotifyingCluster> {
    const inbox = await Inbox.open();
    const options = { count: 3, isApart: false, env: { MUSTER_NOTIFY_WEBHOOK_URL: `${inbox.url}/hook`, ...env } };
    const group = await CoordinatorGroup.start({ ...options, ...more }).catch(async (error: unknown) => {
      await inbox.close();
      throw error;
    });
    return new NotifyingCluster(group, inbox);
  }

  /** The changes in each message, oldest first. */
  get messages(): Notified[][] {
    return this.inbox
      .at('/hook')
      .map(({ text, atUnixMs }) =>
        notificationSchema.parse(JSON.parse(text)).data.problems.map((one) => ({ ...one, atUnixMs })),
      );
  }

  untilNotified(change: Notified['change'], key: string, from = 0): Promise<Notified> {
    const find = async (): Promise<Notified | undefined> =>
      this.messages
        .slice(from)
        .flat()
        .find((one) => one.change === change && one.key === key);
    return until(`'${change} ${key}' to be told`, WAIT_MS, find).catch((error: unknown) => {
      const sent = this.messages.flat().map((one) => `${one.change} ${one.key}: ${one.title}`);
      throw new Error(`${String(error)}; sent: ${sent.join('; ') || 'nothing'}`);
    });
  }

  /** Starts the members in one process, and waits until they are HEALTHY. */
  async gather(members: readonly CrowdMember[], coordinators = this.group.urls): Promise<Crowd> {
    const child = launch(process.execPath, [CROWD_PROGRAM], { stdio: ['ignore', 'ignore', 'inherit', 'ipc'] });
    const crowd = { child, members, send: (command: CrowdCommand) => void child.send(command) };
    this.crowds.push(crowd);
    await once(child, 'message', { signal: AbortSignal.timeout(WAIT_MS) });
    crowd.send({ kind: 'join', members, coordinators });
    await this.untilAll(members, 'HEALTHY');
    return crowd;
  }

  /** The cluster status according to the leader. */
  async status(): Promise<ClusterStatus> {
    const { url } = await this.group.leader(WAIT_MS);
    return (await (await fetch(`${url}/cluster/status`)).json()) as ClusterStatus;
  }

  /** Resolves with the time of the first of these verdicts. */
  untilAll(members: readonly Pick<CrowdMember, 'nodeId'>[], wanted: MemberStatus): Promise<number> {
    const poll = async (): Promise<number | undefined> => {
      const { membership } = await this.status();
      const records = members.map(({ nodeId }) => membership[nodeId]);
      if (!records.every((record) => record?.status === wanted)) return undefined;
      return Math.min(...records.map((record) => record?.changedAtUnixMs ?? 0));
    };
    return until(`${members.length} members to be ${wanted}`, WAIT_MS, poll, 200);
  }

  /** Restarts each member of the crowd in order, and then each coordinator. */
  async rollOut(crowd: Crowd): Promise<void> {
    for (const member of crowd.members) {
      crowd.send({ kind: 'leave', nodeId: member.nodeId });
      await this.untilAll([member], 'LEFT');
      crowd.send({ kind: 'join', members: [member], coordinators: this.group.urls });
      await this.untilAll([member], 'HEALTHY');
    }
    for (const seat of this.group.seats) {
      await seat.stop();
      await this.untilAll([seat], 'LEFT');
      await this.group.start(seat);
      await this.untilAll([seat], 'HEALTHY');
    }
  }

  /** Kills the leader with SIGKILL, and starts it again once another one leads. */
  async killLeader(): Promise<void> {
    const leader = await this.group.leader(WAIT_MS);
    await leader.stop('SIGKILL');
    this.lastBeforeKill.add(this.messages.length - 1);
    await this.group.leader(WAIT_MS);
    await this.group.start(leader);
    await until(`${leader.nodeId} to follow`, WAIT_MS, async () => (await leader.raft()).hasQuorum || undefined);
  }

  /** How often a message has repeated a change of an earlier one. */
  get repeatedCount(): number {
    return new Set(this.findRepeats().map(({ index }) => index)).size;
  }

  /**
   * The changes that were sent again without need. Only the last message of a killed leader may be repeated, because
   * a leader records each message before it sends the next.
   */
  get needlessRepeats(): string[] {
    return this.findRepeats().flatMap(({ id, earlierIndex }) => (this.lastBeforeKill.has(earlierIndex) ? [] : id));
  }

  async stop(): Promise<void> {
    for (const { child } of this.crowds) child.kill('SIGKILL');
    await this.group.stop();
    await this.inbox.close();
  }

  private findRepeats(): Repeat[] {
    const lastSent = new Map<string, number>();
    return this.messages.flatMap((message, index) =>
      message.flatMap(({ change, key, openedAtUnixMs }) => {
        const id = `${change} ${key} ${openedAtUnixMs}`;
        const earlierIndex = lastSent.get(id);
        lastSent.set(id, index);
        return earlierIndex === undefined ? [] : { id, index, earlierIndex };
      }),
    );
  }
}

/** `count` members of ten services. */
export const membersOfZone = (zone: string, count: number): CrowdMember[] =>
  Array.from({ length: count }, (_, at) => ({ nodeId: `${zone}-${at}`, service: `service-${at % 10}`, zone }));
