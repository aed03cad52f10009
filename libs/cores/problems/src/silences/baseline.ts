/**
 * Decides whether a problem has outgrown its silence. A silence stores a baseline, which describes the problem as it
 * was when the silence began. The problem has outgrown the silence if a receiver that knew only the baseline would be
 * notified of a worsening.
 */
import type { Problem, ProblemSymptom } from '@muster/contracts';
import { fnv1a } from '@muster/membership';
import { WORSE } from '@muster/reports';
import { compareWithLastSent } from '../notify/comparison.js';
import { findWorsening } from '../notify/decision.js';
import { buildLogEntry } from '../notify/log-entry.js';
import { computeLastingShare, isRepairCondition } from '../state/conditions.js';
import { type LastSent, readLastSent } from '../state/last-sent.js';
import type { NotificationLogEntry, StoredSilence } from '../state/problem-state.js';
import { addRoutes } from '../state/symptom-ids.js';
import { buildVerdict, type Verdict } from '../state/verdict.js';

/**
 * Hashes the given parts into an id. Equal parts give the same id, so that a repeated request replaces its own silence.
 */
export const computeId = (...parts: readonly unknown[]): string =>
  fnv1a(JSON.stringify(parts)).toString(16).padStart(8, '0');

/**
 * Lists the symptoms by which a problem can be silenced. If the problem lists none, one symptom is
 * made for the whole problem.
 */
export function listSilenceableSymptoms(problem: Problem): readonly ProblemSymptom[] {
  const { symptoms = [], kind, fault, cause, title } = problem;
  if (symptoms.length > 0) return symptoms;
  // The display name of the cause must stay a part of this id, because stored silences contain ids that were hashed
  // from it. Rewording the name of a cause therefore makes those silences stop matching.
  return [{ id: computeId(kind, fault, cause?.name), title }];
}

/**
 * Builds the baseline of a silence from the current problem. If `sent` is given, the baseline is at
 * least as large as `sent`.
 */
export function buildBaseline(problem: Problem, sent?: NotificationLogEntry): NotificationLogEntry {
  const notification = { change: 'opened', problem, lastSent: sent ?? null, audience: problem.affected ?? [] } as const;
  const { title: _title, ...entry } = buildLogEntry(notification, '', sent?.atUnixMs ?? 0);
  return entry;
}

/** True if an error that was marked as expected now also occurs on a route that the silence does not cover. */
export function hasSpread({ symptoms = [] }: Problem, silence: StoredSilence): boolean {
  const { kind, symptom } = silence;
  return kind === 'expected' && symptom !== undefined && addRoutes(symptom, symptoms) !== symptom;
}

/** True if the problem has become clearly worse than it was when the silence began. */
export function hasOutgrown(problem: Problem, silence: StoredSilence, nowUnixMs: number): boolean {
  const { kind, baseline, symptom, createdAtUnixMs } = silence;
  if (baseline === undefined) return true;
  if (symptom !== undefined && hasShareRisen(problem, baseline)) return true;
  // For a silence of one symptom, other symptoms do not count as growth, because each symptom is silenced separately.
  const compared = symptom === undefined ? problem : { ...problem, symptoms: [] };
  const current = buildVerdict(compared, problem.affected ?? []);
  const remembered = readLastSent(baseline, compared);
  const accepted =
    kind === 'acknowledged'
      ? { ...remembered, acknowledgedAtUnixMs: createdAtUnixMs }
      : acceptReturns(remembered, current);
  // The proof that a release has brought the trouble makes that trouble no worse.
  const comparison = compareWithLastSent({ ...current, isReleaseWorse: false }, accepted, {
    nowUnixMs,
    waitMs: 0,
    isRouting: false,
  });
  return findWorsening(comparison) !== undefined;
}

/**
 * True if the share of failed requests has risen by a fixed amount since the silence began. Unlike for other growth,
 * the share need not also double. A share above 50% cannot double, so its silence would hide a total outage for ever.
 */
const hasShareRisen = (problem: Problem, baseline: NotificationLogEntry): boolean =>
  computeLastingShare(problem) >= (baseline.extent?.failedShare ?? 0) + WORSE.more;

/**
 * Changes a baseline so that the return of known trouble does not count as a worsening. Expected and recurring trouble
 * stays silenced however often it returns, whereas an acknowledgement ends at a relapse.
 */
const acceptReturns = (remembered: LastSent, { culprit }: Verdict): LastSent => ({
  ...remembered,
  known: Object.fromEntries(Object.keys(remembered.known).map((id) => [id, Infinity])),
  acknowledgedAtUnixMs: undefined,
  fault: undefined,
  culprit,
});

/**
 * Adds the faults of an earlier baseline to a new baseline, so that a recurring warning stays
 * quiet if its faults alternate.
 */
export function addEarlierFaults(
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
