/** What a coordinator knows at one moment: the input of the diagnosis. */
import type { Brake, ConsumerGroup, JobFailure, MemberRecord } from '@muster/contracts';
import type { Report, ReportsView } from '@muster/reports';

export interface Watched extends Omit<MemberRecord, 'v'> {
  /** When it last failed. Absent: never, or not known. */
  readonly failedAtUnixMs?: number | undefined;
}

/** Something that does not answer. */
export interface Outage {
  readonly sinceUnixMs: number;
  readonly detail: string;
}

/** The work under a lease, as its instances report it. */
export interface Job {
  readonly service: string;
  readonly name: string;
  /** The latest series of failed runs, unless a run has succeeded since. */
  readonly failure: (JobFailure & { readonly nodeId: string }) | null;
  /** The holder's runs succeed. */
  readonly isWell: boolean;
  readonly holder: string | null;
  /** Some member serves that could run it. */
  readonly hasFitCandidate: boolean;
}

/** A job whose runs are processes of their own. It is well if its last run has succeeded. */
export type Script = Omit<Job, 'holder' | 'hasFitCandidate'>;

export interface Facts {
  readonly nowUnixMs: number;
  /** Since when these facts have been watched. A new leader starts afresh. */
  readonly sinceUnixMs: number;
  readonly members: readonly Watched[];
  /** Only coordinators have them. */
  readonly reports?: ReportsView;
  readonly brakes: readonly Brake[];
  /** Null while they are not known. */
  readonly groups: readonly ConsumerGroup[] | null;
  /** Only the leading coordinator knows them. */
  readonly jobs?: readonly Job[];
  readonly scripts?: readonly Script[];
  /** The Kafkas whose groups are watched, and which do not answer. */
  readonly kafkas: readonly (Outage & { readonly name: string })[];
  /** Null while the coordinator's own bus works. */
  readonly bus: (Outage & { readonly wasUp: boolean; readonly isKafka: boolean }) | null;
  /** Set while the coordinator has long been behind: its event loop stalls, or the bus delivers late. */
  readonly backlog?: { readonly cause: 'stalls' | 'bus'; readonly forMs: number } | null;
  /** The least number of members, by service. It overrides the tag. */
  readonly minMembers: Readonly<Record<string, number>>;
  /** By `HOST:PORT`: the service behind it, or another `HOST:PORT` of the same dependency. */
  readonly aliases?: Readonly<Record<string, string>>;
  /** How long a state is tolerated that rollouts and bursts of load pass through. */
  readonly graceMs: number;
}

/** Nothing for a member that is gone, or whose figures are old. */
export function freshReportOf(member: Watched, { reports }: Pick<Facts, 'reports'>): Report | undefined {
  const report = member.status === 'DOWN' || member.status === 'LEFT' ? undefined : reports?.of(member);
  return report?.isStale === false ? report : undefined;
}

export const serviceKey = (name: string): string => `service/${name}`;
export const groupKey = ({ group }: ConsumerGroup): string => `group/${group}`;
export const MAJORITY_KEY = 'cluster/majority';
export const BUS_KEY = 'cluster/bus';
export const DNS_KEY = 'dependency/dns';
export const nameIn = (key: string): string => key.slice(key.indexOf('/') + 1);

export const servicesOf = (members: readonly Pick<Watched, 'service'>[]): string[] =>
  [...new Set(members.map(({ service }) => service))].sort();

export const earliest = (timesUnixMs: readonly number[]): number => timesUnixMs.reduce((a, b) => Math.min(a, b));
export const latest = (timesUnixMs: readonly number[]): number => timesUnixMs.reduce((a, b) => Math.max(a, b));

/** The Unix time of something that happened so long ago. */
export const timeOf = (agoMs: number, { nowUnixMs }: Pick<Facts, 'nowUnixMs'>): number => Math.round(nowUnixMs - agoMs);
