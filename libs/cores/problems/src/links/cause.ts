/** Where a chain of links ends. A new kind needs an explainer here, and a row in `text/table.ts`. */
import type { Problem } from '@muster/contracts';
import type { Address, Calls, NewAddress, Rollout, Target } from '@muster/reports';
import type { Watched } from '../input/facts.js';
import type {
  CallsSymptom,
  CrashSymptom,
  MemberSymptom,
  RiseSymptom,
  SlowSymptom,
  Symptom,
  SymptomOf,
  VersionSymptom,
  WorkSymptom,
} from '../symptoms/symptom.js';
import type { Service } from '../topology/topology.js';
import type { Breakdown } from './breakdown.js';

export interface Of<K extends string, S extends Symptom = Symptom> {
  readonly kind: K;
  /** The key of its problem. */
  readonly key: string;
  /** Those that link to it directly. */
  readonly symptoms: readonly S[];
  /** The evidence ends here, and names nobody. */
  readonly isUnknown?: boolean;
  /** For a cause that is not material by itself: the failures that point to it. Of two, the heavier one counts. */
  readonly weight?: number;
}

/** It lies in the service that has the symptoms. */
type Own<K extends string, S extends Symptom> = Of<K, S> & { readonly service: Service };

/** The `failing` calls of its target are those that it accounts for. */
export interface DependencyCause extends Of<'dependency'> {
  readonly target: Target;
  /** Others get their answers, so the way to the server is blamed. */
  readonly isPartial: boolean;
}

/** Processes have crashed on a server whose calls are not seen to fail. */
export interface DroppedCause extends Of<'dropped'> {
  readonly address: Address;
  readonly crashes: readonly CrashSymptom[];
}

export type ServerCause = DependencyCause | DroppedCause;

/** The service has called this server only since its restart, and never reached it. */
export interface AddressCause extends Own<'address', Symptom> {
  readonly server: ServerCause;
  readonly added: NewAddress;
  readonly nodeIds: readonly string[];
}

/** One Kafka, which clients and coordinators know by different brokers. */
export interface BrokersCause extends Of<'brokers'> {
  readonly servers: readonly [ServerCause, ...ServerCause[]];
  readonly isBus: boolean;
}

/** Names of one HTTP server. */
export interface VirtualHostsCause extends Of<'virtual-hosts'> {
  readonly servers: readonly [DependencyCause, ...DependencyCause[]];
}

/**
 * The calls to a service fail, and it reports nothing of the kind. `unanswered`: no member serves. `restart`: they went
 * to one that was away. `messages`: they are sent through a broker. `callers`: several agree. `connection`: one is alone.
 */
export type CalleeKind = 'unanswered' | 'restart' | 'messages' | 'callers' | 'connection';
export type CalleeCause<K extends CalleeKind> = Own<K, CallsSymptom> & { readonly target: Target };

/** Most members of a zone are lost, or those of all zones (null) have fallen silent. */
export interface ZoneCause extends Of<'zone'> {
  readonly zone: string | null;
  readonly members: readonly Watched[];
  /** DOWN or SUSPECT. */
  readonly lost: readonly Watched[];
  readonly back: readonly Watched[];
  readonly isBraked: boolean;
  /** Muster hears no member besides its own, so it may be the one that is lost. */
  readonly isCutOff: boolean;
}

/** Members of several services fail on one host or in one zone, and the same services are well elsewhere. */
export interface PlaceCause extends Of<'place'> {
  readonly trait: 'host' | 'zone';
  readonly value: string;
  readonly members: readonly Watched[];
  readonly memberCount: number;
}

export interface CheckCause extends Of<'check', MemberSymptom> {
  readonly check: string;
}

/**
 * What is known of failing work. `error`: the service's code has thrown. `class`: the class of the failure names the
 * fault. `call`: it has failed on calls that look well. `hang`: it waits for none of its calls, and `silence`: for none
 * that is observed. `outlier`: the other members answer.
 */
export type Blame = 'unsubscribed' | 'class' | 'call' | 'error' | 'hang' | 'silence' | 'outlier' | 'unknown';

export interface WorkCause extends Own<'work', WorkSymptom> {
  /** The symptoms of each route, the worst route first. `blame` is of that one. */
  readonly routes: readonly (readonly WorkSymptom[])[];
  readonly blame: Blame;
}

/** More fails than usual: on the calls to `target`, or else in the service itself. */
export interface RiseCause extends Of<'rise', RiseSymptom> {
  readonly target: Target | undefined;
}

export interface SlowCause extends Of<'slow', SlowSymptom> {
  /** Of the service in which, or at whose calls, the time is added. */
  readonly breakdown: Breakdown;
  /** Set if a version is the cause. */
  readonly rollout: Rollout | undefined;
  /** The calls of other members to the same target. */
  readonly others: Readonly<Record<'slow' | 'quick', readonly Calls[]>> | undefined;
  readonly members: readonly Watched[];
  /** Only a consumer group shows it: no work is slow by itself. */
  readonly isOnlyLag: boolean;
}

/** The cause of that problem is no longer seen, and some of those that it has harmed are not well yet. */
export interface RecoveryCause extends Of<'recovery'> {
  readonly problem: Problem;
}

export type MemberKind = 'damped' | 'stalls' | 'lost' | 'marked' | 'back' | 'not-ready' | 'weak';
/** A symptom of these kinds that nothing explains is its own cause. */
export type PlainKind =
  | 'crash'
  | 'client'
  | 'handler'
  | 'limit'
  | 'shortage'
  | 'unconsumed'
  | 'rejected'
  | 'absent'
  | 'external';
export type LoneKind = 'group' | 'job' | 'bus' | 'kafka' | 'backlog';

export type Cause =
  | ServerCause
  | AddressCause
  | BrokersCause
  | VirtualHostsCause
  | Of<'dns', CallsSymptom>
  | Of<'egress', CallsSymptom>
  | { [K in CalleeKind]: CalleeCause<K> }[CalleeKind]
  | ZoneCause
  | PlaceCause
  | CheckCause
  | Of<'cycle', CallsSymptom>
  | WorkCause
  | (Own<'version', VersionSymptom | WorkSymptom> & { readonly version: VersionSymptom })
  | RiseCause
  | SlowCause
  | RecoveryCause
  | { [K in MemberKind]: Own<K, MemberSymptom> }[MemberKind]
  | { [K in PlainKind]: Own<K, SymptomOf<K>> }[PlainKind]
  | { [K in LoneKind]: Of<K, SymptomOf<K>> }[LoneKind];

export type CauseOf<K extends Cause['kind']> = Extract<Cause, { readonly kind: K }>;
