/** Fifty groups on real Kafka. In five the handler hangs; in one, fetches get no answer while the broker is well. */
import { connect } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import kafkajs, { type Kafka } from 'kafkajs';
import { machineConditions } from '../conditions.js';
import { type BenchReport, type BenchResult, spread } from '../report.js';
import { records, Stage } from './stage.js';

const GROUPS = Array.from({ length: 50 }, (_, at) => `group-${at}`);
const CASES = { 'handler hangs': GROUPS.slice(0, 5), 'fetch loop dead': GROUPS.slice(5, 6) };
const FETCH_API_KEY = 1;

export async function found(): Promise<BenchReport> {
  const conditions = machineConditions();
  const stage = await Stage.open({ orders: 2 });
  const harmedAtMs = new Map<string, number>();
  try {
    const agents = [await stage.agent(), await stage.agent()];
    for (const [at, groupId] of GROUPS.entries()) {
      const isHarmed = (how: keyof typeof CASES) => harmedAtMs.has(groupId) && CASES[how].includes(groupId);
      const eachMessage = () => (isHarmed('handler hangs') ? new Promise<void>(() => undefined) : Promise.resolve());
      const kafka = losingFetches(stage.broker.url, () => isHarmed('fetch loop dead'));
      await stage.consume(agents[at % 2]!, 'orders', { groupId }, { eachMessage }, kafka);
    }
    const producer = stage.kafka.producer();
    await producer.connect();
    stage.every(500, () => producer.send({ topic: 'orders', messages: records(4) }));
    stage.watchFromOutside();
    await pause(30_000);
    // Spread the faults over one polling interval.
    for (const group of Object.values(CASES).flat())
      harmedAtMs.set(group, await pause(1100).then(() => performance.now()));
    await pause(40_000);
    const results = Object.entries(stage.named).flatMap(([side, named]): BenchResult[] => [
      ...Object.entries(CASES).map(([name, groups]) => ({
        case: name,
        metric: `named from ${side}`,
        unit: 's',
        ...spread(groups.map((group) => ((named.get(group) ?? Infinity) - harmedAtMs.get(group)!) / 1000)),
      })),
      {
        case: 'healthy',
        metric: `named from ${side}`,
        unit: 'groups',
        n: GROUPS.length - harmedAtMs.size,
        value: [...named.keys()].filter((group) => !harmedAtMs.has(group)).length,
      },
    ]);
    return { bench: 'consumers-found', conditions, results };
  } finally {
    await stage.close();
  }
}

function losingFetches(broker: string, isLosing: () => boolean): Kafka {
  return new kafkajs.Kafka({
    brokers: [broker],
    logLevel: kafkajs.logLevel.NOTHING,
    enforceRequestTimeout: false,
    socketFactory: ({ host, port, onConnect }) => {
      const socket = connect({ host, port }, onConnect);
      const write = socket.write.bind(socket);
      socket.write = (request: Buffer) => (isLosing() && request.readInt16BE(4) === FETCH_API_KEY) || write(request);
      return socket;
    },
  });
}
