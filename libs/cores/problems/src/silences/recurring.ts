/** A warning that was sent leaves a silence for each of its symptoms, so that the same warning is not sent again. */
import type { Problem } from '@muster/contracts';
import { isAccepted } from '@muster/explain';
import { ABSENT_FAULT } from '../input/past.js';
import { isPage } from '../severity/severity.js';
import { unrefined } from '../state/history.js';
import { sentAbout } from '../state/log-name.js';
import type { ProblemEdit, ProblemState, StoredSilence } from '../state/problem-state.js';
import { putSilence, removeSilence, silencesIn } from '../state/stored-silences.js';
import { isSameSymptom, readSymptom, storeSymptom } from '../state/symptom-ids.js';
import { baselineOf, idOf, symptomsOf, withEarlierFaults } from './baseline.js';
import { shareKey } from './other-names.js';

/** Long enough for what happens once a week, also if it ends a little later or the clocks have changed. */
const REMEMBERED_MS = (7 * 24 + 2) * 3_600_000;
/** A nightly job varies by less than the factor. The minutes keep a brief fault quiet that repeats a few times. */
const LONGER = { times: 2, moreMs: 5 * 60_000 };
/** Beyond it, the symptom that was seen longest ago is forgotten. */
const RECURRING_MAX = 100;
/** All other kinds mean that members or records are lost, or that Muster cannot see. */
const KINDS: readonly Problem['kind'][] = ['failing', 'degraded', 'stuck'];

/** Whether the silence of an earlier warning may apply to this problem, apart from its extent. */
export function isRepetition(
  problem: Problem,
  { lastedMs = 0 }: StoredSilence,
  state: ProblemState,
  nowUnixMs: number,
): boolean {
  const isRecovering = problem.kind === 'back' && problem.memberCount === 0;
  return (
    (isRecovering || isRoutine(problem)) &&
    nowUnixMs - problem.openedAtUnixMs < Math.max(LONGER.times * lastedMs, lastedMs + LONGER.moreMs) &&
    !problem.timeline?.some(({ kind }) => kind === 'outlasting') &&
    sentAbout(state, problem) === undefined
  );
}

/** Remembers the warnings that close now. */
export function recurringEdits(state: ProblemState, closing: readonly Problem[]): ProblemEdit[] {
  if (closing.length === 0) return [];
  const before = silencesIn(state).filter(({ kind }) => kind === 'recurring');
  const fresh = closing
    .filter((one) => isRoutine(one) && one.partOf === undefined && !isAccepted(one))
    .flatMap((one) => silencesAfter(one, before, state));
  const kept = [...fresh, ...before.filter(({ id }) => fresh.every((one) => one.id !== id))]
    .sort((a, b) => (b.untilUnixMs ?? 0) - (a.untilUnixMs ?? 0))
    .slice(0, RECURRING_MAX);
  return [
    ...before.filter((one) => !kept.includes(one)).map(removeSilence),
    ...kept.filter((one) => !before.includes(one)).map(putSilence),
  ];
}

/** A warning that was not sent only prolongs its silences. Otherwise trouble could grow unnoticed, in small steps. */
function silencesAfter(problem: Problem, before: readonly StoredSilence[], state: ProblemState): StoredSilence[] {
  const { key, aliases, openedAtUnixMs, closedAtUnixMs = openedAtUnixMs } = problem;
  const sent = sentAbout(state, problem);
  const untilUnixMs = closedAtUnixMs + REMEMBERED_MS;
  return symptomsOf(problem).flatMap((symptom): StoredSilence[] => {
    const last = before.find((silence) => shareKey(silence, problem) && isSameSymptom(symptom, readSymptom(silence)));
    const id = last?.id ?? idOf('recurring', key, symptom.id);
    if (sent === undefined) return last === undefined ? [] : [{ ...last, untilUnixMs }];
    const note = { id, kind: 'recurring', by: 'Muster', reason: '', createdAtUnixMs: sent.atUnixMs };
    const lastedMs = Math.max(closedAtUnixMs - openedAtUnixMs, last?.lastedMs ?? 0);
    const ofThisTime = withEarlierFaults(baselineOf(problem, sent), sent);
    const baseline = { ...withEarlierFaults(ofThisTime, last?.baseline), atUnixMs: 0 };
    return [{ ...note, key, ...(aliases && { aliases }), ...storeSymptom(symptom), untilUnixMs, lastedMs, baseline }];
  });
}

/** A crash is news each time, and so are a bad release, a job that stays undone, and an entry that nobody reaches. */
const isRoutine = ({ severity, kind, downCount, fault, cause, affected = [] }: Problem): boolean =>
  !isPage(severity) &&
  KINDS.includes(kind) &&
  downCount === undefined &&
  !['down', 'start', 'job', ABSENT_FAULT].includes(unrefined(fault) ?? '') &&
  cause?.kind !== 'version' &&
  !affected.some(({ effect }) => effect.includes('crashed'));
