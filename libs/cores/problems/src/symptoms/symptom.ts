/** Declares the kinds of symptoms. A symptom is an observation that something is worse than usual, without a reason. */
import type { ConsumerGroup, Failures, NearLimit, Shed, TurnedAway } from '@muster/contracts';
import type {
  Calls,
  Crashes,
  FailedLoss,
  FailedProgram,
  Form,
  Gap,
  MissedJob,
  SlowWork,
  Tally,
  Target,
  Untaken,
} from '@muster/reports';
import type { Facts, Job, Outage, Script, Watched } from '../input/facts.js';
import type { SuspectRelease } from '../topology/rollouts.js';
import type { Service } from '../topology/topology.js';
import type { Base } from './base.js';
import type { LossSymptom } from './loss.js';

interface OfService extends Base {
  readonly service: Service;
}

interface OfMember extends OfService {
  readonly member: Watched;
}

/**
 * A service's calls to some external hosts fail or wait. The symptom can open a problem only if the share of
 * failed calls has jumped.
 */
export interface ExternalSymptom extends OfService {
  readonly kind: 'external';
  readonly calls: readonly CallsSymptom[];
  readonly rise: FailedLoss | undefined;
}

/** A message handler has been running for a long time, and the agent does not see the handler wait for any call. */
export interface HandlerSymptom extends OfMember {
  readonly kind: 'handler';
  readonly route: string;
}

/**
 * Calls fail before they leave the process, because a pool is exhausted, a client is closed, or the event loop stalls.
 */
export interface ClientSymptom extends OfMember {
  readonly kind: 'client';
  readonly to: string;
  readonly overdue: number;
  readonly failures: Failures | undefined;
}

/**
 * Some calls from one service to one target fail or wait. The symptom can open a problem only if the
 * target is a service.
 */
export interface CallsSymptom extends OfService {
  readonly kind: 'calls';
  readonly target: Target;
  /** The call reports of the members whose calls fail or wait. */
  readonly calls: readonly Calls[];
  readonly count: number;
  readonly failed: number;
  readonly slow: number;
  /** True if enough of the calls fail to count as an outage, even if the calling service still answers its requests. */
  readonly isFailing: boolean;
  /** Lists the message patterns and queues on which some of these calls get no reply. */
  readonly missingReplies: readonly MissingReplies[];
  /** True if enough of the calls are slow or time out to delay the answers of the calling service. */
  readonly isWaiting: boolean;
  /**
   * True if the calls hold up a message handler. A few calls suffice, because a consumer handles one message at a time.
   */
  readonly isBlocking: boolean;
  /** True if the calls fail to connect. Errors in the target's routes cannot explain such calls. */
  readonly isUnconnected: boolean;
}

/** Counts the messages that one service has lately sent to one pattern or queue. Those without a reply have `failed`. */
export interface MissingReplies extends Tally {
  /** Holds the reports of the members that miss replies. */
  readonly calls: readonly Calls[];
  /** True if enough replies are missing to open a problem, or to keep the open problem open. */
  readonly isFailing: boolean;
  /** True if a tenth of them has been missing since an onset, and the last seconds still show that. */
  readonly isWidespread: boolean;
  /** More than half of the replies have been missing for this long. */
  readonly mostlyForMs: number;
}

/** Calls to a dependency fail or wait, taken over all its callers. A dependency is a server that is not a member. */
export interface DependencySymptom extends Base {
  readonly kind: 'dependency';
  /**
   * The calls to the dependency. The field is undefined if only the error of a crashed process names the dependency.
   */
  readonly target: Target | undefined;
  /** The URL of the dependency, as the error of a crashed process gives it. */
  readonly url?: string;
}

/**
 * Says what is wrong with a member.
 * - `damped`: the member fails again and again.
 * - `stalls`: the member's event loop freezes again and again.
 * - `down` and `suspect`: the member is lost, or may be lost.
 * - `marked`: the member fails a check, cannot be reached, or is slower than its peers.
 * - `back`: the member runs again after a failure, and is not admitted yet.
 * - `not-ready`: the member has started, and keeps failing before it is admitted.
 * - `doubled`: an older process still runs under the member's node id, and gets no requests.
 * - `weak`: the member's health score is low.
 */
export type Condition = 'damped' | 'stalls' | 'down' | 'suspect' | 'marked' | 'back' | 'not-ready' | 'doubled' | 'weak';

export interface MemberSymptom extends OfMember {
  readonly kind: 'member';
  readonly condition: Condition;
}

/**
 * A process has crashed. The symptom is serious enough for a problem if the process crashes during its
 * start, or crashes repeatedly.
 */
export interface CrashSymptom extends OfService {
  readonly kind: 'crash';
  readonly crash: Crashes;
}

/** A process is close to a resource limit, such as the size of its heap. */
export interface LimitSymptom extends OfMember {
  readonly kind: 'limit';
  readonly limit: NearLimit;
}

/** The new version of a service fails more often than the previous version. */
export interface VersionSymptom extends OfService {
  readonly kind: 'version';
  readonly rollout: SuspectRelease & { readonly blame: NonNullable<SuspectRelease['blame']> };
  readonly members: readonly Watched[];
}

/** The service has fewer members than its minimum. */
export interface ShortageSymptom extends OfService {
  readonly kind: 'shortage';
}

/** Messages are still sent to queues or patterns from which nobody takes them. `member` is their last consumer, if it is still known. */
export interface UnconsumedSymptom extends OfMember {
  readonly kind: 'unconsumed';
  readonly queues: readonly Untaken[];
}

/** Requests, messages or jobs of a service take much longer than usual. */
export interface SlowSymptom extends OfService {
  readonly kind: 'slow';
  /** The slow route. If the field is absent, the symptom stands for all routes of the service together. */
  readonly work?: SlowWork;
  /** The start of the slowdown, on the clock that the baselines use, which is not Unix time. */
  readonly sinceMs: number;
}

/** A consumer group makes too little progress. The condition `unfed` means that sends to a topic of the group fail. */
export interface GroupSymptom extends Base {
  readonly kind: 'group';
  readonly condition: 'stuck' | 'overtaken' | 'unowned' | 'lags' | 'unfed';
  readonly group: ConsumerGroup;
}

/** The members of a consumer group used to hold all partitions of their topics, and no longer do. */
export interface UnheldSymptom extends Base {
  readonly kind: 'unheld';
  readonly gap: Gap;
  /** The service that should read those partitions. */
  readonly reader: Service;
}

/** The runs of a job or script under a lease keep failing. */
export interface JobSymptom extends Base {
  readonly kind: 'job';
  readonly job: (Job | Script) & { readonly failure: NonNullable<Job['failure']> };
}

/** The latest run of a program that is meant to end has failed. */
export interface RunSymptom extends Base {
  readonly kind: 'run';
  readonly job: FailedProgram & { readonly service: string };
}

/** A scheduled job has missed its time. It has a key of its own, because it may stay so while other trouble comes and goes. */
export interface MissedSymptom extends Base {
  readonly kind: 'missed';
  readonly job: MissedJob & { readonly service: string };
}

/** Muster itself cannot see the whole cluster, because its bus or a watched Kafka is away, or because it is behind. */
export type OwnSymptom = Base &
  (
    | { readonly kind: 'bus'; readonly outage: NonNullable<Facts['bus']> }
    | { readonly kind: 'kafka'; readonly outage: Outage & { readonly name: string } }
    | { readonly kind: 'backlog'; readonly backlog: NonNullable<Facts['backlog']> }
    | { readonly kind: 'entry-point'; readonly outages: NonNullable<Facts['entryPointOutages']> }
    | { readonly kind: 'full'; readonly limit: NonNullable<Facts['limits']>[number] }
    | { readonly kind: 'unwatched'; readonly restart: NonNullable<Facts['restart']> }
  );

/** Muster keeps requests from all running members of a service, because they are excluded or evicted. */
export interface KeptOutSymptom extends OfService {
  readonly kind: 'kept-out';
  readonly members: readonly Watched[];
}

/** Coordinators or gateways refuse agents that try to join. `by` is the node id of the server. */
export interface TurnedAwaySymptom extends Base {
  readonly kind: 'turned-away';
  readonly refusals: readonly (TurnedAway & { readonly by: string })[];
}

/** A known service has no accepted member, because of its token or of the limit of members. */
export interface LockedOutSymptom extends OfService {
  readonly kind: 'locked-out';
  readonly by: 'token' | 'limit';
}

/** Gateways fail requests for a service themselves. */
export interface ShedSymptom extends OfService {
  readonly kind: 'shed';
  readonly refusals: readonly (Shed & { readonly by: Watched })[];
  /** False if the gateways refuse on behalf of members that do not keep up. */
  readonly isOwnLimit: boolean;
  readonly failed: number;
}

export type WithheldSymptom = KeptOutSymptom | TurnedAwaySymptom | LockedOutSymptom | ShedSymptom;

export type Symptom =
  | WithheldSymptom
  | LossSymptom
  | ExternalSymptom
  | HandlerSymptom
  | ClientSymptom
  | CallsSymptom
  | DependencySymptom
  | MemberSymptom
  | CrashSymptom
  | LimitSymptom
  | VersionSymptom
  | ShortageSymptom
  | UnconsumedSymptom
  | SlowSymptom
  | GroupSymptom
  | UnheldSymptom
  | JobSymptom
  | RunSymptom
  | MissedSymptom
  | OwnSymptom;

/** A loss can also be selected by its form. */
export type Selector = Symptom['kind'] | Form;
export type SymptomOf<Name extends Selector> = Extract<Symptom, { readonly kind: Name } | { readonly form: Name }>;

export const isOf = ({ kind, form }: Symptom, ...names: Selector[]): boolean =>
  names.some((name) => name === kind || name === form);

export const filterByKind = <Name extends Selector>(name: Name, symptoms: readonly Symptom[]): SymptomOf<Name>[] =>
  symptoms.filter((symptom): symptom is SymptomOf<Name> => symptom.kind === name || symptom.form === name);

/** Returns the members that have the given symptoms, without duplicates. */
export const listMembersWithSymptoms = (symptoms: readonly Pick<OfMember, 'member'>[]): Watched[] => [
  ...new Map(symptoms.map(({ member }) => [member.nodeId, member])).values(),
];

/**
 * True for slow requests, messages or jobs, and for a lagging consumer group. These symptoms take longer to become
 * a problem than failures.
 */
export const isSlowness = (symptom: Symptom): boolean =>
  symptom.kind === 'slow' || (symptom.kind === 'group' && symptom.condition === 'lags');

export const findOnset = (symptoms: readonly { readonly sinceUnixMs: number }[]): number =>
  Math.min(...symptoms.map(({ sinceUnixMs }) => sinceUnixMs));
