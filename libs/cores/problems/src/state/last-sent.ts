/**
 * Reads an entry of the notification log as the verdict that its receiver last got. Older releases wrote less. Whatever
 * their entries cannot tell counts as sent, so that an upgrade sends nothing twice.
 */
import type { Severity } from '@muster/contracts';
import { isPage, rankOf } from '../severity/severity.js';
import { releasedFaultOf, repairOf } from '../verdict/fault.js';
import { PAGING, repairConditionId, symptomConditionId, type TrackedProblem } from './conditions.js';
import type { Size } from './growth.js';
import type { Extent, NotificationLogEntry } from './problem-state.js';
import { isSymptomAmong } from './symptom-ids.js';
import { recordVerdict, type SentVerdict, verdictOf } from './verdict.js';

export interface LastSent extends SentVerdict {
  readonly atUnixMs: number;
  readonly severity: Severity;
  /** When somebody took the problem, if the receiver knows that. */
  readonly acknowledgedAtUnixMs: number | undefined;
  readonly hasCause: boolean;
  readonly wereMembersRunning: boolean;
  /** The values of the field `fault` in all messages about this problem. */
  readonly releasedFaults: readonly string[];
  /** The largest size that was sent lately. It is absent if the entry does not say. */
  readonly size: Size | undefined;
  readonly affected: Extent['affected'];
}

/** Releases up to 1.2 list no symptoms, and judge causes and severities by other rules. */
export const isOfRelease12 = ({ extent }: NotificationLogEntry): boolean =>
  extent !== undefined && extent.symptoms === undefined;

export function readLastSent(entry: NotificationLogEntry, problem: TrackedProblem): LastSent {
  const { atUnixMs, severity, acknowledgedAtUnixMs, wasAlive = false, extent } = entry;
  const hasDetails = extent?.symptoms !== undefined;
  return {
    ...(entry.verdict ?? assumeSentVerdict(entry, problem)),
    atUnixMs,
    severity,
    acknowledgedAtUnixMs,
    hasCause: !hasDetails || extent.hasCause || (entry.verdict?.culprit ?? 'unknown') !== 'unknown',
    wereMembersRunning: wasAlive,
    releasedFaults: hasDetails ? (extent.faults ?? []) : [problem.fault ?? ''],
    size: extent,
    affected: withSeverityAtLeast(
      extent?.affected ?? {},
      isOfRelease12(entry) ? problem.severity : extent?.adoptedSeverity,
    ),
  };
}

function withSeverityAtLeast(affected: Extent['affected'], least: Severity | undefined): Extent['affected'] {
  if (least === undefined) return affected;
  const raised = Object.entries(affected).map(([key, sent]) => [key, rankOf(sent) < rankOf(least) ? least : sent]);
  return Object.fromEntries(raised) as Extent['affected'];
}

/** The number of the page that the receiver last got, or undefined if it has got only warnings. */
export const pageOf = ({ verdict, severity }: NotificationLogEntry): number | undefined =>
  verdict?.page ?? (isPage(severity) ? 0 : undefined);

/** Takes the current verdict as sent, apart from what the entry of an older release shows to be new. */
export function assumeSentVerdict(entry: NotificationLogEntry, problem: TrackedProblem): SentVerdict {
  const current = verdictOf(problem, []);
  const unsent = listUnsentConditions(entry, problem);
  const known = Object.entries(current.standing).filter(([id]) => !unsent.includes(id));
  return { ...recordVerdict(current), known: Object.fromEntries(known), page: pageOf(entry) };
}

function listUnsentConditions(entry: NotificationLogEntry, problem: TrackedProblem): string[] {
  const { severity, extent } = entry;
  const wasPaged = isPage(severity) || isOfRelease12(entry) || isPage(extent?.adoptedSeverity);
  const unsent = wasPaged ? [] : [PAGING];
  const { faults = [], symptoms: sentIds } = extent ?? {};
  if (sentIds === undefined) return unsent;
  const { fault } = verdictOf(problem, []);
  const [released, repair] = [releasedFaultOf(fault), repairOf(fault)];
  // Release 1.3 lets these two faults follow any other without a message, so its entry may lack them.
  const isRecorded = released !== undefined && released !== 'unavailable' && released !== 'down';
  if (repair !== undefined && isRecorded && !faults.includes(released)) unsent.push(repairConditionId(repair));
  const newSymptoms = (problem.symptoms ?? []).filter((symptom) => !isSymptomAmong(symptom, sentIds));
  return [...unsent, ...newSymptoms.map((symptom) => symptomConditionId(symptom, problem.conditions ?? []))];
}
