/**
 * Decides which silences apply to a problem. The result is written into the problem's fields `acknowledged` and
 * `silenced`, which are called its notes. The code in `notify/` reads only these notes, and never the silences.
 */
import type { Problem, Silence, SilenceNote } from '@muster/contracts';
import { hasKey } from '@muster/explain';
import { extractKeyName } from '../input/facts.js';
import { isPage } from '../severity/severity.js';
import { isSameProblem, type ProblemState, type StoredSilence } from '../state/problem-state.js';
import { isSameSymptom } from '../state/symptom-ids.js';
import { isConnectionTo } from '../verdict/suspects.js';
import { SYMPTOMS_MAX } from '../input/limits.js';
import { hasOutgrown, listSilenceableSymptoms } from './baseline.js';
import { isOnHosts } from './host-pattern.js';
import { isSameServerUnderOtherName, shareKey } from './other-names.js';
import { areFailuresKnown, isRepetition } from './recurring.js';

/**
 * A maintenance still covers problems for this long after its end. The extra time is needed because measurements cover
 * the last 10 s, and clients take a while to reconnect.
 */
export const MAINTENANCE_GRACE_MS = 30_000;

type Notes = Pick<Problem, 'acknowledged' | 'silenced'>;

/**
 * Marks each active problem as acknowledged or silenced where that applies. A problem that is
 * over keeps its last marks.
 */
export const withSilences = (state: ProblemState, nowUnixMs: number): ProblemState => ({
  ...state,
  open: state.open.map((problem) =>
    problem.closedAtUnixMs === undefined ? replaceNotes(problem, computeNotes(problem, state, nowUnixMs)) : problem,
  ),
});

export function replaceNotes(problem: Problem, notes: Notes): Problem {
  const { acknowledged: _acknowledged, silenced: _silenced, ...withoutNotes } = problem;
  return { ...withoutNotes, ...notes };
}

export function computeNotes(problem: Problem, state: ProblemState, nowUnixMs: number): Notes {
  const acknowledgement = findAcknowledgement(problem, state);
  const [silence] = listApplyingSilences(problem, state, nowUnixMs);
  // An acknowledgement is ignored here if the problem has become clearly worse since. A message about the worsening may
  // be sent before the next tick removes the acknowledgement.
  const isAcknowledged = acknowledgement !== undefined && !hasOutgrown(problem, acknowledgement, nowUnixMs);
  return {
    ...(isAcknowledged && { acknowledged: buildNote(acknowledgement) }),
    ...(silence && { silenced: buildNote(silence) }),
  };
}

const buildNote = ({ id, kind, by, reason, createdAtUnixMs }: Silence): SilenceNote => ({
  id,
  kind,
  by,
  reason,
  createdAtUnixMs,
});

export const findAcknowledgement = (problem: Problem, state: ProblemState): StoredSilence | undefined =>
  state.silences.find(
    ({ kind, baseline }) => kind === 'acknowledged' && baseline !== undefined && isSameProblem(baseline, problem),
  );

export const hasExpired = ({ untilUnixMs = Infinity }: Silence, nowUnixMs: number): boolean => untilUnixMs <= nowUnixMs;

export const listUnexpiredSilences = (state: ProblemState, nowUnixMs: number): StoredSilence[] =>
  state.silences.filter((silence) => !hasExpired(silence, nowUnixMs));

/**
 * Lists the silences that keep the problem from being sent: maintenances, patterns of hosts,
 * and silences of its symptoms.
 */
export function listApplyingSilences(problem: Problem, state: ProblemState, nowUnixMs: number): StoredSilence[] {
  const unexpired = listUnexpiredSilences(state, nowUnixMs);
  const ofKey = unexpired.filter((silence) => shareKey(silence, problem));
  const recurring = ofKey.filter(
    (silence) => silence.kind === 'recurring' && isRepetition(problem, silence, state, nowUnixMs),
  );
  const ofSymptoms = listSilencesIfAllCovered(problem, [
    ...ofKey.filter(({ kind }) => kind === 'expected'),
    ...(areFailuresKnown(problem, recurring) ? recurring : []),
  ]);
  const areAllOutgrown = ofSymptoms.every((silence) => hasOutgrown(problem, silence, nowUnixMs));
  return [
    ...listMaintenances(problem, state, nowUnixMs),
    ...unexpired.filter(({ hosts }) => hosts && !isPage(problem.severity) && isOnHosts(hosts, problem)),
    ...(areAllOutgrown ? [] : ofSymptoms),
  ];
}

/** Lists the maintenances that are under way and cover the problem. The maintenance that ends last comes first. */
export const listMaintenances = (problem: Problem, state: ProblemState, nowUnixMs: number): StoredSilence[] =>
  state.silences
    .filter((silence) => isUnderWay(silence, nowUnixMs))
    .filter((silence) => isCausedBy(problem, silence) || isSameServerUnderOtherName(silence, problem, state))
    .sort((a, b) => (b.window?.untilUnixMs ?? 0) - (a.window?.untilUnixMs ?? 0));

const isUnderWay = ({ window }: StoredSilence, nowUnixMs: number): boolean =>
  window !== undefined && nowUnixMs >= window.fromUnixMs && nowUnixMs < window.untilUnixMs + MAINTENANCE_GRACE_MS;

/** Returns the silences that match the problem's symptoms. Returns an empty list unless every symptom has a silence. */
export function listSilencesIfAllCovered(
  problem: Problem,
  silences: readonly StoredSilence[],
): readonly StoredSilence[] {
  // A problem that only waits for the affected services to recover has no symptoms to match, so all
  // the given silences still apply.
  if (problem.kind === 'back' && problem.symptoms === undefined) return silences;
  const symptoms = listSilenceableSymptoms(problem);
  // A problem with a full list of symptoms is never covered, because it may have further symptoms that are not listed.
  if (symptoms.length >= SYMPTOMS_MAX) return [];
  const matchesBySymptom = symptoms.map((symptom) =>
    silences.filter((silence) => isSameSymptom(symptom, silence.symptom)),
  );
  return matchesBySymptom.every((matches) => matches.length > 0) ? matchesBySymptom.flat() : [];
}

/**
 * True if the subject of a maintenance is the cause of the problem. The maintenance of a service also covers the
 * service's consumer groups and jobs, and calls to the service that only a caller sees failing.
 */
export function isCausedBy(problem: Problem, { key = '' }: StoredSilence): boolean {
  if (hasKey(problem, key)) return true;
  if (!key.startsWith('service/')) return false;
  const service = extractKeyName(key);
  // The field `service` names the owner only for groups, jobs and scripts. In other problems, it may name a service
  // that is only affected.
  if (/^(?:group|job|script)\//.test(problem.key)) return problem.service === service;
  return isConnectionTo(problem.cause, service) && problem.symptoms === undefined;
}
