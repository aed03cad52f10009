/**
 * Keeps a recurring warning from being sent again and again. When a warning that was sent closes, Muster stores a
 * silence for each of its symptoms. If the same warning returns within a week, it is not sent unless it is clearly
 * worse, lasts much longer, or returns within an hour. An outage is never silenced in this way.
 */
import type { Problem } from '@muster/contracts';
import { isAccepted } from '@muster/explain';
import { CLEAR_SHARE, RELAPSE_MS } from '@muster/reports';
import { ABSENT_FAULT, toReleasedFault } from '../input/fault.js';
import { FAILURE_IDS_MAX } from '../input/limits.js';
import { isPage } from '../severity/severity.js';
import { measureLoss, type TrackedProblem } from '../state/conditions.js';
import { generalizeFault } from '../state/history.js';
import { RUNNING_KINDS } from '../state/life-cycle.js';
import { findLastDelivery } from '../state/log-name.js';
import {
  type ProblemEdit,
  type ProblemState,
  putSilence,
  removeSilence,
  type StoredSilence,
} from '../state/problem-state.js';
import { isSameSymptom } from '../state/symptom-ids.js';
import { addEarlierFaults, buildBaseline, computeId, listSilenceableSymptoms } from './baseline.js';
import { shareKey } from './other-names.js';

/**
 * A warning is remembered for a week and two hours, so that a weekly warning is recognised even if
 * it comes a little late.
 */
const REMEMBERED_MS = (7 * 24 + 2) * 3_600_000;
/**
 * A recurring warning is sent again once it lasts twice as long as before, and also five minutes longer. The factor
 * allows for nightly jobs of varying length, and the minutes allow for a brief fault that repeats a few times.
 */
const LONGER = { times: 2, moreMs: 5 * 60_000 };
/**
 * The maximum number of silences for recurring warnings. Beyond this limit, the symptom seen longest ago is forgotten.
 */
const RECURRING_MAX = 100;
/**
 * These faults are sent every time: a crash, a crash at start, a job that is not done, and a
 * service that gets no traffic.
 */
const ALWAYS_SENT_FAULTS: readonly string[] = ['down', 'start', 'job', ABSENT_FAULT];

/**
 * True if the problem can count as a repetition of the earlier warning that left this silence. The caller must still
 * check that the symptoms match, and that the problem has not grown.
 */
export function isRepetition(
  problem: Problem,
  { lastedMs = 0, resolvedAtUnixMs = -Infinity }: StoredSilence,
  state: ProblemState,
  nowUnixMs: number,
): boolean {
  const isRecovering = problem.kind === 'back' && problem.memberCount === 0;
  if (!isRecovering && !isRoutine(problem)) return false;
  const isRelapse = problem.openedAtUnixMs - resolvedAtUnixMs < RELAPSE_MS;
  if (isRelapse) return false;
  const allowedMs = Math.max(LONGER.times * lastedMs, lastedMs + LONGER.moreMs);
  const isAsShortAsBefore = nowUnixMs - problem.openedAtUnixMs < allowedMs;
  const hasOutlastedCover = problem.timeline?.some(({ kind }) => kind === 'outlasting');
  return isAsShortAsBefore && !hasOutlastedCover && findLastDelivery(state, problem) === undefined;
}

/**
 * True if each series of the problem has had its present error in a warning that was sent. A silence that does not say
 * which those were covers all that match its symptom.
 */
export const areFailuresKnown = ({ failureIds = [] }: TrackedProblem, silences: readonly StoredSilence[]): boolean =>
  failureIds.every((id) => silences.some((silence) => silence.failureIds?.includes(id) ?? true));

/** Returns the edits that store or prolong the silences for the warnings that are closing now. */
export function rememberClosingWarnings(state: ProblemState, closing: readonly Problem[]): ProblemEdit[] {
  if (closing.length === 0) return [];
  const stored = state.silences.filter(({ kind }) => kind === 'recurring');
  const renewed = closing
    .filter((problem) => isRoutine(problem) && problem.partOf === undefined && !isAccepted(problem))
    .flatMap((problem) => buildRecurringSilences(problem, stored, state));
  const unchanged = stored.filter(({ id }) => renewed.every((silence) => silence.id !== id));
  const kept = [...renewed, ...unchanged]
    .sort((a, b) => (b.untilUnixMs ?? 0) - (a.untilUnixMs ?? 0))
    .slice(0, RECURRING_MAX);
  return [
    ...stored.filter((silence) => !kept.includes(silence)).map(removeSilence),
    ...kept.filter((silence) => !stored.includes(silence)).map(putSilence),
  ];
}

/**
 * Builds a silence for each symptom of a closing warning. A warning that was not sent only prolongs its existing
 * silences, and does not update the size that they have recorded. Otherwise the trouble could grow in small steps
 * without ever being sent.
 */
function buildRecurringSilences(
  problem: TrackedProblem,
  stored: readonly StoredSilence[],
  state: ProblemState,
): StoredSilence[] {
  const { key, aliases, openedAtUnixMs, closedAtUnixMs = openedAtUnixMs } = problem;
  const sent = findLastDelivery(state, problem);
  const untilUnixMs = closedAtUnixMs + REMEMBERED_MS;
  return listSilenceableSymptoms(problem).flatMap((symptom): StoredSilence | [] => {
    const existing = stored.find((silence) => shareKey(silence, problem) && isSameSymptom(symptom, silence.symptom));
    const failureIds = [...new Set([problem, existing].flatMap((from) => from?.failureIds ?? []))].slice(
      0,
      FAILURE_IDS_MAX,
    );
    // A silence without ids takes those of the first warning that it covers, so that it does not stay wide for ever.
    if (sent === undefined) return existing === undefined ? [] : { failureIds, ...existing, untilUnixMs };
    const baseline = addEarlierFaults(buildBaseline(problem, sent), sent);
    return {
      id: existing?.id ?? computeId('recurring', key, symptom.id),
      kind: 'recurring',
      by: 'Muster',
      reason: '',
      createdAtUnixMs: sent.atUnixMs,
      key,
      ...(aliases && { aliases }),
      symptom,
      untilUnixMs,
      resolvedAtUnixMs: closedAtUnixMs,
      failureIds,
      lastedMs: Math.max(closedAtUnixMs - openedAtUnixMs, existing?.lastedMs ?? 0),
      baseline: { ...addEarlierFaults(baseline, existing?.baseline), atUnixMs: 0 },
    };
  });
}

/**
 * True if the problem is a warning that may be silenced when it recurs. Outages, crashes and bad releases are sent every time.
 */
function isRoutine(problem: TrackedProblem): boolean {
  const { severity, kind, downCount, fault, otherFaults = [], cause } = problem;
  if (isPage(severity) || !RUNNING_KINDS.includes(kind)) return false;
  const hasLostMembers = downCount !== undefined || problem.crashedKeys !== undefined;
  const faults = [fault, ...otherFaults.map(toReleasedFault)].map(generalizeFault);
  const isAlwaysSent = faults.some((found = '') => ALWAYS_SENT_FAULTS.includes(found)) || cause?.kind === 'version';
  return !hasLostMembers && !isAlwaysSent && measureLoss(problem) < CLEAR_SHARE;
}
