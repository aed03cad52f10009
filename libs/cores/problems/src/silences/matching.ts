/** Which silences apply to a problem. The result is noted on the problem, and `notify` reads only those notes. */
import type { Problem, Silence, SilenceNote } from '@muster/contracts';
import { hasKey } from '@muster/explain';
import { nameIn } from '../input/facts.js';
import { isPage } from '../severity/severity.js';
import { isSame, type ProblemState, type StoredSilence } from '../state/problem-state.js';
import { silencesIn } from '../state/stored-silences.js';
import { isSameSymptom, readSymptom } from '../state/symptom-ids.js';
import { SYMPTOMS_MAX } from '../text/symptom-list.js';
import { hasGrown, symptomsOf } from './baseline.js';
import { isOnHosts } from './host-pattern.js';
import { isOtherNameIn, shareKey } from './other-names.js';
import { isRepetition } from './recurring.js';

/** Figures cover 10 s and clients reconnect after a pause, so a problem shows for a while after the work is done. */
export const MAINTENANCE_GRACE_MS = 30_000;

type Notes = Pick<Problem, 'acknowledged' | 'silenced'>;

/** A problem that is over keeps the notes that it had at its end. */
export const withSilences = (state: ProblemState, nowUnixMs: number): ProblemState => ({
  ...state,
  open: state.open.map((one) => (one.closedAtUnixMs === undefined ? noted(one, notesOn(one, state, nowUnixMs)) : one)),
});

export const noted = ({ acknowledged: _by, silenced: _as, ...problem }: Problem, notes: Notes): Problem => ({
  ...problem,
  ...notes,
});

export function notesOn(problem: Problem, state: ProblemState, nowUnixMs: number): Notes {
  const [acknowledged, silenced] = [acknowledgementOf(problem, state), silencesOf(problem, state, nowUnixMs)[0]];
  // An outgrown acknowledgement is removed by the next tick, and the message about the growth may leave before that.
  const isAcknowledged = acknowledged !== undefined && !hasGrown(problem, acknowledged, nowUnixMs);
  return {
    ...(isAcknowledged && { acknowledged: noteOf(acknowledged) }),
    ...(silenced && { silenced: noteOf(silenced) }),
  };
}

export const acknowledgementOf = (problem: Problem, state: ProblemState): StoredSilence | undefined =>
  silencesIn(state).find(({ kind, baseline }) => kind === 'acknowledged' && baseline && isSame(baseline, problem));

/** The silences that keep the problem from being sent. */
export function silencesOf(problem: Problem, state: ProblemState, nowUnixMs: number): StoredSilence[] {
  const current = silencesIn(state).filter((one) => !hasExpired(one, nowUnixMs));
  const own = current.filter((silence) => shareKey(silence, problem));
  const ofSymptoms = coveringAll(problem, [
    ...own.filter(({ kind }) => kind === 'expected'),
    ...own.filter((one) => one.kind === 'recurring' && isRepetition(problem, one, state, nowUnixMs)),
  ]);
  return [
    ...listMaintenances(problem, state, nowUnixMs),
    ...current.filter(({ hosts }) => hosts && !isPage(problem.severity) && isOnHosts(hosts, problem)),
    ...(ofSymptoms.every((one) => hasGrown(problem, one, nowUnixMs)) ? [] : ofSymptoms),
  ];
}

/** Lists the maintenances that are under way and cover the problem. The one that lasts longest comes first. */
export const listMaintenances = (problem: Problem, state: ProblemState, nowUnixMs: number): StoredSilence[] =>
  silencesIn(state)
    .filter((silence) => isUnderWay(silence, nowUnixMs))
    .filter((silence) => isCausedBy(problem, silence) || isOtherNameIn(silence, problem, state))
    .sort((a, b) => (b.window?.untilUnixMs ?? 0) - (a.window?.untilUnixMs ?? 0));

/** Those that are about its symptoms; none unless each symptom has one. A full list of symptoms may lack some. */
export function coveringAll(problem: Problem, silences: readonly StoredSilence[]): readonly StoredSilence[] {
  // The cause is over, and only those that it affected have not recovered yet.
  if (problem.kind === 'back' && problem.symptoms === undefined) return silences;
  const each = symptomsOf(problem).map((symptom) =>
    silences.filter((silence) => isSameSymptom(symptom, readSymptom(silence))),
  );
  return each.length < SYMPTOMS_MAX && each.every((some) => some.length > 0) ? each.flat() : [];
}

/**
 * The problem of a key holds all that the key causes. A service also has its consumer groups, its jobs, and the calls
 * to it that only a caller sees failing. The `service` of other keys is one that suffers.
 */
export function isCausedBy(problem: Problem, { key = '' }: StoredSilence): boolean {
  if (hasKey(problem, key)) return true;
  if (!key.startsWith('service/')) return false;
  if (/^(?:group|job|script)\//.test(problem.key)) return problem.service === nameIn(key);
  const { cause, symptoms } = problem;
  return cause?.kind === 'connection' && cause.name.endsWith(` to ${nameIn(key)}`) && symptoms === undefined;
}

const isUnderWay = ({ window }: StoredSilence, nowUnixMs: number): boolean =>
  window !== undefined && nowUnixMs >= window.fromUnixMs && nowUnixMs < window.untilUnixMs + MAINTENANCE_GRACE_MS;

export const hasExpired = ({ untilUnixMs = Infinity }: Silence, nowUnixMs: number): boolean => untilUnixMs <= nowUnixMs;

const noteOf = ({ id, kind, by, reason, createdAtUnixMs }: Silence): SilenceNote => ({
  id,
  kind,
  by,
  reason,
  createdAtUnixMs,
});
