/**
 * Defines the evidence that each kind of cause carries. A cause is where a chain of links ends.
 *
 * The kinds themselves are the rows of `traits.ts`. A kind that this file does not name is a `ServiceCause`.
 */
import type { Address, Calls, Destination, NewAddress, Target } from '@muster/reports';
import type { SuspectRelease } from '../topology/rollouts.js';
import type { Watched } from '../input/facts.js';
import type { JudgedProblem } from '../input/past.js';
import type { WorkSymptom } from '../symptoms/loss.js';
import type {
  CallsSymptom,
  CrashSymptom,
  MemberSymptom,
  SlowSymptom,
  Symptom,
  SymptomOf,
  VersionSymptom,
  WithheldSymptom,
} from '../symptoms/symptom.js';
import type { Service } from '../topology/topology.js';
import type { Breakdown } from './breakdown.js';
import type { Refusals } from './refusals.js';
import type { CauseKind, SymptomKindOf } from './traits.js';

interface BaseCause<Kind extends CauseKind, Direct extends Symptom = Symptom> {
  readonly kind: Kind;
  /** Holds the key of the problem that this cause opens. */
  readonly key: string;
  /** Holds the symptoms that link directly to this cause. */
  readonly symptoms: readonly Direct[];
  /** If true, the evidence ends at this cause without showing who is to blame. */
  readonly isUnknown?: boolean;
  /**
   * Counts the failures that point to this cause, for a cause that is not serious enough for a problem by itself. If
   * two such causes explain the same symptoms, only the cause with the greater weight opens a problem.
   */
  readonly weight?: number;
}

/** Describes a cause that lies in one service. */
export interface ServiceCause<Kind extends CauseKind, Direct extends Symptom = Symptom> extends BaseCause<
  Kind,
  Direct
> {
  readonly service: Service;
}

/** Describes a server that is not a member, and to which calls fail. */
export interface DependencyCause extends BaseCause<'dependency'> {
  /** Holds the server. Its list `failing` has only the calls that this cause explains. */
  readonly target: Target;
  /** If true, other callers still get answers, so the connection to the server is blamed instead of the server. */
  readonly isPartial: boolean;
}

/**
 * Describes a server that is named in the errors with which processes crashed, although no call to it is seen to fail.
 */
export interface DroppedCause extends BaseCause<'dropped'> {
  readonly address: Address;
  readonly crashes: readonly CrashSymptom[];
}

export type ServerCause = DependencyCause | DroppedCause;

/** Describes a wrong address: the service has called this server only since its restart, and has never reached it. */
export interface AddressCause extends ServiceCause<'address'> {
  readonly server: ServerCause;
  readonly added: NewAddress;
  readonly nodeIds: readonly string[];
}

/** Describes one failing Kafka cluster, which its clients know by the addresses of different brokers. */
export interface BrokersCause extends BaseCause<'brokers'> {
  readonly servers: readonly [ServerCause, ...ServerCause[]];
  /** If true, the leading coordinator has lost its connection to Kafka too. */
  readonly isBus: boolean;
}

/** Describes one failing HTTP server that is called under several names. */
export interface VirtualHostsCause extends BaseCause<'virtual-hosts'> {
  readonly servers: readonly [DependencyCause, ...DependencyCause[]];
}

/** Says why calls to a service fail, although that service reports no failures itself. */
export type CalleeKind =
  /** The called service has no member left that takes requests. */
  | 'unanswered'
  /** The calls went to a member while that member was restarting. */
  | 'restart'
  /** The calls are messages, which get no reply or an error that no failure of a handler explains. */
  | 'messages'
  /** The called service answers with errors, and has no agent that could report them. */
  | 'error-answers'
  /** Several calling services see the failures, so the called service is blamed. */
  | 'callers'
  /** The calls of several services get no answer, while the called service shows that it is well. */
  | 'unreached'
  /** Only one calling service sees the failures, so its connection is blamed. */
  | 'connection';
export type CalleeCause<Kind extends CalleeKind> = ServiceCause<Kind, CallsSymptom> & {
  readonly target: Target;
  /** Holds the refusals of the called service that its callers get as errors. */
  readonly refusals?: Refusals | undefined;
};

/** Describes topics or patterns on which messages await a reply, and to which no member subscribes. */
export interface UnreadCause extends BaseCause<'unread', CallsSymptom> {
  readonly target: Target;
  readonly destinations: readonly Destination[];
  /** Holds the service that gets these messages, or whose earlier members subscribed, if there is one. */
  readonly receiver: Service | undefined;
}

/** Describes a service whose work or calls wait for a thread of its full pool. */
export interface ThreadPoolCause extends ServiceCause<'thread-pool'> {
  readonly members: readonly Watched[];
}

/** Says why a caller is at fault for the failures of its own calls. */
export type CallerMistake =
  /** It gives up sooner than the calls usually take. The limit is unknown while no call is made. */
  | { readonly fault: 'time-limit'; readonly limitMs?: number; readonly usualMs: number }
  /** It makes several times as many calls for each request, message or job as usual. */
  | { readonly fault: 'call-surge'; readonly perWork: Readonly<Record<'now' | 'usual', number>> }
  /** The calls worked on its previous release, and have never worked on its new release. */
  | { readonly fault: 'new-release' }
  /** Its TLS handshakes have failed since its restart, and worked before. */
  | { readonly fault: 'tls-setting' };

export interface CallerCause extends ServiceCause<'caller', CallsSymptom> {
  readonly calls: CallsSymptom;
  readonly mistake: CallerMistake;
  /** Holds the rollout with which the timeouts came, if there is one. */
  readonly rollout: SuspectRelease | undefined;
}

/** Describes the loss of most members of a zone. */
export interface ZoneCause extends BaseCause<'zone'> {
  /** Holds the name of the zone, or null if members of all zones have fallen silent together. */
  readonly zone: string | null;
  readonly members: readonly Watched[];
  /** Holds the members that are DOWN or SUSPECT. */
  readonly lost: readonly Watched[];
  readonly back: readonly Watched[];
  readonly isBraked: boolean;
  /** If true, Muster hears only its own members, so Muster itself may be cut off while the others work. */
  readonly isCutOff: boolean;
}

/** Describes a host or zone where members of several services fail, while the same services are well elsewhere. */
export interface PlaceCause extends BaseCause<'place'> {
  readonly trait: 'host' | 'zone';
  readonly value: string;
  readonly members: readonly Watched[];
  readonly memberCount: number;
}

export interface CheckCause extends BaseCause<'check', MemberSymptom> {
  readonly check: string;
}

/** Says what is known about why the work of a service fails. */
export type Blame =
  /** A consumer has lost its subscription. */
  | 'unsubscribed'
  /** The class of the failure names the fault, such as a full disk. */
  | 'class'
  /** The requests, messages or jobs fail on calls to a target that otherwise looks well. */
  | 'call'
  /** The code of the service has thrown an error. */
  | 'error'
  /** A request, message or job hangs, and is known to wait for none of its calls. */
  | 'hang'
  /** A message handler or job hangs, and may wait for a call that the agent cannot observe. */
  | 'silence'
  /** The requests fail on some members only, while the other members answer. */
  | 'outlier'
  | 'unknown';

export interface WorkCause extends ServiceCause<'work', WorkSymptom> {
  /** Holds the symptoms of each route, with the worst route first. */
  readonly routes: readonly (readonly WorkSymptom[])[];
  /** Says why the worst route fails. */
  readonly blame: Blame;
}

export interface VersionCause extends ServiceCause<'version', VersionSymptom | WorkSymptom> {
  readonly version: VersionSymptom;
}

/** Describes a target on whose calls a small share of the work fails, and which shows no trouble itself. */
export interface RiseCause extends BaseCause<'rise', WorkSymptom> {
  readonly target: Target;
}

export interface SlowCause extends BaseCause<'slow', SlowSymptom> {
  /** Says where the added time is spent, in the last slow service of the chain of calls. */
  readonly breakdown: Breakdown;
  /** Holds the rollout if a new version is to blame. */
  readonly rollout: SuspectRelease | undefined;
  /** Holds the calls of other members to the same target, which show whether the target is slow for everybody. */
  readonly others: Readonly<Record<'slow' | 'quick', readonly Calls[]>> | undefined;
  readonly members: readonly Watched[];
  /** If true, only the lag of a consumer group shows the slowdown, and no single handler is slow enough to count. */
  readonly isOnlyLag: boolean;
}

/** Takes the place of a cause that has ended, while some services that it harmed are not well yet. */
export interface RecoveryCause extends BaseCause<'recovery'> {
  readonly problem: JudgedProblem;
}

/** Lists the kinds of cause that are a condition of some members of one service. */
export type MemberKind = 'damped' | 'stalls' | 'lost' | 'marked' | 'back' | 'not-ready' | 'doubled' | 'weak';
/** Lists the kinds of a service's symptoms that become their own cause if nothing else explains them. */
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
/** Lists the kinds of symptoms that belong to no service, and become their own cause if nothing else explains them. */
export type LoneKind =
  | 'group'
  | 'unheld'
  | 'job'
  | 'run'
  | 'missed'
  | 'bus'
  | 'kafka'
  | 'backlog'
  | 'entry-point'
  | 'full'
  | 'unwatched';

type CauseWithEvidence =
  | ServerCause
  | AddressCause
  | BrokersCause
  | VirtualHostsCause
  | BaseCause<'dns', CallsSymptom>
  | BaseCause<'egress', CallsSymptom>
  | { [Kind in CalleeKind]: CalleeCause<Kind> }[CalleeKind]
  | UnreadCause
  | ThreadPoolCause
  | CallerCause
  | ZoneCause
  | PlaceCause
  | CheckCause
  | BaseCause<'cycle', CallsSymptom>
  | WorkCause
  | VersionCause
  | RiseCause
  | SlowCause
  | RecoveryCause
  | BaseCause<'withheld', WithheldSymptom>
  | { [Kind in MemberKind]: ServiceCause<Kind, MemberSymptom> }[MemberKind]
  | { [Kind in PlainKind]: ServiceCause<Kind, SymptomOf<Kind>> }[PlainKind]
  | { [Kind in LoneKind]: BaseCause<Kind, SymptomOf<Kind>> }[LoneKind];

type CausesByKind = {
  [Kind in CauseKind]: Kind extends CauseWithEvidence['kind']
    ? Extract<CauseWithEvidence, { readonly kind: Kind }>
    : ServiceCause<Kind, SymptomOf<SymptomKindOf<Kind>>>;
};

export type CauseOf<Kind extends CauseKind> = CausesByKind[Kind];
export type Cause = CauseOf<CauseKind>;
