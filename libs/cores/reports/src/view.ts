/** The reports of members, as rules read them. */
import type {
  Beat,
  CallReport,
  ExitReport,
  NearLimit,
  Peers,
  RouteReport,
  TopOperations,
  Usage,
  Waiting,
} from '@muster/contracts';
import type { Member } from './addresses.js';
import type { BaselinesView } from './baselines/baselines.js';
import type { CallJumps } from './call-jumps.js';
import type { DeploymentsView } from './deployments.js';
import type { Durations } from './durations.js';
import type { PodFacts } from './pod.js';
import type { Start, StartsView } from './starts.js';
import type { Tally } from './version-test.js';

export interface Report {
  readonly calls: readonly CallReport[];
  readonly routes: readonly RouteReport[];
  /** While `routes` is empty: the last ones that it has reported, within about a minute. */
  readonly earlierRoutes: readonly RouteReport[];
  readonly waiting: readonly Waiting[];
  /** Its 404s on paths that it has never served, since its start. */
  readonly unmatched: number;
  readonly failedChecks: readonly Readonly<Record<'name' | 'via', string>>[];
  readonly subscriptions: string;
  /** Until a process has sent its own, those of the one before it. */
  readonly peers: Peers | undefined;
  readonly durations: (Pick<Durations, 'addRecent'> & Partial<Pick<Durations, 'queues'>>) | undefined;
  /** Those of its latest interval, and the route of its latest usage, unless they are old. */
  readonly operations: TopOperations | undefined;
  readonly busiest: Usage['busiest'];
  readonly jumps: Pick<CallJumps, 'of'> | undefined;
  /** Its requests of about the last 10 s. */
  readonly requests: Tally & { readonly status: number | undefined };
  /** Those of them that have ended within that time. Up to 2 s at its start are left out. */
  readonly requestsWithin: (ms: number) => Tally;
  /** It has reported a request, message or job, so its agent sees its work. */
  readonly hasWork: boolean;
  readonly nearLimits: readonly NearLimit[];
  /** For how long it has been near a limit. */
  readonly nearForMs: number;
  readonly blockedAt: string | undefined;
  /** See `environmentSchema`. */
  readonly unobserved?: string | undefined;
  /** It fails its readiness probe as an outlier. */
  readonly isEjected: boolean;
  /** Its process has ended, is silent or is blocked, so the figures are old. */
  readonly isStale: boolean;
}

/** A series of crashes of one node. */
export interface Crashes extends Pick<ExitReport, 'class' | 'via'> {
  readonly nodeId: string;
  readonly service: string;
  readonly count: number;
  readonly firstAgoMs: number;
  readonly lastAgoMs: number;
  /** Between the last two; 0 after the first. */
  readonly gapMs: number;
  /** Whether the last crash happened during startup. */
  readonly isAtStart: boolean;
  readonly lastWords: string;
  /** The program has called `exit`, and its agent knows no reason. */
  readonly isDeliberate?: boolean;
  readonly version: string | undefined;
  /** Those that say what it ran, and where. */
  readonly tags?: Readonly<Record<string, string>>;
  /** What the node called when it last ran. */
  readonly targets: readonly string[];
}

export interface ReportsView {
  of(member: Process): Report | undefined;
  /** Why the process before the present one has ended, if that is known. */
  earlierLastWords(nodeId: string): string | undefined;
  /** What Kubernetes knows of the end of a member that is gone, or else of the process before its present one. */
  podOf(member: ProcessStatus): (PodFacts & { readonly agoMs: number }) | undefined;
  /** How long ago the first heartbeat of the present process came. */
  ageMs(nodeId: string): number;
  deploymentsOf(service: string): DeploymentsView | undefined;
  startsOf(service: string): StartsView | undefined;
  /** The latest process of a node, also one that has crashed at start. */
  startOf(node: Pick<Beat, 'service' | 'nodeId'>): Readonly<Start> | undefined;
  readonly crashes: readonly Crashes[];
  /** By service. Their times are on the clock of `nowMs`. */
  readonly baselines: ReadonlyMap<string, BaselinesView>;
  readonly nowMs: number;
}

export type Process = Pick<Beat, 'nodeId' | 'incarnation'>;
export type ProcessStatus = Process & Pick<Member, 'status'>;
