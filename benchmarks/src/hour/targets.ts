/** Everything that the drill harms, behind one interface. */
import { LOGS_TOPIC } from '@muster/contracts';
import { type CoordinatorGroup, type Link, type OwnHost, type Seat, Service } from '@muster/test-cluster';
import type { OwnPostgres } from '@muster/test-servers';
import type { BrokerHost, BrokerHosts } from '../brokers/hosts.js';
import { processTree } from '../processes.js';
import type { Crash } from './judge.js';
import { type Candidate, FAULT_KINDS, type FaultKind, roleOf } from './plan.js';

export interface Target extends Candidate {
  /** Set for members. Their name is their node id. */
  readonly member?: { readonly pid: number; readonly output: string };
  /** The exits that the drill did not cause, of a program that is restarted after them. */
  readonly crashes?: readonly Crash[];
  kill(): Promise<void> | void;
  start(): Promise<void> | void;
  signal(name: 'SIGSTOP' | 'SIGCONT'): void;
  link(): Link | null;
  /** Resolves when it may be relied on again. Members are waited for in the cluster's status. */
  recovered?(): Promise<void>;
}

/** Of the packets in each direction. */
const LOSS_SHARE = 0.2;

type Step = (target: Target) => Promise<void> | void;
export const FAULTS: Readonly<Record<FaultKind, { readonly begin: Step; readonly end: Step }>> = {
  kill: { begin: (target) => target.kill(), end: (target) => target.start() },
  freeze: { begin: (target) => target.signal('SIGSTOP'), end: (target) => target.signal('SIGCONT') },
  cut: { begin: (target) => target.link()?.cut(), end: (target) => target.link()?.mend() },
  loss: { begin: (target) => target.link()?.lose(LOSS_SHARE), end: (target) => target.link()?.lose(0) },
};

/** The first member of each role is never killed, so that its memory can be followed through the whole run. */
const kindsOfMember = (name: string): readonly FaultKind[] =>
  FAULT_KINDS.filter((kind) => kind !== 'kill' || !name.endsWith('-1'));

function signalTree(root: number, name: NodeJS.Signals): void {
  for (const pid of processTree(root))
    try {
      process.kill(pid, name);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
    }
}

export interface ProgramOptions {
  readonly name: string;
  readonly host: OwnHost;
  readonly command: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly isMember: boolean;
  /** Restarts the program this long after it exits by itself, as a supervisor would. Default: never. */
  readonly restartMs?: number;
}

/** A program on a host of its own, not started yet. Its role is its name without the number. */
export function programTarget({ name, host, command, env = {}, isMember, restartMs }: ProgramOptions): Target {
  const [first = '', ...rest] = [...host.before, ...command];
  const crashes: Crash[] = [];
  let service: Service | null = null;
  let supervised: Service | null = null;
  function start(): void {
    const started = Service.run(name, first, rest, env);
    service = supervised = started;
    started.child.once('exit', () => {
      if (restartMs === undefined || supervised !== started) return;
      crashes.push({ nodeId: name, atUnixMs: Date.now(), report: started.report() });
      setTimeout(() => supervised === started && start(), restartMs).unref();
    });
  }
  const pidOf = (): number => {
    if (service === null) throw new Error(`${name} was not started`);
    return service.pid;
  };
  return {
    name,
    role: roleOf(name),
    kinds: isMember ? kindsOfMember(name) : FAULT_KINDS,
    ...(isMember && {
      member: {
        get pid() {
          return pidOf();
        },
        get output() {
          return service?.output ?? '';
        },
      },
    }),
    crashes,
    kill() {
      supervised = null;
      if (service?.isRunning === true) signalTree(service.pid, 'SIGKILL');
      return service?.kill();
    },
    start,
    signal(signal) {
      if (service?.isRunning === true) signalTree(service.pid, signal);
    },
    link: () => host.link,
  };
}

export const coordinatorTarget = (group: CoordinatorGroup, seat: Seat): Target => ({
  name: seat.nodeId,
  role: 'coordinator',
  kinds: kindsOfMember(seat.nodeId),
  member: seat,
  kill: () => seat.stop('SIGKILL'),
  start: () => group.start(seat),
  signal: (name) => signalTree(seat.pid, name),
  link: () => seat.link,
});

export const brokerTarget = (hosts: BrokerHosts, { broker, link }: BrokerHost): Target => ({
  name: `broker-${broker.nodeId}`,
  role: 'broker',
  kinds: FAULT_KINDS,
  kill: () => broker.end('SIGKILL'),
  start: () => broker.start(),
  signal: (name) => (name === 'SIGSTOP' ? broker.freeze() : broker.thaw()),
  link: () => link,
  recovered: () =>
    hosts.untilPartitions(
      'all replicas in sync',
      { topic: LOGS_TOPIC.name, harmed: broker },
      ({ isr }) => isr.length === 3,
    ),
});

export const postgresTarget = (postgres: OwnPostgres): Target => ({
  name: 'postgres',
  role: 'postgres',
  kinds: ['kill', 'freeze'],
  kill: () => signalTree(postgres.pid, 'SIGKILL'),
  start: () => postgres.restart(),
  signal: (name) => signalTree(postgres.pid, name),
  link: () => null,
});
