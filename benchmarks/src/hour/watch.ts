/** Reads what the judge needs from the running cluster. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import {
  clusterProblemsSchema,
  type ClusterStatus,
  isMemberEvent,
  LOGS_TOPIC,
  notificationSchema,
} from '@muster/contracts';
import { programOf, until } from '@muster/test-cluster';
import kafkajs from 'kafkajs';
import { memoryOf, queuedMsOf } from '../processes.js';
import { eventsSince } from '../soak.js';
import type { Change, MemorySample, Seen, Wait } from './judge.js';
import { READERS, type Stage } from './stage.js';

export const PRESENT = ['HEALTHY', 'DEGRADED', 'JOINING'];
const ASK_MS_MAX = 10_000;
const LEADER_MS_MAX = 60_000;

export class Watch {
  readonly changes: Change[] = [];
  readonly memory: MemorySample[] = [];
  readonly waits: Wait[] = [];
  readonly members: readonly string[];
  private readonly firstSeenMs = new Map<string, number>();
  private readonly queuedMs = new Map<number, number>();
  private since = 0;

  constructor(private readonly stage: Stage) {
    this.members = stage.targets.filter(({ member }) => member !== undefined).map(({ name }) => name);
  }

  /** From the agreed log, so that no verdict is missed while a gateway or a coordinator is away. Returns the new ones. */
  async readChanges(): Promise<readonly Change[]> {
    const read = async (): ReturnType<typeof eventsSince> => eventsSince(await this.leaderUrl(), this.since);
    const { events, nextSince } = await until('the events', LEADER_MS_MAX, read, 500);
    this.since = nextSince;
    const changes = events
      .filter(isMemberEvent)
      .filter(({ data }) => data.from !== data.to)
      .map(
        ({
          data: {
            member: { nodeId, status, reason, reasonFacts, changedAtUnixMs },
          },
        }) => ({ nodeId, status, reason, reasonFacts, atUnixMs: changedAtUnixMs }),
      );
    this.changes.push(...changes);
    return changes;
  }

  /** Call it only between faults. Returns the new samples. */
  sampleMemory(): readonly MemorySample[] {
    const countBefore = this.memory.length;
    const nowMs = performance.now();
    for (const { name, member, crashes = [] } of this.stage.targets) {
      if (member === undefined) continue;
      const process = `${name} (pid ${member.pid})`;
      const firstMs = this.firstSeenMs.get(process) ?? nowMs;
      this.firstSeenMs.set(process, firstMs);
      try {
        this.memory.push({ process, ageMs: nowMs - firstMs, bytes: memoryOf(member.pid).anonymousBytes });
      } catch (error) {
        // An instance of the shop may be waiting for its restart. Every other member has to run.
        if (crashes.length === 0) throw error;
      }
    }
    return this.memory.slice(countBefore);
  }

  /** Notes how long each member has waited for a processor since the last call. */
  sampleWaits(): void {
    for (const { name, member } of this.stage.targets) {
      if (member === undefined) continue;
      try {
        const queuedMs = queuedMsOf(member.pid);
        const forMs = queuedMs - (this.queuedMs.get(member.pid) ?? queuedMs);
        this.queuedMs.set(member.pid, queuedMs);
        this.waits.push({ nodeId: name, forMs, untilUnixMs: Date.now() });
      } catch {
        // It was killed.
      }
    }
  }

  /** The members whose status is none of `wanted`, each with its reason. */
  async membersNot(wanted: readonly string[], among = this.members): Promise<string[]> {
    const { membership } = (await this.ask('status')) as ClusterStatus;
    return among
      .filter((name) => !wanted.includes(membership[name]?.status ?? 'unknown'))
      .map(
        (name) =>
          `${name} is ${membership[name]?.status ?? 'unknown'}: ${membership[name]?.reason ?? 'it never joined'}`,
      );
  }

  /** The members that the cluster does not see, and the gateways that are not ready. */
  async away(): Promise<string[]> {
    const gateways = this.stage.gateways.map(async (url) => {
      const answer = await fetch(`${url}/health/ready`, { signal: AbortSignal.timeout(ASK_MS_MAX) });
      const text = await answer.text();
      return answer.ok ? [] : [`${url} is not ready: ${text}`];
    });
    const lists = await Promise.all([this.membersNot(PRESENT), ...gateways]);
    return lists.flat();
  }

  async openProblems(): Promise<string[]> {
    const { problems } = clusterProblemsSchema.parse(await this.ask('problems'));
    return problems.map(({ key, title }) => `${key} is open: ${title}`);
  }

  get notifications(): Seen['notifications'] {
    return this.stage.inbox.received.flatMap(({ text, atUnixMs }) =>
      notificationSchema.parse(JSON.parse(text)).data.problems.map((one) => ({ ...one, receivedUnixMs: atUnixMs })),
    );
  }

  /** The log records beyond what the readers have committed, as the brokers say. */
  async unread(): Promise<number> {
    const admin = new kafkajs.Kafka({ brokers: [...this.stage.brokers], logLevel: kafkajs.logLevel.NOTHING }).admin();
    await admin.connect();
    try {
      const ends = await admin.fetchTopicOffsets(LOGS_TOPIC.name);
      const [read] = await admin.fetchOffsets({ groupId: READERS, topics: [LOGS_TOPIC.name] });
      const sum = (all: readonly { readonly offset: string }[]): number =>
        all.reduce((total, { offset }) => total + Math.max(0, Number(offset)), 0);
      return sum(ends) - sum(read?.partitions ?? []);
    } finally {
      await admin.disconnect();
    }
  }

  /** Saves the last ten minutes for `muster replay`. Returns what the command says. */
  async record(file: string): Promise<string> {
    const command = [programOf('cli'), 'problems', '--record', file, '--url', await this.leaderUrl()];
    return (await promisify(execFile)(process.execPath, command, { timeout: LEADER_MS_MAX })).stdout.trim();
  }

  private async leaderUrl(): Promise<string> {
    return (await this.stage.group.leader(LEADER_MS_MAX)).url;
  }

  private async ask(what: string): Promise<unknown> {
    const url = `${await this.leaderUrl()}/cluster/${what}`;
    return (await fetch(url, { signal: AbortSignal.timeout(ASK_MS_MAX) })).json();
  }
}
