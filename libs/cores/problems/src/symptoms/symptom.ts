/** A symptom is something that is worse than usual. It says nothing about why. */
import type { ConsumerGroup, Failures, NearLimit } from '@muster/contracts';
import type { Absence, Calls, Crashes, Rejection, Rise, Rollout, SlowWork, Target } from '@muster/reports';
import type { Facts, Job, Outage, Script, Watched } from '../input/facts.js';
import type { Service } from '../topology/topology.js';

interface Base {
  /** The key that its own problem would have. */
  readonly key: string;
  /** It is a problem, or a part of one. The others only confirm or pass on what is material elsewhere. */
  readonly isMaterial: boolean;
  readonly sinceUnixMs: number;
  /** A mark or a score that rests on failures which have ended. */
  readonly isLeftOver?: boolean;
}

interface OfService extends Base {
  readonly service: Service;
}

interface OfMember extends OfService {
  readonly member: Watched;
}

/** One route, handler or job fails or hangs on one member. */
export interface WorkSymptom extends OfMember {
  readonly kind: 'work';
  readonly route: string;
  readonly n: number;
  readonly failures: Failures;
  readonly isStuck: boolean;
  /** The work of this route on all members, in the time that the failures cover. */
  readonly total: number;
  /** It would open a problem, and does not merely keep one open. */
  readonly isEstablished: boolean;
  /** The usual successes of the route go on, so it is extra work that fails. */
  readonly isOnTop: boolean;
  /** Its member is marked for its errors, and this route has the most of them. */
  readonly isMarked: boolean;
}

/** Stands for all requests of a member that names no route. */
export const ANY_ROUTE = '';

/** One route, handler or job has failed more often than usual for minutes. */
export interface RiseSymptom extends OfService {
  readonly kind: 'rise';
  readonly route: string;
  readonly rise: Rise;
  /** Its commonest error. */
  readonly failures: Failures;
}

/** Redirects or refusals have taken the place of the successes of one route, or of all (`ANY_ROUTE`). */
export interface RejectedSymptom extends OfService {
  readonly kind: 'rejected';
  readonly route: string;
  readonly status: number;
  readonly rejection: Rejection;
}

/** The steady requests of a service have stopped. */
export interface AbsentSymptom extends OfService {
  readonly kind: 'absent';
  readonly absence: Absence;
  /** Most of them come from no member. */
  readonly isEntry: boolean;
  /** Its part of all requests that come from no member. */
  readonly share: number;
}

/** Calls to some external hosts of a service fail or wait. Material if their share has jumped. */
export interface ExternalSymptom extends OfService {
  readonly kind: 'external';
  readonly calls: readonly CallsSymptom[];
  readonly rise: Rise | undefined;
}

/** A handler has been under way for long, and is not seen to wait for a call. */
export interface HandlerSymptom extends OfMember {
  readonly kind: 'handler';
  readonly route: string;
}

/** Calls that do not leave the process: its pool is exhausted, its client is closed, or its event loop stands still. */
export interface ClientSymptom extends OfMember {
  readonly kind: 'client';
  readonly to: string;
  readonly overdue: number;
  readonly failures: Failures | undefined;
}

/** The calls of one service to one target, where some of them fail or wait. Material only if the target is a service. */
export interface CallsSymptom extends OfService {
  readonly kind: 'calls';
  readonly target: Target;
  /** The reports of those members whose calls fail or wait. */
  readonly calls: readonly Calls[];
  readonly count: number;
  readonly failed: number;
  readonly slow: number;
  /** The calls fail by the rules of `@muster/reports`, whatever becomes of the service's requests. */
  readonly isFailing: boolean;
  /** Enough calls are slow or time out to delay the service's own answers. */
  readonly isWaiting: boolean;
  /** A consumer handles one message at a time, so a few calls without an answer hold up all its work. */
  readonly isBlocking: boolean;
  /** The calls do not even connect, so failing requests of the target do not account for them. */
  readonly isUnconnected: boolean;
}

/** A server that is no member, as all its callers see it. It has no target if only last words name it. */
export interface DependencySymptom extends Base {
  readonly kind: 'dependency';
  readonly target: Target | undefined;
  /** As last words give it. */
  readonly url?: string;
}

/**
 * `damped`: it fails again and again. `stalls`: the same, for its event loop. `marked`: it fails a check, is not
 * reached or is slower than its peers. `weak`: its health score is low.
 */
export type Condition = 'damped' | 'stalls' | 'down' | 'suspect' | 'marked' | 'back' | 'not-ready' | 'weak';

export interface MemberSymptom extends OfMember {
  readonly kind: 'member';
  readonly condition: Condition;
}

/** Material if the node crashes at its start, or again and again. */
export interface CrashSymptom extends OfService {
  readonly kind: 'crash';
  readonly crash: Crashes;
}

export interface LimitSymptom extends OfMember {
  readonly kind: 'limit';
  readonly limit: NearLimit;
}

/** The new version fails more often than the one before it. */
export interface VersionSymptom extends OfService {
  readonly kind: 'version';
  readonly rollout: Rollout & { readonly blame: NonNullable<Rollout['blame']> };
  readonly members: readonly Watched[];
}

/** The service has fewer members than its minimum. */
export interface ShortageSymptom extends OfService {
  readonly kind: 'shortage';
}

/** `member` was the last consumer of messages that are still sent. */
export interface UnconsumedSymptom extends OfMember {
  readonly kind: 'unconsumed';
  readonly senders: readonly string[];
}

/** Without `work`, it stands for all work of the service since `sinceMs`, of which none is slow enough by itself. */
export interface SlowSymptom extends OfService {
  readonly kind: 'slow';
  readonly work?: SlowWork;
  /** On the clock of the baselines. */
  readonly sinceMs: number;
}

/** `unfed`: it reads a topic to which sends fail. */
export interface GroupSymptom extends Base {
  readonly kind: 'group';
  readonly condition: 'stuck' | 'overtaken' | 'unowned' | 'lags' | 'unfed';
  readonly group: ConsumerGroup;
}

/** The runs under a lease keep failing. */
export interface JobSymptom extends Base {
  readonly kind: 'job';
  readonly job: (Job | Script) & { readonly failure: NonNullable<Job['failure']> };
}

/** Muster itself sees less than it should. */
export type OwnSymptom = Base &
  (
    | { readonly kind: 'bus'; readonly outage: NonNullable<Facts['bus']> }
    | { readonly kind: 'kafka'; readonly outage: Outage & { readonly name: string } }
    | { readonly kind: 'backlog'; readonly backlog: NonNullable<Facts['backlog']> }
  );

export type Symptom =
  | WorkSymptom
  | RiseSymptom
  | RejectedSymptom
  | AbsentSymptom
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
  | JobSymptom
  | OwnSymptom;

export type SymptomOf<K extends Symptom['kind']> = Extract<Symptom, { readonly kind: K }>;

export const only = <K extends Symptom['kind']>(kind: K, all: readonly Symptom[]): SymptomOf<K>[] =>
  all.filter((one): one is SymptomOf<K> => one.kind === kind);

export const membersOf = (all: readonly OfMember[]): Watched[] => [
  ...new Map(all.map(({ member }) => [member.nodeId, member])).values(),
];

/** A slowdown takes longer to become a problem than a failure does. */
export const isSlowness = (one: Symptom): boolean =>
  one.kind === 'slow' || (one.kind === 'group' && one.condition === 'lags');
