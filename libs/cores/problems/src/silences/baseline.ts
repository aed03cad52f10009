/** What a silence remembers of its problem. Growth is measured against that, by the rules for sending a problem again. */
import type { Problem, ProblemSymptom } from '@muster/contracts';
import { fnv1a } from '@muster/membership';
import { WORSE_SHARE } from '@muster/reports';
import { findWorsening } from '../notify/decision.js';
import { logEntryOf } from '../notify/log-entry.js';
import { isRepairCondition, lastingShareOf } from '../state/conditions.js';
import { type LastSent, readLastSent } from '../state/last-sent.js';
import type { NotificationLogEntry, StoredSilence } from '../state/problem-state.js';
import { readSymptom, withRoutesOf } from '../state/symptom-ids.js';
import { type Verdict, verdictOf } from '../state/verdict.js';

/** The same for the same kind and subject, so that a repeated request replaces its silence. */
export const idOf = (...parts: readonly unknown[]): string =>
  fnv1a(JSON.stringify(parts)).toString(16).padStart(8, '0');

/** A problem that lists no symptom counts as one. */
export const symptomsOf = ({ symptoms = [], kind, fault, cause, title }: Problem): readonly ProblemSymptom[] =>
  symptoms.length > 0 ? symptoms : [{ id: idOf(kind, fault, cause?.name), title }];

/** The problem as it is now, and at least as large as it was `sent`. */
export function baselineOf(problem: Problem, sent?: NotificationLogEntry): NotificationLogEntry {
  const notification = { change: 'opened', problem, lastSent: sent ?? null, audience: problem.affected ?? [] } as const;
  return logEntryOf(notification, '', sent?.atUnixMs ?? 0);
}

/** An expected error has reached another route, as one in a shared function does. */
export function hasSpread({ symptoms = [] }: Problem, silence: StoredSilence): boolean {
  const symptom = readSymptom(silence);
  return silence.kind === 'expected' && symptom !== undefined && withRoutesOf(symptom, symptoms) !== symptom;
}

/** Other symptoms are no growth of a silence that is about one symptom. */
export function hasGrown(problem: Problem, silence: StoredSilence, nowUnixMs: number): boolean {
  const { kind, baseline, symptom, createdAtUnixMs } = silence;
  // A share above one half cannot double, and must not hide a total outage for good.
  if (symptom && lastingShareOf(problem) >= (baseline?.extent?.failedShare ?? 0) + WORSE_SHARE.more) return true;
  if (baseline === undefined) return true;
  const compared = symptom === undefined ? problem : { ...problem, symptoms: [] };
  const current = verdictOf(compared, problem.affected ?? []);
  const remembered = readLastSent(baseline, compared);
  const accepted =
    kind === 'acknowledged'
      ? { ...remembered, acknowledgedAtUnixMs: createdAtUnixMs }
      : acceptReturns(remembered, current);
  return findWorsening(current, accepted, { nowUnixMs, waitMs: 0, isRouting: false }) !== undefined;
}

/** An acknowledgement ends at a relapse. The other silences cover their trouble however often it returns. */
const acceptReturns = (remembered: LastSent, { culprit }: Verdict): LastSent => ({
  ...remembered,
  known: Object.fromEntries(Object.keys(remembered.known).map((id) => [id, Infinity])),
  acknowledgedAtUnixMs: undefined,
  fault: undefined,
  culprit,
});

/** Adds the faults of an earlier baseline, so that those of a recurring warning may take turns. */
export function withEarlierFaults(
  baseline: NotificationLogEntry,
  earlier: NotificationLogEntry | undefined,
): NotificationLogEntry {
  const { extent, verdict } = baseline;
  const faults = [...new Set([...(extent?.faults ?? []), ...(earlier?.extent?.faults ?? [])])];
  const earlierRepairs = Object.entries(earlier?.verdict?.known ?? {}).filter(([id]) => isRepairCondition(id));
  return {
    ...baseline,
    ...(extent && { extent: { ...extent, faults } }),
    ...(verdict && { verdict: { ...verdict, known: { ...Object.fromEntries(earlierRepairs), ...verdict.known } } }),
  };
}
