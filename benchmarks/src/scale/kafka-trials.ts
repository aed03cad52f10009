/**
 * Trials on real Kafka, with members that behave like agents. With a past release, `arrivals` runs both builds at the
 * same time, and the other trials run them one after the other.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { ROOT, until } from '@muster/test-cluster';
import { KafkaCluster } from '@muster/test-servers';
import { machineConditions } from '../conditions.js';
import { built } from '../intake.js';
import { threadsOf } from '../processes.js';
import { printLine } from '../progress.js';
import { type BenchResult, spread, spreadWithInterval } from '../report.js';
import { LargeCluster, WAIT_MS_MAX } from './large-cluster.js';
import { type Transition, Transitions } from './transitions.js';

type Row = Omit<BenchResult, 'case'>;

export interface KafkaTrialOptions {
  readonly seconds: number;
  readonly compact: boolean;
  readonly coordinators: number;
  readonly light: boolean;
  readonly release?: string | undefined;
}

interface Subject {
  readonly peer: string | undefined;
  readonly start: (victims: number, coordinators?: number) => Promise<LargeCluster>;
}

const ROUNDS = 7;
const VICTIMS = 20;
const WARM_UP_MS = 20_000;
const SETTLE_MS = 5000;
const AWAY_MS = 60_000;
const RETURN_MS = 30_000;
/** Members that are not DOWN by then are counted as left over. */
const VERDICTS_MS_MAX = 100_000;

export async function startKafka(brokerCount: number, cleanup: AsyncDisposableStack): Promise<KafkaCluster> {
  const hosts = Array.from({ length: brokerCount }, () => ({ address: '127.0.0.1', before: [] }));
  const kafka = cleanup.adopt(await KafkaCluster.prepare(process.env, hosts), (own) => own.stop());
  await Promise.all(kafka.brokers.map((broker) => broker.start()));
  return kafka;
}

export async function playTrial(
  trial: string,
  kafka: KafkaCluster,
  members: number,
  { seconds, compact, light, release, coordinators: usualCount }: KafkaTrialOptions,
): Promise<Row[]> {
  const isLight = light && trial !== 'arrivals';
  const subjects = [undefined, ...(release === undefined ? [] : [release])].map((peer) => ({
    peer,
    start: (victims: number, coordinators = usualCount) =>
      LargeCluster.start(members, {
        beats: { compact, calls: !isLight, hasServices: true, isBunched: isLight },
        kafkaUrl: kafka.url,
        build: peer === undefined ? ROOT : built(peer),
        coordinators,
        victims,
      }),
  }));
  if (trial === 'arrivals') return compareArrivals(subjects, seconds);
  const rows: Row[] = [];
  for (const { peer, start } of subjects) {
    await using cleanup = new AsyncDisposableStack();
    const cluster = await settled(start(trial === 'brokers-away' ? VICTIMS : Math.floor(members / 2)), cleanup);
    const own = await (trial === 'brokers-away' ? sendBrokersAway(cluster, kafka) : killHalf(cluster, trial, kafka));
    printLine(`scale: ${trial} of ${peer ?? 'this build'}, at a load of ${machineConditions()['load before']}`);
    rows.push(...own.map((row) => ({ ...row, metric: `${trial}: ${row.metric}`, peer })));
  }
  return rows;
}

async function settled(starting: Promise<LargeCluster>, cleanup: AsyncDisposableStack): Promise<LargeCluster> {
  const cluster = cleanup.adopt(await starting, (own) => own.stop());
  await cluster.complete(await cluster.group.leader(WAIT_MS_MAX));
  await sleep(SETTLE_MS);
  return cluster;
}

/** Resolves with the share of a core in percent. */
async function measureShare({ group }: LargeCluster, seconds: number): Promise<number> {
  const readSeconds = (): number => threadsOf(group.seats[0]!.pid).reduce((sum, it) => sum + it.cpuSeconds, 0);
  await sleep(500);
  const [before, fromMs] = [readSeconds(), performance.now()];
  await sleep(1000 * seconds);
  return (100_000 * (readSeconds() - before)) / (performance.now() - fromMs);
}

/** One coordinator gets the same heartbeats spread and bunched, in turns. Then a few members freeze, and are killed. */
async function compareArrivals(subjects: readonly Subject[], seconds: number): Promise<Row[]> {
  await using cleanup = new AsyncDisposableStack();
  const clusters: LargeCluster[] = [];
  for (const { start } of subjects) clusters.push(await settled(start(VICTIMS, 1), cleanup));
  await sleep(WARM_UP_MS);
  const measureAndSwitch = async (cluster: LargeCluster): Promise<number> => {
    const share = await measureShare(cluster, seconds);
    cluster.switchArrivals();
    return share;
  };
  const play = async (cluster: LargeCluster, at: number): Promise<Row[]> => {
    const rounds: [spread: number, bunched: number][] = [];
    while (rounds.length < ROUNDS) rounds.push([await measureAndSwitch(cluster), await measureAndSwitch(cluster)]);
    await sleep(SETTLE_MS);
    const rows = [
      { metric: 'spread heartbeats, of one core', unit: '%', ...spreadWithInterval(rounds.map(([own]) => own)) },
      { metric: 'bunched heartbeats, of one core', unit: '%', ...spreadWithInterval(rounds.map(([, own]) => own)) },
      { metric: 'spread against bunched', unit: 'ratio', ...spreadWithInterval(rounds.map(([a, b]) => a / b)) },
      ...(await harmVictims(cluster, 'SIGSTOP', 'SUSPECT')),
      ...(await harmVictims(cluster, 'SIGKILL', 'DOWN')),
    ];
    return rows.map((row) => ({ ...row, peer: subjects[at]!.peer }));
  };
  return (await Promise.all(clusters.map(play))).flat();
}

const follow = async ({ group }: LargeCluster): Promise<Transitions> =>
  Transitions.fromNow(await group.leader(WAIT_MS_MAX));

async function harmVictims(cluster: LargeCluster, signal: NodeJS.Signals, wanted: Transition['to']): Promise<Row[]> {
  const transitions = await follow(cluster);
  const listJudged = (): Transition[] =>
    transitions.firsts(({ nodeId, to }) => to === wanted && cluster.victims.has(nodeId));
  const harmedAtUnixMs = Date.now();
  cluster.harmVictims(signal);
  const isOver = async (): Promise<true | undefined> => {
    await transitions.read();
    return listJudged().length === cluster.victims.size || Date.now() - harmedAtUnixMs > VERDICTS_MS_MAX || undefined;
  };
  await until(`the victims are ${wanted}`, WAIT_MS_MAX, isOver, 1000);
  await sleep(SETTLE_MS);
  await transitions.read();
  const timesMs = listJudged().map(({ atUnixMs }) => atUnixMs - harmedAtUnixMs);
  return [
    ...(timesMs.length > 0 ? [{ metric: `${signal} to ${wanted}`, unit: 'ms', ...spread(timesMs) }] : []),
    { metric: `${signal}, never ${wanted}`, unit: 'count', n: 1, value: cluster.victims.size - timesMs.length },
    ...countFalseVerdicts(signal, transitions, (nodeId) => !cluster.victims.has(nodeId)),
  ];
}

const countFalseVerdicts = (name: string, transitions: Transitions, isAlive: (nodeId: string) => boolean): Row[] =>
  (['SUSPECT', 'DOWN'] as const).map((status) => {
    const wrong = transitions.firsts(({ nodeId, to }) => to === status && isAlive(nodeId));
    for (const { nodeId, reason } of wrong.slice(0, 3))
      printLine(`scale: ${nodeId} lives, and was ${status}: ${reason}`);
    return { metric: `${name}, living members ${status}`, unit: 'count', n: 1, value: wrong.length };
  });

/** With `half-killed-on-lanes` the brokers are gone first, so the direct lanes carry every heartbeat. */
async function killHalf(cluster: LargeCluster, trial: string, { brokers }: KafkaCluster): Promise<Row[]> {
  if (trial === 'half-killed') return harmVictims(cluster, 'SIGKILL', 'DOWN');
  await Promise.all(brokers.map((broker) => broker.end('SIGKILL')));
  await sleep(WARM_UP_MS);
  const rows = await harmVictims(cluster, 'SIGKILL', 'DOWN');
  await cluster.stop();
  await Promise.all(brokers.map((broker) => broker.start()));
  return rows;
}

/** All brokers are killed, and return after a minute. The victims are killed as soon as the brokers serve again. */
async function sendBrokersAway(cluster: LargeCluster, { brokers }: KafkaCluster): Promise<Row[]> {
  const transitions = await follow(cluster);
  await Promise.all(brokers.map((broker) => broker.end('SIGKILL')));
  await sleep(AWAY_MS);
  await Promise.all(brokers.map((broker) => broker.start()));
  const rows = await harmVictims(cluster, 'SIGKILL', 'DOWN');
  await sleep(RETURN_MS);
  await transitions.read();
  return [...rows, ...countFalseVerdicts('in all', transitions, (nodeId) => !cluster.victims.has(nodeId))];
}
