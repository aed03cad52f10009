/**
 * Reads from an entry of the notification log what its receiver was last told. Entries of older releases lack some
 * fields. Whatever such an entry cannot tell is assumed to have been sent, so that an upgrade sends nothing twice.
 */
import type { Severity } from '@muster/contracts';
import { isPage, rankSeverity } from '../severity/severity.js';
import { toReleasedFault, findRepair } from '../input/fault.js';
import { buildRepairConditionId, chooseSymptomConditionId, PAGING, type TrackedProblem } from './conditions.js';
import type { Size } from './growth.js';
import type { Extent, NotificationLogEntry } from './problem-state.js';
import { isSymptomAmong } from './symptom-ids.js';
import { buildVerdict, recordVerdict, type SentVerdict } from './verdict.js';

/** What one receiver was last told about one problem. */
export interface LastSent extends SentVerdict {
  readonly atUnixMs: number;
  readonly severity: Severity;
  /** The time at which the problem was acknowledged. It is undefined if the receiver knows of no acknowledgement. */
  readonly acknowledgedAtUnixMs: number | undefined;
  readonly hasCause: boolean;
  readonly wereMembersRunning: boolean;
  /** All values that the public field `fault` has had in the messages about this problem. */
  readonly releasedFaults: readonly string[];
  /** The largest size of the problem that was sent lately. It is undefined if the log entry records no size. */
  readonly size: Size | undefined;
  readonly affected: Extent['affected'];
}

/**
 * True if release 1.2 or an earlier release wrote this log entry. In such an entry, the field `extent` lists no
 * symptoms, and its cause and severity were judged by other rules than today's.
 */
export const isOfRelease12 = ({ extent }: NotificationLogEntry): boolean =>
  extent !== undefined && extent.symptoms === undefined;

export function readLastSent(entry: NotificationLogEntry, problem: TrackedProblem): LastSent {
  const { atUnixMs, severity, acknowledgedAtUnixMs, wasAlive = false, extent } = entry;
  const hasDetails = extent?.symptoms !== undefined;
  const hasNamedCulprit = (entry.verdict?.culprit ?? 'unknown') !== 'unknown';
  const leastSeverity = isOfRelease12(entry) ? problem.severity : extent?.adoptedSeverity;
  return {
    ...(entry.verdict ?? assumeSentVerdict(entry, problem)),
    atUnixMs,
    severity,
    acknowledgedAtUnixMs,
    hasCause: !hasDetails || extent.hasCause || hasNamedCulprit,
    wereMembersRunning: wasAlive,
    releasedFaults: hasDetails ? (extent.faults ?? []) : [problem.fault ?? ''],
    size: extent,
    affected: raiseSeverities(extent?.affected ?? {}, leastSeverity),
  };
}

function raiseSeverities(affected: Extent['affected'], least: Severity | undefined): Extent['affected'] {
  if (least === undefined) return affected;
  const raised = Object.entries(affected).map(([key, sent]) => [
    key,
    rankSeverity(sent) < rankSeverity(least) ? least : sent,
  ]);
  return Object.fromEntries(raised) as Extent['affected'];
}

/** Returns the number of the last page that the receiver got, or undefined if the receiver has got only warnings. */
export const readPageNumber = ({ verdict, severity }: NotificationLogEntry): number | undefined =>
  verdict?.page ?? (isPage(severity) ? 0 : undefined);

/**
 * Builds a sent verdict for a log entry of an older release, which has none. The current verdict is assumed to have
 * been sent, except for any condition that the entry proves to be unsent.
 */
export function assumeSentVerdict(entry: NotificationLogEntry, problem: TrackedProblem): SentVerdict {
  const current = buildVerdict(problem, []);
  const unsentIds = listUnsentConditions(entry, problem, current.fault);
  const known = Object.entries(current.standing).filter(([id]) => !unsentIds.includes(id));
  return { ...recordVerdict(current), known: Object.fromEntries(known), page: readPageNumber(entry) };
}

function listUnsentConditions(
  entry: NotificationLogEntry,
  { symptoms = [], conditions = [] }: TrackedProblem,
  fault: SentVerdict['fault'],
): string[] {
  const { severity, extent } = entry;
  const wasPaged = isPage(severity) || isOfRelease12(entry) || isPage(extent?.adoptedSeverity);
  const unsentPaging = wasPaged ? [] : [PAGING];
  const { faults: sentFaults = [], symptoms: sentIds } = extent ?? {};
  if (sentIds === undefined) return unsentPaging;
  const unsentSymptoms = symptoms
    .filter((symptom) => !isSymptomAmong(symptom, sentIds))
    .map((symptom) => chooseSymptomConditionId(symptom, conditions));
  return [...unsentPaging, ...listUnsentRepair(fault, sentFaults), ...unsentSymptoms];
}

function listUnsentRepair(fault: SentVerdict['fault'], sentFaults: readonly string[]): string[] {
  const releasedFault = toReleasedFault(fault);
  const repair = findRepair(fault);
  if (releasedFault === undefined || repair === undefined) return [];
  // Release 1.3 sent no message when a fault changed to `unavailable` or `down`, so these two faults count as sent.
  const countsAsSent = releasedFault === 'unavailable' || releasedFault === 'down';
  return countsAsSent || sentFaults.includes(releasedFault) ? [] : [buildRepairConditionId(repair)];
}
