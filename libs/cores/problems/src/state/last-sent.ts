/**
 * Reads from an entry of the notification log what its receiver was last told. Whatever an entry cannot tell is assumed
 * to have been sent, so that nothing is sent twice.
 */
import type { Severity } from '@muster/contracts';
import { isPage } from '../severity/severity.js';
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

export function readLastSent(entry: NotificationLogEntry, problem: TrackedProblem): LastSent {
  const { atUnixMs, severity, acknowledgedAtUnixMs, wasAlive = false, extent } = entry;
  const hasNamedCulprit = (entry.verdict?.culprit ?? 'unknown') !== 'unknown';
  return {
    ...(entry.verdict ?? assumeSentVerdict(entry, problem)),
    atUnixMs,
    severity,
    acknowledgedAtUnixMs,
    hasCause: extent === undefined || extent.hasCause || hasNamedCulprit,
    wereMembersRunning: wasAlive,
    releasedFaults: extent?.faults ?? [problem.fault ?? ''],
    size: extent,
    affected: extent?.affected ?? {},
  };
}

/** Returns the number of the last page that the receiver got, or undefined if the receiver has got only warnings. */
export const readPageNumber = ({ verdict, severity }: NotificationLogEntry): number | undefined =>
  verdict?.page ?? (isPage(severity) ? 0 : undefined);

/**
 * Builds a sent verdict for a log entry that has none. The current verdict is assumed to have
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
  if (extent === undefined) return [];
  const { faults: sentFaults, symptoms: sentIds } = extent;
  const unsentSymptoms = symptoms
    .filter((symptom) => !isSymptomAmong(symptom, sentIds))
    .map((symptom) => chooseSymptomConditionId(symptom, conditions));
  return [...(isPage(severity) ? [] : [PAGING]), ...listUnsentRepair(fault, sentFaults), ...unsentSymptoms];
}

function listUnsentRepair(fault: SentVerdict['fault'], sentFaults: readonly string[]): string[] {
  const releasedFault = toReleasedFault(fault);
  const repair = findRepair(fault);
  if (releasedFault === undefined || repair === undefined) return [];
  // An extent does not show whether a change to `unavailable` or `down` was news, so these two faults count as sent.
  const countsAsSent = releasedFault === 'unavailable' || releasedFault === 'down';
  return countsAsSent || sentFaults.includes(releasedFault) ? [] : [buildRepairConditionId(repair)];
}
