/** The kinds of overload. */
import { type Member, membersOfZone, type Seat } from '@muster/test-cluster';
import { Cable } from '@muster/testing';
import { busyLoops } from '../busy-loops.js';
import type { FloodRates } from './flood-main.js';
import { flood } from './flood.js';
import type { Stage } from './stage.js';

type End = () => void | Promise<FloodRates | void>;

export interface Load {
  readonly name: string;
  /** Consul bears the same load. */
  readonly hasPeer?: true;
  begin(stage: Stage, leader: Seat, victims: readonly Member[]): End | Promise<End>;
}

/** They share one thread, which has to open all lanes and answer all probes within a probe's time limit. */
const RECONNECTING_COUNT = 50;

/** Lets processes run for a part of each period, as a CPU limit does. */
function throttle(processes: readonly Pick<Member, 'pause' | 'resume'>[], runMs: number, periodMs: number): End {
  let timer: NodeJS.Timeout;
  const turn = (isRunning: boolean): void => {
    for (const one of processes) one[isRunning ? 'resume' : 'pause']();
    timer = setTimeout(turn, isRunning ? runMs : periodMs - runMs, !isRunning);
  };
  turn(false);
  return () => {
    clearTimeout(timer);
    for (const one of processes) one.resume();
  };
}

async function reconnect({ cluster }: Stage): Promise<End> {
  const cables = cluster.group.urls.map((url) => new Cable(new URL(url)));
  await Promise.all(cables.map((cable) => cable.mend()));
  const urls = cables.map(({ port }) => `http://127.0.0.1:${port}`);
  const { child } = await cluster.gather(membersOfZone('crowd', RECONNECTING_COUNT), urls);
  child.once('exit', () => cables.forEach((cable) => cable.cut()));
  const closeAll = (): void =>
    cables.forEach((cable) => {
      cable.cut();
      void cable.mend();
    });
  const timer = setInterval(closeAll, 7000);
  return () => clearInterval(timer);
}

/** The last one leaves its members behind. */
export const LOADS: Readonly<Record<string, Load>> = {
  leader: {
    name: 'the leader runs for 5 ms in 100',
    hasPeer: true,
    begin: ({ consul }, leader) => throttle(consul === null ? [leader] : [leader, consul.agent], 5, 100),
  },
  members: {
    name: 'the members run for 5 ms in 100',
    hasPeer: true,
    begin: ({ steady }, _, victims) => throttle([...steady, ...victims], 5, 100),
  },
  all: { name: '16 busy loops', hasPeer: true, begin: () => busyLoops(16) },
  disk: {
    name: "the leader's disk stalls",
    begin({ disks }, { nodeId }) {
      disks.set(nodeId, 'freeze');
      return () => disks.set(nodeId, 'well');
    },
  },
  'leader-reads': { name: 'reads flood the leader', begin: (_, { url }) => flood(url) },
  'gateway-reads': { name: 'reads flood the gateway', begin: ({ gatewayUrl }) => flood(gatewayUrl) },
  broker: {
    name: 'the broker runs for 0.1 s in 3',
    begin: ({ kafka }) =>
      throttle(
        kafka.brokers.map((one) => ({ pause: () => one.freeze(), resume: () => one.thaw() })),
        100,
        3000,
      ),
  },
  reconnect: { name: `${RECONNECTING_COUNT} members reconnect every 7 s`, begin: reconnect },
};
