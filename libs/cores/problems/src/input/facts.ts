/**
 * Declares the input of the diagnosis, which is everything that a coordinator knows about the cluster at one moment.
 */
import type { Brake, ConsumerGroup, JobFailure, MemberRecord } from '@muster/contracts';
import type { ReachedLimit } from '@muster/explain';
import type { Report, ReportsView } from '@muster/reports';

/** A member of the cluster, as the diagnosis sees it. */
export interface Watched extends Omit<MemberRecord, 'v'> {
  /** The time of the member's last failure. The field is absent if no failure is known. */
  readonly failedAtUnixMs?: number | undefined;
}

/** An outage is a period in which a Kafka or the coordinator's bus does not answer. */
export interface Outage {
  readonly sinceUnixMs: number;
  readonly detail: string;
}

/** A job is a task that runs under a lease, so that only one member of the service runs the task at a time. */
export interface Job {
  readonly service: string;
  readonly name: string;
  /** The latest series of failed runs. The field is null if no run has failed, or if a later run has succeeded. */
  readonly failure: (JobFailure & { readonly nodeId: string }) | null;
  /** True if the job's runs succeed on the member that holds the lease. */
  readonly isWell: boolean;
  readonly holder: string | null;
  /** True if at least one serving member could run the job. */
  readonly hasFitCandidate: boolean;
  /** True if the holder will not give way. Absent: false. */
  readonly isHolderStaying?: boolean;
}

/**
 * A script is a job that starts a new process for each run. For a script, `isWell` says that its
 * last run has succeeded.
 */
export type Script = Omit<Job, 'holder' | 'hasFitCandidate' | 'isHolderStaying'>;

/** Describes the start of the only coordinator of a cluster that has run before. */
export interface Restart {
  readonly atUnixMs: number;
  /** For how long no coordinator was running. The field is null if that was not recorded. */
  readonly unwatchedMs: number | null;
  /** True if the coordinator, and the processes that run together with it, were stopped and did not crash. */
  readonly wasOrderly: boolean;
}

export interface Facts {
  readonly nowUnixMs: number;
  /** The time at which the coordinator began to collect these facts. The time is reset when a new leader takes over. */
  readonly sinceUnixMs: number;
  readonly members: readonly Watched[];
  /** The figures that members send in their heartbeats. The field is absent outside of a coordinator. */
  readonly reports?: ReportsView;
  /** Maps a key to the time at which its latest stored problem ended. */
  readonly endedAtUnixMs?: ReadonlyMap<string, number>;
  readonly brakes: readonly Brake[];
  /** The Kafka consumer groups, or null while the groups are not known. */
  readonly groups: readonly ConsumerGroup[] | null;
  /** The jobs that run under a lease. Only the leading coordinator knows the jobs. */
  readonly jobs?: readonly Job[];
  readonly scripts?: readonly Script[];
  /** The watched Kafka clusters that do not answer at the moment. */
  readonly kafkas: readonly (Outage & { readonly name: string })[];
  /** The outage of the coordinator's own message bus, or null while the bus works. */
  readonly bus: (Outage & { readonly wasUp: boolean; readonly isKafka: boolean }) | null;
  /** This field is set while the coordinator has long been behind, because its event loop stalls or its bus is late. */
  readonly backlog?: { readonly cause: 'stalls' | 'bus'; readonly forMs: number } | null;
  /** The proxies that have stopped answering, each with the members whose heartbeats come through it. */
  readonly entryPointOutages?: readonly {
    readonly url: string;
    readonly forMs: number;
    readonly nodeIds: readonly string[];
  }[];
  /** The limits of the coordinator that keep something unwatched. */
  readonly limits?: readonly ReachedLimit[];
  /** Maps each node id under which two processes beat to their addresses, with the older process first. */
  readonly sharedIds?: Readonly<Record<string, string>>;
  readonly restart?: Restart | undefined;
  /** The configured minimum number of members for each service. The setting overrides the members' `minMembers` tag. */
  readonly minMembers: Readonly<Record<string, number>>;
  /** Maps a `HOST:PORT` to the service behind that address, or to another `HOST:PORT` of the same dependency. */
  readonly aliases?: Readonly<Record<string, string>>;
  /** How long the diagnosis tolerates a bad state that also occurs briefly during rollouts and bursts of load. */
  readonly graceMs: number;
  /** How many coordinators may fail, judged by who takes part in Raft. Absent at a gateway and in older recordings. */
  readonly coordinatorsMayFail?: number;
}

/** Returns the member's report, or undefined if the member is down, has left, or has only outdated figures. */
export function getFreshReport(member: Watched, { reports }: Pick<Facts, 'reports'>): Report | undefined {
  const isGone = member.status === 'DOWN' || member.status === 'LEFT';
  const report = isGone ? undefined : reports?.findReport(member);
  return report?.isStale === false ? report : undefined;
}

/** True if a problem with that key has ended after that time, so that what happened then has been dealt with. */
export const isDealtWith = (key: string, atUnixMs: number, { endedAtUnixMs }: Facts): boolean =>
  atUnixMs <= (endedAtUnixMs?.get(key) ?? -Infinity);

export const buildServiceKey = (name: string): string => `service/${name}`;
export const buildConsumerGroupKey = ({ group }: Pick<ConsumerGroup, 'group'>): string => `group/${group}`;
export const MAJORITY_KEY = 'cluster/majority';
export const BUS_KEY = 'cluster/bus';
/** This problem reports an event that is already over, so people get one message about it, and no closing. */
export const RESTART_KEY = 'cluster/restart';
export const DNS_KEY = 'dependency/dns';

/** Returns the part of a problem key after the first slash, such as `orders` for `service/orders`. */
export const extractKeyName = (key: string): string => key.slice(key.indexOf('/') + 1);

/** Returns the names of the services that the members belong to, sorted and without duplicates. */
export const listServiceNames = (members: readonly Pick<Watched, 'service'>[]): string[] =>
  [...new Set(members.map(({ service }) => service))].sort();

export const findEarliest = (timesUnixMs: readonly number[]): number => timesUnixMs.reduce((a, b) => Math.min(a, b));
export const findLatest = (timesUnixMs: readonly number[]): number => timesUnixMs.reduce((a, b) => Math.max(a, b));

/** Converts the age of an event into the Unix time of the event. */
export const convertToUnixMs = (agoMs: number, { nowUnixMs }: Pick<Facts, 'nowUnixMs'>): number =>
  Math.round(nowUnixMs - agoMs);
