/** The benchmarks behind the published figures, with as many trials as two cores manage in under twenty minutes. */
import type { BenchReport } from '../report.js';

export interface Part {
  /** The arguments of `npm run bench`. */
  readonly command: string;
  /** The same with the fewest trials and small sizes, which only shows that the part runs. */
  readonly smokeCommand: string;
  /** The part is killed after this time, which is about three times what it needs. */
  readonly minutesMax: number;
  /** Programs that must be on the PATH. Without its peer, a benchmark would run and leave out the comparison. */
  readonly programs: readonly Program[];
  readonly openFilesMin?: number;
}

/** What provides each program. */
export const PROGRAMS = {
  cc: "Debian's gcc",
  consul: "conda-forge's consul",
  etcd: "conda-forge's etcd",
  haproxy: "Debian's haproxy",
  ip: "Debian's iproute2",
  iptables: "Debian's iptables",
  java: "Debian's default-jre-headless",
  nginx: "Debian's nginx",
  'redis-server': "Debian's redis-server",
  serf: "Debian's serf",
  unshare: "Debian's util-linux",
} as const;
export type Program = keyof typeof PROGRAMS;

const DETECTION = 'detection --only kill,container,silence,silence-fast,stop-10,freeze,serf';

/** They run in this order. Those that fill the machine come last, so that they do not disturb the timed ones. */
export const PARTS = {
  detection: {
    command: `${DETECTION} --trials 11`,
    smokeCommand: `${DETECTION} --trials 1`,
    minutesMax: 8,
    programs: ['serf', 'unshare', 'ip', 'iptables'],
  },
  leases: {
    command: 'leases --only holders --trials 9',
    smokeCommand: 'leases --only holders --trials 1',
    minutesMax: 7,
    programs: ['consul', 'etcd', 'redis-server'],
  },
  programs: {
    command: 'other-programs --trials 9 --seconds 10',
    smokeCommand: 'other-programs --trials 1 --seconds 2 --members 20',
    minutesMax: 5,
    programs: ['consul'],
  },
  overload: {
    command: 'overload --only leader --seconds 20 --kills 3',
    smokeCommand: 'overload --only leader --seconds 5 --kills 1',
    minutesMax: 4,
    programs: ['consul', 'cc', 'java'],
  },
  spans: { command: 'spans --seconds 20', smokeCommand: 'spans --seconds 2', minutesMax: 3, programs: [] },
  proxy: {
    command: 'proxy --rounds 5',
    smokeCommand: 'proxy --rounds 1 --requests 500',
    minutesMax: 5,
    programs: ['haproxy', 'nginx'],
  },
  agent: { command: 'agent-cost', smokeCommand: 'agent-cost --rounds 1', minutesMax: 20, programs: ['java'] },
  scale: {
    command: 'scale --compact --members 10000 --seconds 10 --reads 3 --kills 3',
    smokeCommand: 'scale --compact --members 200 --seconds 2 --reads 1 --kills 2',
    minutesMax: 9,
    programs: [],
    openFilesMin: 16_000,
  },
  corpus: { command: 'corpus --replay', smokeCommand: 'corpus --replay', minutesMax: 5, programs: [] },
} as const satisfies Record<string, Part>;

export type PartName = keyof typeof PARTS;
export const PART_NAMES = Object.keys(PARTS) as PartName[];

/** What is kept of a part, so that the tables can be written again without measuring. */
export interface Measurement {
  readonly release: string;
  readonly commit: string;
  readonly command: string;
  /** The result of `machineConditions` when the part began. */
  readonly machine: BenchReport['conditions'];
  readonly seconds: number;
  readonly report: BenchReport;
}

export type Measurements = Readonly<Record<PartName, Measurement>>;
