/**
 * The consumers that hand-over.sh kills, and the clock on their partitions. Each line that it prints begins with
 * `title`, `kept`, `broken` or `note`.
 *
 *   hand-over.mjs GATEWAY BROKERS HAND_OVER_MS_MAX
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:net';
import { createInterface } from 'node:readline';
import { setTimeout as pause } from 'node:timers/promises';
import { Agent } from '@muster/agent';
import kafkajs from 'kafkajs';

const [gateway, brokers, handOverMsMax] = process.argv.slice(2);
const TOPIC = 'muster.drill.hand-over';
const PARTITIONS = [0, 1];
const WAIT_MS_MAX = 120_000;
/** A name that came back would be on trial first. */
const run = Date.now().toString(36).slice(-4);

/** This file may come through standard input, so its consumers are given as text. They end with it. */
const CONSUMER = `
  import { Agent } from '@muster/agent';
  import kafkajs from 'kafkajs';
  const { nodeId, groupId, brokers, topic, member } = JSON.parse(process.argv[1]);
  const agent = member && new Agent({ service: 'drill', nodeId, ...member, worker: false, logger: false });
  const consumer = new kafkajs.Kafka({ brokers, logLevel: kafkajs.logLevel.NOTHING }).consumer({ groupId });
  process.stdin.resume().once('end', () => Promise.all([agent?.leave(), consumer.disconnect()]).finally(process.exit));
  agent?.watchConsumer(consumer);
  await Promise.all([agent?.start(), consumer.connect()]);
  await consumer.subscribe({ topic });
  await consumer.run({ eachMessage: async ({ partition }) => console.log(String(partition)) });
`;

const read = async (path) =>
  (await fetch(`${gateway}/cluster/${path}`, { signal: AbortSignal.timeout(10_000) })).json();
const seconds = (ms) => `${(ms / 1000).toFixed(1)} s`;

async function until(claim, look, everyMs = 20) {
  for (const endMs = performance.now() + WAIT_MS_MAX; performance.now() < endMs; await pause(everyMs)) {
    const seen = await look();
    if (seen) return seen;
  }
  throw new Error(`not within ${seconds(WAIT_MS_MAX)}: ${claim}`);
}

/** `member`: options of its agent; without them it has none. */
function consumer(nodeId, groupId, member) {
  const settings = JSON.stringify({ nodeId, groupId, brokers: brokers.split(','), topic: TOPIC, member });
  const child = spawn(process.execPath, ['--no-warnings', '--input-type=module', '--eval', CONSUMER, settings], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const handledAtMs = new Map();
  createInterface(child.stdout).on('line', (partition) => handledAtMs.set(partition, performance.now()));
  return { nodeId, child, readSince: (sinceMs) => [...handledAtMs.values()].filter((atMs) => atMs > sinceMs).length };
}

/** Two consumers of one group, once each reads a partition. */
async function pair(name, member) {
  const both = ['a', 'b'].map((one) => consumer(`drill-${run}-${name}-${one}`, `muster-drill-${name}`, member));
  await until('each consumer reads one partition', () =>
    both.every((one) => one.readSince(performance.now() - 1000) === 1),
  );
  return both;
}

async function standstillMs([survivor, victim]) {
  const killedAtMs = performance.now();
  victim.child.kill('SIGKILL');
  await until('the survivor reads both partitions', () => survivor.readSince(killedAtMs) === PARTITIONS.length);
  return performance.now() - killedAtMs;
}

/** The address under which that server sees us. */
async function addressTowards({ hostname, port }) {
  const socket = connect(Number(port), hostname);
  await once(socket, 'connect', { signal: AbortSignal.timeout(10_000) });
  const { localAddress } = socket;
  socket.destroy();
  return localAddress;
}

/** Takes the name of the killed member and leaves in order, so that the drill leaves nobody DOWN. */
async function signOff(nodeId, coordinators) {
  const agent = new Agent({ service: 'drill', nodeId, coordinators, worker: false, logger: false });
  await agent.start();
  await until(`${nodeId} is back`, async () => (await read(`members/${nodeId}`)).status !== 'DOWN', 200);
  await agent.leave();
}

async function drill() {
  const { kafkas = [] } = await read('groups');
  if (!kafkas.some(({ handOver }) => handOver !== undefined))
    throw new Error('the hand-over is off: set groups.kafka and groups.removeCrashed at the coordinators');
  const members = Object.values((await read('status')).membership);
  const coordinators = members
    .filter(({ service, status }) => service === 'coordinator' && status === 'HEALTHY')
    .map(({ httpUrl }) => httpUrl);
  const probe = { host: await addressTowards(new URL(coordinators[0])) };
  const [watched, alone] = await Promise.all([pair('watched', { coordinators, probe }), pair('alone')]);
  const { nodeId } = watched[1];
  const isKnown = async () =>
    (await read('groups?group=muster-drill-watched')).groups?.[0]?.partitions?.some(
      ({ owner }) => owner?.nodeId === nodeId,
    );
  await until(`the leader knows which partition ${nodeId} holds`, isKnown, 500);
  console.log('kept two groups of two kafkajs consumers, with default settings, read a partition each');

  console.log('title A consumer with an agent is killed');
  const withMs = await standstillMs(watched);
  if (withMs > Number(handOverMsMax))
    throw new Error(`its partition was read again after ${seconds(withMs)}; the limit is ${seconds(handOverMsMax)}`);
  console.log(`kept after ${seconds(withMs)} its partition was read again`);
  console.log(`note \`muster events --node ${nodeId}\` shows the verdict and the removal`);

  console.log('title A consumer without an agent is killed: that is left to the broker');
  console.log(`note after ${seconds(await standstillMs(alone))} its partition was read again`);
  await signOff(nodeId, coordinators);
}

const kafka = new kafkajs.Kafka({ brokers: brokers.split(','), logLevel: kafkajs.logLevel.NOTHING });
const [admin, producer] = [
  kafka.admin(),
  kafka.producer({ createPartitioner: kafkajs.Partitioners.DefaultPartitioner }),
];
try {
  await Promise.all([admin.connect(), producer.connect()]);
  const configEntries = [{ name: 'retention.ms', value: '3600000' }];
  await admin.createTopics({
    waitForLeaders: false,
    topics: [{ topic: TOPIC, numPartitions: PARTITIONS.length, configEntries }],
  });
  const messages = PARTITIONS.map((partition) => ({ partition, value: 'drill' }));
  setInterval(() => void producer.send({ topic: TOPIC, messages }).catch(() => {}), 100);
  await drill();
  process.exit(0);
} catch (error) {
  console.log(`broken ${error.message}`);
  process.exit(1);
}
