/** The hand-over on a busy machine. In each round, one consumer of every group is killed. */
import { loadavg } from 'node:os';
import { setTimeout as pause } from 'node:timers/promises';
import { until } from '@muster/test-cluster';
import { busyLoops } from '../busy-loops.js';
import { machineConditions } from '../conditions.js';
import { printLine } from '../progress.js';
import { type BenchReport, spread } from '../report.js';
import { type ConsumerProcess, HandOverStage, PARTITIONS, WITHIN_MS } from './hand-over-stage.js';

export interface BusyOptions {
  readonly loops: number;
  readonly groups: number;
  readonly rounds: number;
}

interface Pair {
  readonly survivor: ConsumerProcess;
  readonly victim: ConsumerProcess;
}

interface Trial {
  /** Null if it was left to the broker. */
  readonly removedS: number | null;
  readonly readS: number;
}

const LOOPBACK = '127.0.0.1';
const WRITE_EVERY_MS = 1000;
/** The loops run for this long before the first kill. They rest while consumers start, which would take minutes. */
const LEAD_MS = 5000;
const KILL_EVERY_MS = 500;
const GOAL_S = 10;

export async function busyHandOver({ loops, groups, rounds }: BusyOptions): Promise<BenchReport> {
  const conditions = { ...machineConditions(), 'busy loops': loops, groups: `${groups}, kafkajs and KIP-848 in turn` };
  const stage = await HandOverStage.open({ address: LOOPBACK, writeEveryMs: WRITE_EVERY_MS });
  const start = (at: number, round: number): ConsumerProcess =>
    stage.consumer({
      client: at % 2 === 0 ? 'kafkajs' : 'kip-848',
      host: LOOPBACK,
      groupId: `billing-${at}`,
      nodeId: `billing-${at}-${round}`,
    });
  const trials: Trial[] = [];
  try {
    const survivors = Array.from({ length: groups }, (_, at) => start(at, 0));
    for (let round = 1; round <= rounds; round++) {
      const pairs = survivors.map((survivor, at) => ({ survivor, victim: start(at, round) }));
      await Promise.all(pairs.map(({ victim }) => reads(victim, PARTITIONS / 2, 0)));
      await Promise.all(survivors.map((survivor) => reads(survivor, PARTITIONS / 2, performance.now())));
      const endLoops = busyLoops(loops);
      const killing = pairs.map((pair, at) => pause(LEAD_MS + at * KILL_EVERY_MS).then(() => kill(stage, pair)));
      trials.push(...(await Promise.all(killing).finally(endLoops)));
    }
  } finally {
    await stage.close();
  }
  const results = Object.entries({
    'removed from its group': trials.flatMap(({ removedS }) => removedS ?? []),
    'its partitions are read': trials.map(({ readS }) => readS),
  }).flatMap(([name, seconds]) => [
    {
      case: name,
      metric: `within ${GOAL_S} s`,
      unit: 'count',
      n: trials.length,
      value: seconds.filter((it) => it <= GOAL_S).length,
    },
    ...(seconds.length === 0 ? [] : [{ case: name, metric: 'from kill -9', unit: 's', ...spread(seconds) }]),
  ]);
  return {
    bench: 'consumers-handover-busy',
    conditions: { ...conditions, 'load after': loadavg()[0]!.toFixed(2) },
    results,
  };
}

const reads = (consumer: ConsumerProcess, partitions: number, sinceMs: number): Promise<true> =>
  until(`${consumer.service.name} to read ${partitions} partitions`, WITHIN_MS, () =>
    Promise.resolve(consumer.partitionsSince(sinceMs).length >= partitions || undefined),
  );

async function kill(stage: HandOverStage, { survivor, victim }: Pair): Promise<Trial> {
  const killedAtMs = performance.now();
  await victim.service.kill();
  await reads(survivor, PARTITIONS, killedAtMs);
  const readS = (performance.now() - killedAtMs) / 1000;
  const [removedS = null] = stage.removalsOf(victim).map((atMs) => (atMs - killedAtMs) / 1000);
  printLine(`${victim.service.name}: removed after ${removedS?.toFixed(1) ?? '–'} s, read after ${readS.toFixed(1)} s`);
  return { removedS, readS };
}
