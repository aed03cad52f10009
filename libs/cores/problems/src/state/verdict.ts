/**
 * Reduces a problem to its verdict, which holds the facts that matter to a receiver and none of the sentences. Whether
 * a message is due is decided by comparing the current verdict with the verdict that was last sent.
 */
import type { Affected } from '@muster/contracts';
import { isPage, LOWEST_SEVERITY } from '../severity/severity.js';
import { type Fault, isFault, type Repair, findRepair } from '../input/fault.js';
import type { Culprit, Verdict as DiagnosisVerdict } from '../verdict/verdict.js';
import {
  buildCulpritConditionId,
  buildRepairConditionId,
  chooseSymptomConditionId,
  computeLastingShare,
  listRepairs,
  PAGING,
  readCulprit,
  type TrackedProblem,
  WORSE_RELEASE,
} from './conditions.js';
import { measureSize, type Size } from './growth.js';

/** Maps the id of each condition to the time at which that condition began. */
export type Beginnings = Readonly<Record<string, number>>;

export interface VerdictSymptom {
  readonly conditionId: string;
  /**
   * True if the symptom is an error of specific routes, handlers or jobs, and false if it concerns a server or members.
   */
  readonly isOfRoutes: boolean;
}

/**
 * Extends the verdict of the diagnosis by what has been tracked over time. It decides whether a receiver is notified.
 */
export interface Verdict extends DiagnosisVerdict {
  /** The repairs that are needed for all causes of the problem. */
  readonly repairs: readonly Repair[];
  /**
   * True if the problem has a second cause that is as severe as the leading cause, and for which no repair is known.
   */
  readonly hasUnexplainedOther: boolean;
  /** The problem's symptoms, with the leading symptom first. */
  readonly symptoms: readonly VerdictSymptom[];
  readonly size: Size;
  /** The lowest share of failed requests that the problem has had in the last seconds. */
  readonly lastingShare: number;
  /** The affected services and groups that concern this receiver. */
  readonly affected: readonly Pick<Affected, 'key' | 'severity'>[];
  /**
   * The conditions of the problem that have not ended, such as being critical or needing a certain repair. A condition
   * that has been missing for only a short time is included.
   */
  readonly standing: Beginnings;
  /**
   * The last time that the problem became critical again before its improvement was announced, if that ever happened.
   */
  readonly dampedReturnAtUnixMs: number | undefined;
}

/** The part of a verdict that is stored in the notification log. Releases up to 1.3 do not know this record. */
export interface SentVerdict {
  readonly fault?: Fault | undefined;
  /** The repairs that the last message has named. */
  readonly repairs: readonly Repair[];
  readonly culprit: Culprit;
  /** The condition id of the symptom that the last message listed first. */
  readonly leadingSymptom?: string | undefined;
  /**
   * The conditions that the receiver knows from any message so far, and that had not ended when
   * the last message was sent.
   */
  readonly known: Beginnings;
  /**
   * The number of the latest page for this problem, starting at 0. The number makes each page a separate alert at
   * PagerDuty and Alertmanager. It is undefined while only warnings have been sent.
   */
  readonly page?: number | undefined;
  /**
   * The page numbers of earlier attempts whose delivery was never confirmed, and whose alerts may still be open. Only
   * log entries that are themselves unconfirmed have this field.
   */
  readonly supersededPages?: readonly number[];
}

export function buildVerdict(problem: TrackedProblem, affected: Verdict['affected']): Verdict {
  const { key, kind, severity, cause, faultKind, otherFaults = [], symptoms = [], conditions = [] } = problem;
  const verdict = {
    key,
    kind,
    severity,
    suspect: cause,
    fault: isFault(faultKind) ? faultKind : undefined,
    repairs: listRepairs(problem),
    // Work that times out is slow too, so a slowdown without a reason is no second fault beside it.
    hasUnexplainedOther:
      faultKind !== 'timeout' && otherFaults.some((fault) => fault !== 'recovering' && findRepair(fault) === undefined),
    culprit: readCulprit(problem),
    isReleaseWorse: problem.isReleaseWorse === true,
    symptoms: symptoms.map((symptom) => ({
      conditionId: chooseSymptomConditionId(symptom, conditions),
      isOfRoutes: symptom.routeIds !== undefined,
    })),
    size: measureSize(problem),
    lastingShare: computeLastingShare(problem),
    affected,
    dampedReturnAtUnixMs: conditions.find(({ id }) => id === PAGING)?.dampedReturns?.atUnixMs,
  };
  return { ...verdict, standing: collectStandingConditions(problem, verdict) };
}

function collectStandingConditions(problem: TrackedProblem, verdict: Omit<Verdict, 'standing'>): Beginnings {
  const { conditions, openedAtUnixMs } = problem;
  // An older release stores no conditions. For its problems, all current conditions count as having
  // begun when the problem opened.
  if (conditions === undefined) return Object.fromEntries(listConditionIds(verdict).map((id) => [id, openedAtUnixMs]));
  const standing = conditions.filter(({ hasEnded }) => !hasEnded);
  return Object.fromEntries(standing.map(({ id, sinceUnixMs }) => [id, sinceUnixMs]));
}

/** Lists the ids of the conditions that a message about this verdict tells its receiver. */
const listConditionIds = ({
  severity,
  repairs,
  culprit,
  isReleaseWorse,
  symptoms,
}: Omit<Verdict, 'standing'>): string[] => [
  ...(isPage(severity) ? [PAGING] : []),
  ...repairs.map(buildRepairConditionId),
  buildCulpritConditionId(culprit),
  ...(isReleaseWorse ? [WORSE_RELEASE] : []),
  ...symptoms.map(({ conditionId }) => conditionId),
];

/**
 * Returns what a receiver knows after a message about this verdict. `knownBefore` holds the conditions of which earlier
 * messages have told the receiver.
 */
export function recordVerdict(verdict: Verdict, knownBefore: Beginnings = {}): SentVerdict {
  const { fault, repairs, culprit, symptoms, standing } = verdict;
  const namedIds = listConditionIds(verdict);
  const known = Object.entries(standing).filter(
    ([id, sinceUnixMs]) => namedIds.includes(id) || (knownBefore[id] ?? -Infinity) >= sinceUnixMs,
  );
  // The advice to roll back is news only once, although the comparison may lose its records for a while.
  const lasting = Object.entries(knownBefore).filter(([id]) => id === WORSE_RELEASE);
  const leadingSymptom = symptoms[0]?.conditionId;
  return { fault, repairs, culprit, leadingSymptom, known: Object.fromEntries([...lasting, ...known]) };
}

export const findLeadingRepair = ({ fault }: Pick<SentVerdict, 'fault'>): Repair | undefined => findRepair(fault);

/**
 * True if the problem was critical earlier, and has since stayed below critical for long enough to count as improved.
 */
export const hasImproved = ({ conditions = [] }: TrackedProblem): boolean =>
  conditions.some(({ id, hasEnded }) => id === PAGING && hasEnded);

/**
 * Lowers the severity of a problem that is stored as critical but has improved since. The state keeps only a problem's
 * worst form. Without this step, a problem that is over, or that a new leader takes over, would look critical again.
 */
export const applyCurrentSeverity = (problem: TrackedProblem): TrackedProblem =>
  isPage(problem.severity) && hasImproved(problem) ? { ...problem, severity: LOWEST_SEVERITY } : problem;
