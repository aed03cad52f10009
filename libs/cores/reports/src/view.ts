/** This file declares the read-only view through which rules see what members have reported. */
import type {
  Beat,
  CallReport,
  ErrorCounts,
  Exit,
  ExitReport,
  HotFunction,
  NearLimit,
  Peers,
  RouteReport,
  Shed,
  ThreadPool,
  TopOperations,
  TurnedAway,
  Usage,
  Waiting,
} from '@muster/contracts';
import type { Member } from './targets/addresses.js';
import type { BaselinesView } from './baselines/baselines.js';
import type { CallJumps } from './processes/call-jumps.js';
import type { DeploymentsView } from './releases/deployments.js';
import type { Durations } from './processes/durations.js';
import type { Untaken } from './ledger/flows/queue-account.js';
import type { Observation } from './processes/observation.js';
import type { CoverageView } from './partitions/coverage.js';
import type { Seats } from './partitions/seats.js';
import type { PodFacts } from './processes/pod.js';
import type { RecentChangesView } from './releases/recent-changes.js';
import type { Comparison, Work } from './releases/release-record.js';
import type { Rollout } from './releases/rollouts.js';
import type { Start, StartsView } from './releases/starts.js';
import type { Tally } from './learning/chance.js';

/** A report holds what one process has most recently said about its requests, messages, jobs and outgoing calls. */
export interface Report {
  /** An empty or absent field of this report means "none" only if the process observes that kind of evidence. */
  readonly observation: Observation;
  readonly calls: readonly CallReport[];
  readonly routes: readonly RouteReport[];
  /** While `routes` is empty, this list holds the failing routes that the process last reported, for about a minute. */
  readonly earlierRoutes: readonly RouteReport[];
  readonly waiting: readonly Waiting[];
  /** Counts the 404 answers, since the process started, for paths that the process has never served. */
  readonly unmatched: number;
  readonly failedChecks: readonly Readonly<Record<'name' | 'via', string>>[];
  readonly subscriptions: string;
  /** Says what the Kafka consumers of the process hold. The field is undefined if its agent does not report that. */
  readonly seats?: Seats | undefined;
  /**
   * The peers are the addresses that the process calls and gets requests from. Until a process has reported its own
   * peers, this field holds the peers of the previous process on the same node.
   */
  readonly peers: Peers | undefined;
  readonly durations: Pick<Durations, 'addRecent'> | undefined;
  /** These operations took the most time in the latest interval. The field is undefined if that interval is too old. */
  readonly operations: TopOperations | undefined;
  /** This is the busiest route in the latest usage report. The field is undefined if that report is too old. */
  readonly busiest: Usage['busiest'];
  /** These errors were caught in the latest interval that had any counts, if that interval is recent. */
  readonly errors: ErrorCounts | undefined;
  /** This is the longest wait for a thread in the last 10 s. The field is undefined if none was measured. */
  readonly threadPool: ThreadPool | undefined;
  /** This function has recently kept the saturated event loop busiest. The field is undefined without a sample. */
  readonly hotFunction: HotFunction | undefined;
  /** True if the event loop was blocked earlier, and has not been blocked in the last 10 s. */
  readonly hasStoppedStalling: boolean;
  readonly jumps: Pick<CallJumps, 'findJump'> | undefined;
  /** Counts the requests that the process has handled in about the last 10 s. */
  readonly requests: Tally & { readonly status: number | undefined };
  /** Counts the requests that the process has answered with 4xx in about the last 10 s, without unknown paths. */
  readonly refusedCount: number;
  /**
   * Counts the requests that have ended in the last `ms`, looking back about 10 s at most. Up to 2 s at the start of
   * that time may be missing from the count.
   */
  readonly countRequestsWithin: (ms: number) => Tally;
  /** True if the member has ever reported a request, message or job, which proves that its agent can observe them. */
  readonly hasWork: boolean;
  readonly nearLimits: readonly NearLimit[];
  /** This is the time for which the process has been near a resource limit. */
  readonly nearForMs: number;
  /** A gateway lists here the requests that it fails itself. */
  readonly shed: readonly Shed[];
  /** A coordinator or gateway lists here the attempts to join that it refuses. */
  readonly turnedAway: readonly TurnedAway[];
  readonly blockedAt: string | undefined;
  /**
   * This text lists what the agent cannot observe in the process. `environmentSchema` in the
   * contracts defines the format.
   */
  readonly unobserved?: string | undefined;
  /**
   * True if the member fails its readiness probe on purpose, because the member was found to do much worse than the
   * other members of its service.
   */
  readonly isEjected: boolean;
  /** True if the figures are outdated, because the process has ended, has fallen silent or is blocked. */
  readonly isStale: boolean;
}

/** Describes a series of crashes of one node. */
export interface Crashes extends Pick<ExitReport, 'class' | 'via'> {
  readonly nodeId: string;
  readonly service: string;
  readonly count: number;
  readonly firstAgoMs: number;
  readonly lastAgoMs: number;
  /** This is the time between the last two crashes, or 0 if there has been only one crash. */
  readonly gapMs: number;
  /** True if the last crash happened during startup. */
  readonly isAtStart: boolean;
  /** The last words say why the process ended. */
  readonly lastWords: Exit;
  /** True if the program itself called `exit`, and its agent knows no reason for the exit. */
  readonly isDeliberate?: boolean;
  readonly version: string | undefined;
  /** These tags say which software the crashed process ran, and where the process ran. */
  readonly tags?: Readonly<Record<string, string>>;
  /** These are the URLs that the node called when it last ran. */
  readonly targets: readonly string[];
}

export interface ReportsView {
  findReport(member: Process): Report | undefined;
  /** Returns why the previous process of the node ended, if the reason is known. */
  findEarlierLastWords(nodeId: string): Exit | undefined;
  /**
   * Returns what Kubernetes knows about the end of a member that is down or has left. For a running member, the facts
   * are about the end of its previous process.
   */
  findPodFacts(member: ProcessStatus): (PodFacts & { readonly agoMs: number }) | undefined;
  /**
   * Returns the time since the first heartbeat of the node's current process arrived, or Infinity if none has arrived.
   */
  measureAgeMs(nodeId: string): number;
  findDeployments(service: string): DeploymentsView | undefined;
  /** Compares how some work has done on the two releases of a rollout. */
  compareWork(service: string, rollout: Rollout, work: Work): Comparison;
  findStarts(service: string): StartsView | undefined;
  findRecentChanges(service: string): RecentChangesView | undefined;
  /** Returns the latest process of a node, even if that process crashed during startup. */
  findLatestStart(node: Pick<Beat, 'service' | 'nodeId'>): Readonly<Start> | undefined;
  readonly crashes: readonly Crashes[];
  /** Lists the queues and patterns whose jobs are not taken. */
  readonly untaken: readonly Untaken[];
  /** Holds the URLs of the patterns on which a tenth of the replies has been missing since an onset. */
  readonly unanswered: ReadonlySet<string>;
  /** Holds the URLs of the patterns that have lost replies, and whose messages are too rare to show a repair yet. */
  readonly betweenLosses: ReadonlySet<string>;
  /** Says which partitions no member holds. Only the leader knows that. */
  readonly coverage: CoverageView;
  /** Maps each service to its baselines. All times in the baselines use the same monotonic clock as `nowMs`. */
  readonly baselines: ReadonlyMap<string, BaselinesView>;
  readonly nowMs: number;
}

export type Process = Pick<Beat, 'nodeId' | 'incarnation'>;
export type ProcessStatus = Process & Pick<Member, 'status'>;
