/**
 * Defines the verdict, which holds everything that Muster decides about an incident, without any sentence.
 *
 * The state, notifications, silences and later evaluations read only these values. `text/` adds the sentences.
 */
import type { Problem, ProblemCause, ProblemKind, ProblemSymptom, Severity } from '@muster/contracts';
import type { Victim } from '../incidents/incidents.js';
import type { Watched } from '../input/facts.js';
import type { Fault } from '../input/fault.js';
import type { AffectedVerdict } from '../input/past.js';
import type { Wait } from '../links/added-time.js';
import type { Breakdown } from '../links/breakdown.js';
import type { Cause, CauseOf } from '../links/cause.js';
import type { CauseKind } from '../links/traits.js';
import type { LossSymptom } from '../symptoms/loss.js';
import type { CallsSymptom, Symptom } from '../symptoms/symptom.js';
import type { SuspectRelease } from '../topology/rollouts.js';
import type { Context, Service } from '../topology/topology.js';

/**
 * A suspect is the party that a problem blames, such as a server or a version. Problems send it in the field `cause`.
 */
export type Suspect = ProblemCause;

/**
 * Says coarsely what is blamed. The exact suspect can change during one fault. Such suspects have the same culprit, so
 * that the change causes no new message.
 */
export type Culprit =
  /** The service or server that the key of the problem names is blamed. */
  | 'source'
  /** The connection from some callers to that service or server is blamed. */
  | 'way'
  /** The evidence does not show who is to blame. */
  | 'unknown';

/** Holds the core of a verdict, which the diagnosis makes and the notifications compare. */
export interface Verdict {
  readonly key: string;
  readonly kind: ProblemKind;
  readonly severity: Severity;
  /**
   * Names the party that the incident's leading (most severe) cause blames. It is undefined for problems of Muster
   * itself and of jobs.
   */
  readonly suspect: Suspect | undefined;
  /** Says what is wrong with the leading cause. It is undefined if the evidence does not show that. */
  readonly fault: Fault | undefined;
  readonly culprit: Culprit;
  /** True if the leading cause has come with a release that is known to be worse than the one before it. */
  readonly isReleaseWorse: boolean;
}

/** A process that has crashed may be known by its node id alone. */
export type ConcernedMember = Pick<Watched, 'nodeId'> & Partial<Watched>;

/** A release together with the name of its service. */
export interface ServiceRelease extends SuspectRelease {
  readonly service: string;
}

/** Holds the verdict on one cause of an incident. */
export interface CauseVerdict extends Pick<Problem, 'service' | 'group' | 'kafka' | 'zone'> {
  readonly kind: ProblemKind;
  readonly fault: Fault | undefined;
  /** Names the blamed party. If it is absent, `faultyService` is blamed. */
  readonly suspect?: Suspect | undefined;
  /** If this field is absent, the culprit is `source`. */
  readonly culprit?: Culprit;
  /**
   * Holds the service in whose members the cause lies. The problem then also says whether the whole service is down.
   */
  readonly faultyService?: Service;
  readonly members?: readonly ConcernedMember[];
  /** Holds the recent release that the comparison does not clear of this cause. */
  readonly release?: ServiceRelease | undefined;
  /** If this field is absent, the problem begins with the earliest symptom of the cause. */
  readonly openedAtUnixMs?: number | undefined;
}

/** A judge makes the verdict on one kind of cause. It gets all symptoms and causes of the incident too. */
export type Judge<Kind extends CauseKind> = (cause: CauseOf<Kind>, context: JudgingContext) => CauseVerdict;

export interface JudgingContext extends Context {
  readonly incident: { readonly causes: readonly Cause[]; readonly symptoms: readonly Symptom[] };
}

/** Says what a listed symptom is about, so that `text/` can give it a title. */
export type SymptomSubject =
  | { readonly kind: 'cause'; readonly cause: Cause }
  | { readonly kind: 'loss'; readonly symptoms: readonly LossSymptom[] }
  | { readonly kind: 'origins' };

export interface ListedSymptom extends Omit<ProblemSymptom, 'title'> {
  readonly subject: SymptomSubject;
}

export type Evidence =
  | { readonly kind: 'calls'; readonly calls: CallsSymptom; readonly isInferred: boolean }
  | { readonly kind: 'wait'; readonly breakdown: Breakdown; readonly wait: Wait }
  | { readonly kind: 'topic' | 'replies'; readonly topic: string | undefined }
  | { readonly kind: 'growing-lag' | 'shrinking-lag' | 'exit' | 'last-words' | 'check' };

export interface AffectedParty extends AffectedVerdict {
  /**
   * Holds the symptoms of the affected service or group. The field is absent if the cause no longer acts on that
   * service or group, and it is only recovering.
   */
  readonly victim?: Victim;
  /** Says what ties the affected service or group to the cause. The field is absent if there is no evidence to show. */
  readonly evidence?: Evidence | undefined;
}

/** Says where the concerned members run, in a cluster that mixes environments or programs. */
export interface Origins {
  readonly nodeIdsByOrigin: ReadonlyMap<string, readonly string[]>;
  /** Holds the origin if all concerned members have the same one. */
  readonly sharedOrigin: string | undefined;
}

type ProblemFields = Pick<
  Problem,
  | 'service'
  | 'group'
  | 'kafka'
  | 'zone'
  | 'nodeIds'
  | 'memberCount'
  | 'downCount'
  | 'aliases'
  | 'dependencies'
  | 'failedShare'
  | 'openedAtUnixMs'
>;

export interface IncidentVerdict extends Verdict {
  /**
   * Holds the faults of the other causes that are as severe as the leading cause. The faults of less severe causes are
   * left out, because they must not cause another page.
   */
  readonly otherFaults: readonly Fault[];
  /** Holds the verdict on each cause, in the order of the incident's causes. */
  readonly causes: readonly [CauseVerdict, ...CauseVerdict[]];
  readonly symptoms: readonly ListedSymptom[];
  readonly affected: readonly AffectedParty[];
  readonly origins: Origins;
  readonly loss: Pick<TrackingFields, 'lostShare' | 'failureIds' | 'isPaused'>;
  /** Holds the further values that the problem takes over unchanged. */
  readonly fields: ProblemFields;
}

/** A finding is a problem as one evaluation sees it: a verdict together with its sentences. */
export type Finding = Omit<Problem, 'closedAtUnixMs' | 'partOf' | 'earlier' | 'returns'> & TrackingFields;

/** Holds the parts of a verdict that are stored with a problem, but never shown or sent. */
export interface TrackingFields {
  /** Holds the keys of the affected services whose members have crashed because of the cause. */
  readonly crashedKeys?: readonly string[];
  readonly otherFaults?: readonly Fault[];
  readonly culprit?: Culprit;
  readonly isReleaseWorse?: true;
  /** Holds the largest share of one series' good work that is lost. */
  readonly lostShare?: number;
  /** Holds one id for each pair of a series and its error. */
  readonly failureIds?: readonly string[];
  /** True if work succeeds again, and nothing has failed for a moment. */
  readonly isPaused?: true;
}
