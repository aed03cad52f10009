/** The input (facts) and the output (findings) of the rules that find problems. */
import type { Brake, ConsumerGroup, JobFailure, MemberRecord, Problem } from '@muster/contracts';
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
  /** How long a state is tolerated that rollouts and bursts of load pass through. */
  readonly graceMs: number;
}

/** A problem as it is now. Its opening is the time at which the facts say that the trouble began. */
export interface Finding extends Omit<Problem, 'closedAtUnixMs' | 'partOf' | 'earlier' | 'returns'> {
  /** The trouble of a service comes from a lost connection or a timeout. Rules read it, and `find` does not return it. */
  readonly isOfConnection?: boolean;
}

export interface Findings {
  readonly found: readonly Finding[];
  /** Keys about which the facts say nothing. Their problems stay as they are. */
  readonly unknown: ReadonlySet<string>;
  /** For each key whose trouble belongs to another problem: the key of that one. */
  readonly covering: ReadonlyMap<string, string>;
  /** Slowdowns that end because their level has become the usual one. */
  readonly accepted?: ReadonlySet<string>;
}

/** Nothing for a member that is gone, or whose figures are old. */
export function freshReportOf(member: Watched, { reports }: Pick<Facts, 'reports'>): Report | undefined {
  const report = member.status === 'DOWN' || member.status === 'LEFT' ? undefined : reports?.of(member);
  return report?.isStale === false ? report : undefined;
}

export const serviceKey = (name: string): string => `service/${name}`;
export const groupKey = ({ group }: ConsumerGroup): string => `group/${group}`;
export const nameIn = (key: string): string => key.slice(key.indexOf('/') + 1);

const NODE_IDS_MAX = 10;

type Named = Pick<Finding, 'nodeIds' | 'memberCount' | 'downCount'>;

export const naming = (nodeIds: readonly string[]): Named => ({
  nodeIds: nodeIds.slice(0, NODE_IDS_MAX),
  memberCount: nodeIds.length,
});

export function about(members: readonly Watched[]): Named {
  const downCount = members.filter(({ status }) => status === 'DOWN').length;
  return { ...naming(members.map(({ nodeId }) => nodeId)), ...(downCount > 0 && { downCount }) };
}

export const servicesOf = (members: readonly Watched[]): string[] =>
  [...new Set(members.map(({ service }) => service))].sort();

export const earliest = (timesUnixMs: readonly number[]): number => timesUnixMs.reduce((a, b) => Math.min(a, b));
export const latest = (timesUnixMs: readonly number[]): number => timesUnixMs.reduce((a, b) => Math.max(a, b));

/** Whether the finding's members are only SUSPECT. */
export const isSuspicion = ({ kind, downCount }: Finding): boolean => kind === 'lost' && downCount === undefined;
