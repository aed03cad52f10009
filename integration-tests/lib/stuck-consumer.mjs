/**
 * The member that stuck-consumer.sh lets hang, and the clock on those who notice. Each line that it prints begins with
 * `title`, `kept`, `broken` or `note`.
 *
 *   stuck-consumer.mjs GATEWAY BUS_URL STUCK_MS_MAX HOLD_SECONDS
 */
import { setTimeout as pause } from 'node:timers/promises';
import { Agent } from '@muster/agent';
import { verdictSentence } from '@muster/explain';
import { createMessageBus } from '@muster/messaging';

const [gateway, busUrl, stuckMsMax, holdS] = process.argv.slice(2);
const TOPIC = { name: 'muster.drill', partitionCount: 1, cleanup: 'delete', retentionMs: 3_600_000 };
const GROUP = 'muster-drill';
const WAIT_MS_MAX = 120_000;
/** A name that came back would be on trial first. */
const nodeId = `drill-${Date.now().toString(36).slice(-4)}`;

const read = async (path) =>
  (await fetch(`${gateway}/cluster/${path}`, { signal: AbortSignal.timeout(10_000) })).json();
const member = () => read(`members/${nodeId}`);
const seconds = (ms) => `${(ms / 1000).toFixed(1)} s`;

async function until(claim, look) {
  for (const endMs = performance.now() + WAIT_MS_MAX; performance.now() < endMs; await pause(100)) {
    const seen = await look();
    if (seen) return seen;
  }
  throw new Error(`not within ${seconds(WAIT_MS_MAX)}: ${claim}`);
}

let writing;
let gate = null;
let handled = 0;
let hungAtMs = null;
let noticedAtMs = null;
const quiet = () => {};
const warn = ({ cause }) => cause === 'hanging' && (noticedAtMs ??= performance.now());
const coordinators = Object.values((await read('status')).membership)
  .filter(({ service }) => service === 'coordinator')
  .map(({ httpUrl }) => httpUrl);
const bus = createMessageBus(busUrl, { clientId: nodeId });
const agent = new Agent({
  service: 'drill',
  nodeId,
  bus,
  coordinators,
  worker: false,
  logger: { debug: quiet, info: quiet, warn, error: quiet },
});
const write = () => bus.publish(TOPIC.name, [{ key: null, value: Buffer.from('drill') }]).catch(quiet);

async function onBatch({ records }) {
  if (gate !== null) hungAtMs ??= performance.now();
  await gate?.promise;
  handled += records.length;
}

async function drill() {
  await until(`${nodeId} is HEALTHY and reads`, async () => handled > 10 && (await member()).status === 'HEALTHY');
  console.log(`kept ${nodeId} is HEALTHY and reads ${TOPIC.name} in the group ${GROUP}`);

  console.log('title Its handler hangs; its heartbeats go on');
  gate = Promise.withResolvers();
  await until(`${nodeId} is DEGRADED as stuck`, async () => (await member()).reasonFacts?.fault?.kind === 'stuck');
  const tookMs = performance.now() - hungAtMs;
  const why = await read(`members/${nodeId}/why?consistency=leader`);
  console.log(`kept after ${seconds(noticedAtMs - hungAtMs)} its agent noticed`);
  if (tookMs > Number(stuckMsMax))
    throw new Error(`DEGRADED after ${seconds(tookMs)}; the limit is ${seconds(stuckMsMax)}`);
  console.log(
    `kept after ${seconds(tookMs)} ${(await read('status')).leaderId} had made it ${why.status}, and the gateway knew`,
  );
  console.log(`note ${verdictSentence(why, Date.now())}`);
  await until(
    'its group is listed as stuck',
    async () => (await read(`groups?group=${GROUP}`)).groups?.[0]?.state === 'stuck',
  );
  console.log(`kept the group ${GROUP} is listed as stuck`);
  await pause(Number(holdS) * 1000);

  console.log('title Its handler goes on');
  const freedAtMs = performance.now();
  clearInterval(writing);
  gate.resolve();
  await until(`${nodeId} is HEALTHY again`, async () => (await member()).status === 'HEALTHY');
  console.log(`kept after ${seconds(performance.now() - freedAtMs)} it is HEALTHY again`);
}

async function end(code) {
  gate?.resolve();
  await agent.leave();
  await bus.close();
  process.exit(code);
}

process.once('SIGINT', () => void end(130));
try {
  await bus.ensureTopics([TOPIC]);
  await agent.watchBus(bus)({ topics: [TOPIC.name], group: GROUP, from: 'latest', onBatch });
  await agent.start();
  writing = setInterval(() => void write(), 200);
  await drill();
  await end(0);
} catch (error) {
  console.log(`broken ${error.message}`);
  await end(1);
}
