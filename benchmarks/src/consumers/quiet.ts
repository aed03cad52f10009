/** Runs varied healthy consumers through rebalances and broker restarts: every "stuck" is a false alarm. */
import { setTimeout as pause } from 'node:timers/promises';
import type { ConsumerRunConfig } from 'kafkajs';
import { machineConditions } from '../conditions.js';
import { printLine } from '../progress.js';
import type { BenchReport } from '../report.js';
import { records, Stage } from './stage.js';

const QUICK: ConsumerRunConfig = { eachMessage: () => Promise.resolve() };
/** This group hangs at the end, to prove that both detectors still work. */
const CONTROL = 'control';

export async function quiet({ minutes }: { readonly minutes: number }): Promise<BenchReport> {
  const conditions = machineConditions();
  const stage = await Stage.open({ steady: 4, rare: 1, bursts: 2, transactions: 1 });
  const counts = { rebalances: 0, 'broker restarts': 0 };
  let hangs = false;
  try {
    await produce(stage);
    await consume(stage, () => counts.rebalances++);
    await stage.consume(
      await stage.agent(),
      'steady',
      { groupId: CONTROL, sessionTimeout: 300_000 },
      {
        eachMessage: () => (hangs ? new Promise(() => undefined) : Promise.resolve()),
      },
    );
    stage.watchFromOutside();
    for (let minute = 1; minute <= minutes; minute++) {
      const restarts = minute % 8 === 3 && minute < minutes - 2;
      await Promise.all([
        pause(60_000),
        restarts ? stage.broker.restart(counts['broker restarts']++ % 2 === 0 ? 'SIGTERM' : 'SIGKILL') : null,
      ]);
      const states = [...stage.judge.groups.values()].map((judge) => `${judge.group} ${judge.summary().state}`);
      printLine(`minute ${minute}${restarts ? ', broker restarted' : ''}: ${states.join(', ')}`);
    }
    const sides = Object.entries(stage.named).map(([side, named]) => ({ side, named, wrong: named.size }));
    hangs = true;
    for (let s = 0; s < 300 && !sides.every(({ named }) => named.has(CONTROL)); s++) await pause(1000);
    const results = sides.flatMap(({ side, named, wrong }) => [
      {
        case: `from ${side}`,
        metric: 'healthy, called stuck',
        unit: 'groups',
        n: stage.judge.groups.size,
        value: wrong,
      },
      {
        case: `from ${side}`,
        metric: 'hung at the end, found',
        unit: 'groups',
        n: 1,
        value: Number(named.has(CONTROL)),
      },
    ]);
    return { bench: 'consumers-quiet', conditions: { ...conditions, minutes, ...counts }, results };
  } finally {
    await stage.close();
  }
}

async function produce(stage: Stage): Promise<void> {
  const producer = stage.kafka.producer();
  await producer.connect();
  stage.every(1000, () => producer.send({ topic: 'steady', messages: records(8) }));
  stage.every(200_000, () => producer.send({ topic: 'rare', messages: records(2) }));
  stage.every(170_000, () => producer.send({ topic: 'bursts', messages: records(2000) }));
  let turn = 0;
  stage.every(45_000, async () => {
    const writer = stage.kafka.producer({ transactionalId: 'bench', idempotent: true, maxInFlightRequests: 1 });
    try {
      await writer.connect();
      const transaction = await writer.transaction();
      await transaction.send({ topic: 'transactions', messages: records(5) });
      await (turn++ % 6 === 0 ? transaction.commit() : transaction.abort());
    } finally {
      await writer.disconnect();
    }
  });
}

async function consume(stage: Stage, onRebalance: () => void): Promise<void> {
  const agent = await stage.agent();
  const join = (groupId: string, topic: string, run = QUICK) => stage.consume(agent, topic, { groupId }, run);
  await join('rare', 'rare');
  await join('bursts', 'bursts', { eachMessage: () => pause(25) });
  await join('long-batches', 'bursts', { eachBatch: ({ batch }) => pause(15 * batch.messages.length) });
  const exact = await join('transactions', 'transactions', {
    autoCommit: false,
    eachMessage: ({ topic, partition, message }): Promise<void> =>
      exact.commitOffsets([{ topic, partition, offset: String(Number(message.offset) + 1) }]),
  });
  const pausing = await join('pausing', 'steady');
  stage.groupsWithAgent.add('pausing');
  stage.every(180_000, async () => {
    await pause(60_000);
    pausing.pause([{ topic: 'steady' }]);
    await pause(60_000);
    pausing.resume([{ topic: 'steady' }]);
  });
  const staying = await join('rebalancing', 'steady');
  staying.on(staying.events.GROUP_JOIN, onRebalance);
  stage.every(100_000, async () => {
    const visitor = await join('rebalancing', 'steady');
    await pause(45_000);
    await visitor.disconnect();
  });
}
