/** Members are killed during each kind of overload: how soon they are out, and what is wrongly said of the others. */
import { setTimeout as pause } from 'node:timers/promises';
import type { Member } from '@muster/test-cluster';
import { machineConditions } from '../conditions.js';
import { load as requests } from '../gateway/load.js';
import { printLine } from '../progress.js';
import { type BenchReport, type BenchResult, spread } from '../report.js';
import { type Load, LOADS } from './loads.js';
import { type Stage, startStage, WAIT_MS_MAX } from './stage.js';

export interface OverloadOptions {
  readonly only?: readonly string[];
  readonly seconds: number;
  readonly kills: number;
  readonly peer: boolean;
}

const REQUESTS_PER_SECOND = 20;

export async function overload(options: OverloadOptions): Promise<BenchReport> {
  const { only = Object.keys(LOADS), seconds, kills, peer } = options;
  const unknown = only.find((key) => !Object.hasOwn(LOADS, key));
  if (unknown !== undefined) throw new Error(`'${unknown}' is none of ${Object.keys(LOADS).join(', ')}`);
  const conditions = { ...machineConditions(), 'seconds of each load': seconds };
  const ends: (() => unknown)[] = [];
  const results: BenchResult[] = [];
  try {
    const stage = await startStage(peer, (end) => ends.unshift(end));
    for (const [key, load] of Object.entries(LOADS).filter(([one]) => only.includes(one))) {
      const victims = await Promise.all(Array.from({ length: kills }, (_, at) => stage.join(`victim-${key}-${at}`)));
      printLine(`overload: ${load.name}`);
      const rows = await play(stage, load, victims, seconds);
      for (const { metric, value, max, peer: of = '' } of rows)
        printLine(`  ${metric}: ${(value ?? max)?.toFixed(1)} ${of}`);
      results.push(...rows.map((row) => ({ case: load.name, ...row })));
    }
  } finally {
    for (const end of ends) await end();
  }
  return { bench: 'overload', conditions, results };
}

type Row = Omit<BenchResult, 'case'>;
const counted = (metric: string, value: number, unit = 'count'): Row => ({ metric, unit, n: 1, value });

async function play(stage: Stage, load: Load, victims: readonly Member[], seconds: number): Promise<Row[]> {
  const { cluster, verdicts, steady, gatewayUrl } = stage;
  const leader = await cluster.group.leader(WAIT_MS_MAX);
  const { term } = await leader.raft();
  const end = await load.begin(stage, leader, victims);
  const [sinceMs, messageCount] = [performance.now(), cluster.messages.length];
  const killed = killInTurn(load.hasPeer ? stage : { verdicts, consul: null }, victims, seconds);
  const [answers, rates, kills] = await Promise.all([
    requests(`${gatewayUrl}/api/logs`, REQUESTS_PER_SECOND, seconds),
    pause(seconds * 1000).then(end),
    killed,
  ]);
  const living = [...steady, ...cluster.group.seats].map(({ nodeId }) => nodeId);
  await verdicts.untilHealthy([...living, 'gateway-1'], WAIT_MS_MAX);
  const status = await cluster.status();
  const recoverySeconds = (performance.now() - sinceMs) / 1000 - seconds;
  const wrong = verdicts.wrong().filter(({ atMs }) => atMs >= sinceMs);
  for (const { nodeId, status: to, reason } of wrong.slice(0, 10)) printLine(`  ${nodeId} ${to}: ${reason}`);
  // A coordinator that stands still is rightly suspected, and gets no requests anyway.
  const out = new Set(wrong.map(({ nodeId }) => nodeId).filter((nodeId) => nodeId !== leader.nodeId));
  const opened = cluster.messages
    .slice(messageCount)
    .flat()
    .filter(({ change }) => change === 'opened');
  const others = opened.filter(({ nodeIds }) => !nodeIds.some((nodeId) => nodeId.startsWith('victim-')));
  for (const { key, title } of others) printLine(`  message ${key}: ${title}`);
  const ofServices = others.filter(
    ({ key }) => !['service/coordinator', 'cluster/behind', 'cluster/majority', 'cluster/bus'].includes(key),
  );
  const revived = victims.filter(({ nodeId }) =>
    verdicts.turnsOf(nodeId, sinceMs).some((one) => one.status === 'JOINING'),
  );
  return [
    ...kills,
    counted('false DOWN', wrong.filter((one) => one.status === 'DOWN').length),
    counted('healthy members out of routing', out.size),
    counted('killed members that came back', revived.length),
    counted('messages about healthy services', ofServices.length),
    { ...counted('failed requests', answers.filter(({ fault }) => fault !== '').length), n: answers.length },
    counted('elections', status.term - term),
    counted('all HEALTHY after the load', recoverySeconds, 's'),
    ...Object.entries(rates ?? {}).map(([name, rate]) => counted(`reads: ${name}`, Number(rate), '1/s')),
  ];
}

/** Spreads the kills over the load. The live view of the gateway is what routing and discovery read. */
async function killInTurn(
  { verdicts, consul }: Pick<Stage, 'verdicts' | 'consul'>,
  victims: readonly Member[],
  seconds: number,
): Promise<Row[]> {
  const kill = async (victim: Member, at: number): Promise<readonly [number, number]> => {
    const ofPeer = consul?.registry.untilPassing(victim.nodeId, 0).catch(() => Infinity);
    await pause(((at + 1) * seconds * 1000) / (victims.length + 1) + Math.random() * 1000);
    verdicts.expect(victim.nodeId);
    const killedMs = performance.now();
    victim.kill();
    const { atMs } = await verdicts.down(victim.nodeId, killedMs, WAIT_MS_MAX);
    return [(atMs - killedMs) / 1000, (((await ofPeer) ?? NaN) - killedMs) / 1000];
  };
  const times = await Promise.all(victims.map(kill));
  const row = (at: 0 | 1): Row => ({ metric: 'kill -9 to out', unit: 's', ...spread(times.map((one) => one[at])) });
  const peer = consul?.registry.peer;
  return peer === undefined ? [row(0)] : [row(0), { ...row(1), peer }];
}
