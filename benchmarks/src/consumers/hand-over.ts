/** From `kill -9` of a consumer until another has handled a record of each of its partitions, with Muster and without. */
import { setTimeout as pause } from 'node:timers/promises';
import { until } from '@muster/test-cluster';
import { machineConditions } from '../conditions.js';
import { printLine } from '../progress.js';
import { type BenchReport, type BenchResult, spread } from '../report.js';
import type { ConsumerSettings } from './consumer-main.js';
import { HandOverStage, PARTITIONS, WITHIN_MS } from './hand-over-stage.js';

const CLIENTS = { kafkajs: 'kafkajs', 'kip-848': '@platformatic/kafka, KIP-848' } as const;
const LOOPBACK = '127.0.0.1';
const WRITE_EVERY_MS = 200;
/** Kills are spread evenly over the longest interval between a client's heartbeats. */
const HEARTBEAT_MS = 5000;
/** For the agent to report its member id. */
const SETTLE_MS = 2000;

export async function handOver({ trials }: { readonly trials: number }): Promise<BenchReport> {
  const conditions = {
    ...machineConditions(),
    kafka: 'three brokers with their defaults',
    groups: `two consumers with their defaults; ${PARTITIONS} partitions, each with a record every ${WRITE_EVERY_MS} ms`,
  };
  const stage = await HandOverStage.open({ address: LOOPBACK, writeEveryMs: WRITE_EVERY_MS });
  try {
    const cases = (['kafkajs', 'kip-848'] as const).flatMap((client) => [
      measure(stage, client, true, trials),
      measure(stage, client, false, Math.ceil(trials / 5)),
    ]);
    return { bench: 'consumers-handover', conditions, results: await Promise.all(cases) };
  } finally {
    await stage.close();
  }
}

async function measure(
  stage: HandOverStage,
  client: ConsumerSettings['client'],
  hasAgent: boolean,
  trials: number,
): Promise<BenchResult> {
  const groupId = `${client}-${hasAgent ? 'muster' : 'alone'}`;
  const survivor = stage.consumer({ client, groupId, host: LOOPBACK, nodeId: `${groupId}-0` }, hasAgent);
  const holds = (what: string, isSo: () => boolean) =>
    until(`${groupId}: ${what}`, WITHIN_MS, () => Promise.resolve(isSo() || undefined), 10);
  const seconds: number[] = [];
  for (let trial = 1; trial <= trials; trial++) {
    const victim = stage.consumer({ client, groupId, host: LOOPBACK, nodeId: `${groupId}-${trial}` }, hasAgent);
    await holds('both consumers read their share', () =>
      [survivor, victim].every((one) => one.partitionsSince(performance.now() - 1000).length === PARTITIONS / 2),
    );
    await pause(SETTLE_MS + (HEARTBEAT_MS * (trial - 0.5)) / trials);
    const killedAtMs = performance.now();
    await victim.service.kill();
    await holds('the survivor reads all', () => survivor.partitionsSince(killedAtMs).length === PARTITIONS);
    seconds.push((performance.now() - killedAtMs) / 1000);
    printLine(`${groupId}: trial ${trial} of ${trials}: ${seconds.at(-1)?.toFixed(1)} s`);
  }
  const name = `${CLIENTS[client]}, ${hasAgent ? 'with the hand-over' : 'left to the broker'}`;
  return { case: name, metric: 'from kill -9 until its partitions are read', unit: 's', ...spread(seconds) };
}
