/** Processor time of the watch: from outside over many groups, and inside a consumer. */
import { setTimeout as pause } from 'node:timers/promises';
import type { Agent } from '@muster/agent';
import kafkajs, { type Broker, type Cluster, type ConsumerRunConfig, type EachMessagePayload } from 'kafkajs';
import { machineConditions } from '../conditions.js';
import { type BenchReport, type BenchResult, spread } from '../report.js';
import { records, Stage } from './stage.js';

const PARTITIONS = Array.from({ length: 50 }, (_, partition) => partition);
const TOPICS = Array.from({ length: 10 }, (_, at) => `topic-${at}`);
const MEASURED_MS = 30_000;
const CALLS = 1_000_000;

async function cpuMsOf(work: () => Promise<unknown>): Promise<number> {
  const before = process.cpuUsage();
  await work();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1000;
}

export async function cost({ groups }: { readonly groups: number }): Promise<BenchReport> {
  const conditions = { ...machineConditions(), topics: TOPICS.length };
  const stage = await Stage.open(Object.fromEntries(TOPICS.map((topic) => [topic, PARTITIONS.length])));
  try {
    const agent = await stage.agent();
    const inside = await perRecord(stage, agent);
    agent.stop();
    await makeGroups(stage, groups);
    stage.watchFromOutside();
    await pause(17_500);
    const value = (100 * (await cpuMsOf(() => pause(MEASURED_MS)))) / MEASURED_MS;
    const n = [...stage.judge.groups.values()]
      .flatMap((judge) => judge.partitions())
      .filter(({ owner, lagRecords }) => owner !== null && lagRecords !== null).length;
    const outside = {
      case: `from outside, ${groups} groups`,
      metric: 'whole process; n: partitions',
      unit: '% of a core',
      n,
      value,
    };
    return { bench: 'consumers-cost', conditions, results: [inside, outside] };
  } finally {
    await stage.close();
  }
}

/** Compares the wrapped handler with the bare one. With real fetches, noise would hide the difference. */
async function perRecord(stage: Stage, agent: Agent): Promise<BenchResult> {
  const bare: ConsumerRunConfig = { eachMessage: () => Promise.resolve() };
  let watched = bare;
  const consumer = stage.kafka.consumer({ groupId: 'cost' });
  consumer.run = (config = {}) => Promise.resolve(void (watched = config));
  agent.watchConsumer(consumer);
  await consumer.run(bare);
  const payloads = PARTITIONS.map(
    (partition) => ({ topic: 'orders', partition, message: { offset: `12345678${partition}` } }) as EachMessagePayload,
  );
  const calls = ({ eachMessage }: ConsumerRunConfig) =>
    cpuMsOf(async () => {
      for (let call = 0; call < CALLS; call++) await eachMessage?.(payloads[call % payloads.length]!);
    });
  const samples: number[] = [];
  for (let run = 0; run < 5; run++) samples.push((((await calls(watched)) - (await calls(bare))) * 1e6) / CALLS);
  return { case: 'from inside', metric: 'added to each record', unit: 'ns', ...spread(samples) };
}

interface JoiningBroker extends Broker {
  joinGroup(request: object): Promise<{ generationId: number; memberId: string }>;
  syncGroup(request: object): Promise<unknown>;
}

/** Each group gets a member that holds all partitions and has committed, without a thousand consumers in this process. */
async function makeGroups(stage: Stage, groups: number): Promise<void> {
  const { MemberAssignment, MemberMetadata } = kafkajs.AssignerProtocol;
  const producer = stage.kafka.producer();
  await producer.connect();
  for (const topic of TOPICS) await producer.send({ topic, messages: records(10 * PARTITIONS.length) });
  await producer.disconnect();
  // An assigner is the public way to get at a kafkajs connection.
  const given = Promise.withResolvers<Cluster>();
  stage.kafka.consumer({
    groupId: 'cost',
    partitionAssigners: [
      (parts) => {
        given.resolve(parts.cluster);
        return kafkajs.PartitionAssigners.roundRobin(parts);
      },
    ],
  });
  const cluster = await given.promise;
  await cluster.connect();
  await cluster.refreshMetadata();
  const broker = (await cluster.findGroupCoordinator({ groupId: 'cost' })) as JoiningBroker;
  const plain = { version: 0, userData: Buffer.alloc(0) };
  for (let at = 0; at < groups; at++) {
    const [groupId, topic] = [`group-${at}`, TOPICS[at % TOPICS.length]!];
    const groupProtocols = [{ name: 'range', metadata: MemberMetadata.encode({ ...plain, topics: [topic] }) }];
    const { generationId, memberId } = await broker.joinGroup({
      groupId,
      sessionTimeout: 600_000,
      rebalanceTimeout: 60_000,
      groupProtocols,
    });
    const memberAssignment = MemberAssignment.encode({ ...plain, assignment: { [topic]: PARTITIONS } });
    await broker.syncGroup({ groupId, generationId, memberId, groupAssignment: [{ memberId, memberAssignment }] });
    const partitions = PARTITIONS.map((partition) => ({ partition, offset: '5' }));
    await broker.offsetCommit({ groupId, groupGenerationId: generationId, memberId, topics: [{ topic, partitions }] });
  }
  await cluster.disconnect();
}
