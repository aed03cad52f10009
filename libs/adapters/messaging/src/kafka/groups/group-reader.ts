/** Queries the brokers of one Kafka cluster for all consumer groups. Joins no group; only `remove` changes anything. */
import type { Doubt, GroupReading, KafkaReading, PartitionReading, Removal } from '@muster/consumption';
import type { Cluster } from 'kafkajs';
import { busSettings, type MessageBusOptions } from '../../shared/options.js';
import type { FencedClient } from '../fenced-client.js';
import { brokerOf } from '../internals/brokers.js';
import { clusterOf } from '../internals/clusters.js';
import { busErrorOf, RIGHTS_HINT, withRemedy } from '../kafka-errors.js';
import { KafkaLink } from '../kafka-link.js';
import { GROUPS_PER_BROKER_MAX, groupsOf, type ListedGroup } from './broker-groups.js';
import { PartitionLogs } from './partition-logs.js';
import { removeMember } from './remove-member.js';

interface Session {
  readonly client: FencedClient;
  readonly cluster: Cluster;
  readonly logs: PartitionLogs;
}

const PEEKS_AT_ONCE = 10;

export class GroupReader {
  readonly #link: KafkaLink;
  #session: Session | null = null;
  #isComplete = true;

  /** `asksRights`: each reading says whether members of the group may be removed. */
  constructor(
    brokers: readonly string[],
    options: MessageBusOptions,
    private readonly asksRights = false,
  ) {
    this.#link = new KafkaLink(brokers, busSettings(options), () => undefined);
  }

  /** Polls the brokers once. Never rejects: errors are part of the result. */
  async read(): Promise<KafkaReading> {
    try {
      const reading = await this.#read(await this.#open());
      this.#isComplete = reading.isComplete;
      return reading;
    } catch (error) {
      this.#drop();
      return { groups: [], isComplete: false, problem: problemOf(error, 'asking the brokers') };
    }
  }

  /** Inspects the logs of the partitions in doubt. Never rejects: unresolved ones come up again in the next round. */
  async resolve(doubts: readonly Doubt[]): Promise<void> {
    for (let at = 0; at < doubts.length && this.#session !== null; at += PEEKS_AT_ONCE) {
      const { logs } = this.#session;
      await Promise.allSettled(doubts.slice(at, at + PEEKS_AT_ONCE).map((doubt) => logs.resolve(doubt)));
    }
  }

  /** Uses the connections of `read`. Rejects when another attempt may succeed. */
  async remove(group: string, memberId: string): Promise<Removal> {
    if (this.#session === null) throw new Error('the brokers are not connected');
    return removeMember(this.#session.cluster, group, memberId);
  }

  close(): void {
    this.#link.close();
    this.#drop();
  }

  async #open(): Promise<Session> {
    const link = this.#link;
    await link.untilDecided(link.settings.requestTimeoutMs);
    if (this.#isComplete && this.#session?.cluster.getNodeIds().length === link.brokerFacts().count)
      return this.#session;
    this.#drop();
    const client = await link.client({ initialRetryTime: 50, maxRetryTime: 200, retries: link.brokers.length });
    if (!link.isUp()) throw link.downError();
    const cluster = clusterOf(client.kafka);
    const session = (this.#session = { client, cluster, logs: new PartitionLogs(cluster) });
    await cluster.connect();
    await cluster.refreshMetadata();
    return session;
  }

  async #read({ cluster, logs }: Session): Promise<KafkaReading> {
    const library = await this.#link.library();
    const problems: string[] = [];
    const answers = new Map<number, ListedGroup[]>();
    const ask = async (nodeId: number): Promise<void> => {
      try {
        answers.set(nodeId, await groupsOf(await brokerOf(cluster, nodeId), library, this.asksRights));
      } catch (error) {
        problems.push(problemOf(error, `broker ${nodeId}`));
      }
    };
    await Promise.all(cluster.getNodeIds().map(Number).map(ask));
    const listed = [...answers.values()].flat();
    const [answering] = answers.keys();
    if (answering !== undefined)
      await logs.read(new Set(listed.flatMap(({ topics }) => [...topics.keys()])), answering);
    return {
      groups: listed.map((group) => withLogs(group, logs)),
      isComplete: problems.length === 0,
      problem: problems[0] ?? limitOf([...answers.values()]),
    };
  }

  #drop(): void {
    this.#session?.cluster.disconnect().catch(() => undefined);
    this.#session?.client.retire();
    this.#session = null;
  }
}

const problemOf = (error: unknown, doing: string): string => withRemedy(busErrorOf(error, doing).message);

function limitOf(answers: readonly ListedGroup[][]): string {
  // Brokers silently omit groups that this client may not describe.
  if (answers.every(({ length }) => length === 0))
    return `no consumer group is visible: there is none, or Describe is not allowed on any. ${RIGHTS_HINT}`;
  const isCut = answers.some(({ length }) => length === GROUPS_PER_BROKER_MAX);
  return isCut ? `only the first ${GROUPS_PER_BROKER_MAX} groups of each broker are watched` : '';
}

function withLogs({ topics, ...group }: ListedGroup, logs: PartitionLogs): GroupReading {
  const partitions: PartitionReading[] = [];
  for (const [topic, places] of topics)
    places.forEach(({ committed, owner, awaited }, partition) =>
      partitions.push({ topic, partition, committed, owner, awaited, log: logs.of(topic, partition) }),
    );
  return { ...group, partitions };
}
