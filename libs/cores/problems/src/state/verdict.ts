/** What matters to a receiver about a problem, without any of its words: as it is now, and as it was last sent. */
import type { Affected, Severity } from '@muster/contracts';
import { isPage, LOWEST_SEVERITY } from '../severity/severity.js';
import { type Fault, isFault, type Repair, repairOf } from '../verdict/fault.js';
import type { Culprit } from '../verdict/of-causes.js';
import {
  culpritConditionId,
  culpritOf,
  lastingShareOf,
  PAGING,
  repairConditionId,
  repairsOf,
  symptomConditionId,
  type TrackedProblem,
} from './conditions.js';
import { type Size, sizeOf } from './growth.js';

/** By the id of a condition, when it began. */
export type Beginnings = Readonly<Record<string, number>>;

export interface VerdictSymptom {
  readonly conditionId: string;
  /** Whether it is the error of certain routes, handlers or jobs, as opposed to the state of a server or of members. */
  readonly isOfRoutes: boolean;
}

export interface Verdict {
  readonly key: string;
  readonly severity: Severity;
  /** The fault of the leading cause. It is absent if the evidence does not say. */
  readonly fault: Fault | undefined;
  /** What all its causes call for. */
  readonly repairs: readonly Repair[];
  /** Whether a further cause is as severe as the leading one, and calls for no known repair. */
  readonly hasUnexplainedOther: boolean;
  readonly culprit: Culprit;
  /** The leading symptom comes first. */
  readonly symptoms: readonly VerdictSymptom[];
  readonly size: Size;
  /** The least share of failures in the last seconds. */
  readonly lastingShare: number;
  /** The affected services and groups that concern this receiver. */
  readonly affected: readonly Pick<Affected, 'key' | 'severity'>[];
  /** The conditions that have not ended, also those that are not seen at this moment. */
  readonly standing: Beginnings;
  /** When it last became critical again although no good news had been sent. It is absent if it never did. */
  readonly dampedReturnAtUnixMs: number | undefined;
}

/** The part of a verdict that a receiver's log keeps. Releases up to 1.3 neither write nor read it. */
export interface SentVerdict {
  readonly fault?: Fault | undefined;
  /** The repairs that the last message has named. */
  readonly repairs: readonly Repair[];
  readonly culprit: Culprit;
  /** The id of the condition of the last message's leading symptom. */
  readonly leadingSymptom?: string | undefined;
  /** The conditions of which the receiver has heard, in this message or an earlier one, and which still stood. */
  readonly known: Beginnings;
  /** Tells the problem's pages apart at PagerDuty and Alertmanager. The first is 0, and a warning has none yet. */
  readonly page?: number | undefined;
  /** Only in an unconfirmed entry: the pages of earlier unconfirmed attempts, whose alerts may still be open. */
  readonly supersededPages?: readonly number[];
}

export function verdictOf(problem: TrackedProblem, affected: Verdict['affected']): Verdict {
  const { key, severity, faultKind, otherFaults = [], symptoms = [], conditions = [] } = problem;
  const verdict = {
    key,
    severity,
    fault: isFault(faultKind) ? faultKind : undefined,
    repairs: repairsOf(problem),
    hasUnexplainedOther: otherFaults.some((other) => other !== 'recovering' && repairOf(other) === undefined),
    culprit: culpritOf(problem),
    symptoms: symptoms.map((symptom) => ({
      conditionId: symptomConditionId(symptom, conditions),
      isOfRoutes: symptom.routeIds !== undefined,
    })),
    size: sizeOf(problem),
    lastingShare: lastingShareOf(problem),
    affected,
    dampedReturnAtUnixMs: conditions.find(({ id }) => id === PAGING)?.dampedReturns?.atUnixMs,
  };
  // A problem that an older release has stored has no conditions until it is evaluated again.
  const standing =
    problem.conditions === undefined
      ? listConditionIds(verdict).map((id) => [id, problem.openedAtUnixMs] as const)
      : conditions.filter(({ hasEnded }) => !hasEnded).map(({ id, sinceUnixMs }) => [id, sinceUnixMs] as const);
  return { ...verdict, standing: Object.fromEntries(standing) };
}

/** Lists the conditions that a message about this verdict names. */
export const listConditionIds = ({ severity, repairs, culprit, symptoms }: Omit<Verdict, 'standing'>): string[] => [
  ...(isPage(severity) ? [PAGING] : []),
  ...repairs.map(repairConditionId),
  culpritConditionId(culprit),
  ...symptoms.map(({ conditionId }) => conditionId),
];

/** Returns what a receiver knows after a message about this verdict. It `knew` the given conditions before. */
export function recordVerdict(verdict: Verdict, knew: Beginnings = {}): SentVerdict {
  const { fault, repairs, culprit, symptoms, standing } = verdict;
  const named = listConditionIds(verdict);
  const known = Object.entries(standing).filter(
    ([id, sinceUnixMs]) => named.includes(id) || (knew[id] ?? -Infinity) >= sinceUnixMs,
  );
  return { fault, repairs, culprit, leadingSymptom: symptoms[0]?.conditionId, known: Object.fromEntries(known) };
}

export const leadingRepairOf = ({ fault }: Pick<SentVerdict, 'fault'>): Repair | undefined => repairOf(fault);

export const hasImproved = ({ conditions = [] }: TrackedProblem): boolean =>
  conditions.some(({ id, hasEnded }) => id === PAGING && hasEnded);

/**
 * Returns the problem with the severity that holds now. The state keeps the worst form of a problem, and that form
 * stands in for the current one once the problem is over, or while a new leader cannot judge it.
 */
export const withCurrentSeverity = (problem: TrackedProblem): TrackedProblem =>
  isPage(problem.severity) && hasImproved(problem) ? { ...problem, severity: LOWEST_SEVERITY } : problem;
