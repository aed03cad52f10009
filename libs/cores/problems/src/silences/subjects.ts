/**
 * Validates a request for a silence, and finds the subject of the request, which says what is
 * silenced and for how long.
 */
import type { Problem, ProblemSymptom, SilenceRequest } from '@muster/contracts';
import { hasKey, plain } from '@muster/explain';
import { MAJORITY_KEY } from '../input/facts.js';
import { findLastDelivery } from '../state/log-name.js';
import type { ProblemState, StoredSilence } from '../state/problem-state.js';
import { addRoutes, isSameSymptom, listSymptomIds } from '../state/symptom-ids.js';
import { buildBaseline, listSilenceableSymptoms } from './baseline.js';
import { findHostPatternFault, isOnHosts } from './host-pattern.js';
import { shareKey } from './other-names.js';
import { type Refusal, refuseAsConflict, refuseAsInvalid } from './refusal.js';
import { findNextWindow, findScheduleFault } from './schedule.js';

/**
 * A maintenance must start within this time, because a later start is most likely a mistake such as
 * a wrong year or unit.
 */
const AHEAD_MS_MAX = 366 * 86_400_000;

export type RequestOfKind<Kind> = Extract<SilenceRequest, { kind: Kind }>;

/** The fields of a silence that say what it covers and for how long. */
type Subject = Omit<StoredSilence, 'id' | 'kind' | 'by' | 'reason' | 'createdAtUnixMs'>;

export function resolveSubject(request: SilenceRequest, state: ProblemState, nowUnixMs: number): Subject | Refusal {
  if (request.key === MAJORITY_KEY) return refuseAsInvalid(`${MAJORITY_KEY} can only be muted`);
  switch (request.kind) {
    case 'acknowledged':
      return resolveAcknowledgement(request, state);
    case 'expected':
      return { ...resolveExpected(request, state), ...(request.forMs && { untilUnixMs: nowUnixMs + request.forMs }) };
    case 'maintenance':
      return resolveMaintenance(request, nowUnixMs);
  }
}

/**
 * Lists the problems that have the given name as their key or as an alias. Active problems come before problems that
 * are over. Within each of these groups, a match by key comes before a match by alias.
 */
function listProblemsNamed(key: string, problems: readonly Problem[]): Problem[] {
  return problems
    .filter((problem) => hasKey(problem, key))
    .sort((a, b) => {
      const activeFirst = Number(a.closedAtUnixMs !== undefined) - Number(b.closedAtUnixMs !== undefined);
      const exactKeyFirst = Number(a.key !== key) - Number(b.key !== key);
      return activeFirst || exactKeyFirst;
    });
}

function resolveAcknowledgement({ key }: RequestOfKind<'acknowledged'>, state: ProblemState): Subject | Refusal {
  const problem = listProblemsNamed(key, state.open).find(({ partOf }) => partOf === undefined);
  if (problem === undefined) return refuseForMissingProblem(key, state, 'open');
  return { key: problem.key, baseline: buildBaseline(problem, findLastDelivery(state, problem)) };
}

function resolveExpected({ key, symptom, hosts }: RequestOfKind<'expected'>, state: ProblemState): Subject | Refusal {
  if (hosts !== undefined && key === undefined && symptom === undefined) return resolveExpectedHosts(hosts, state);
  if (hosts === undefined && key !== undefined) return resolveExpectedSymptom(key, symptom, state);
  return refuseAsInvalid('give either key, perhaps with symptom, or hosts');
}

function resolveExpectedSymptom(key: string, wantedId: string | undefined, state: ProblemState): Subject | Refusal {
  const problems = listProblemsNamed(key, [...state.open, ...state.closed]);
  const isWanted = (symptom: ProblemSymptom): boolean =>
    wantedId !== undefined && listSymptomIds(symptom).includes(wantedId);
  const problem = problems.find((candidate) => listSilenceableSymptoms(candidate).some(isWanted)) ?? problems[0];
  if (problem === undefined) return refuseForMissingProblem(key, state, 'open or has closed lately');
  const symptoms = listSilenceableSymptoms(problem);
  const symptom = wantedId === undefined && symptoms.length === 1 ? symptoms[0] : symptoms.find(isWanted);
  if (symptom === undefined) return refuseForUnclearSymptom(key, wantedId, symptoms);
  // The silence records the problem as only a warning unless all its symptoms are now expected. A critical severity may
  // be due to one of the other symptoms, and so must not count as expected.
  const areAllExpected = symptoms.every((other) => other === symptom || isAlreadyExpected(other, problem, state));
  return {
    key: problem.key,
    ...(problem.aliases && { aliases: problem.aliases }),
    symptom: addRoutes(symptom, problems.flatMap(listSilenceableSymptoms)),
    baseline: buildBaseline(areAllExpected ? problem : { ...problem, severity: 'warning' }),
  };
}

const isAlreadyExpected = (symptom: ProblemSymptom, problem: Problem, state: ProblemState): boolean =>
  state.silences
    .filter((silence) => silence.kind === 'expected' && shareKey(silence, problem))
    .some((silence) => isSameSymptom(symptom, silence.symptom));

function resolveExpectedHosts(pattern: string, { open }: ProblemState): Subject | Refusal {
  const fault = findHostPatternFault(pattern);
  if (fault !== null) return refuseAsInvalid(fault);
  const hosts = pattern.toLowerCase();
  return { hosts, hostCount: open.filter((problem) => isOnHosts(hosts, problem)).length };
}

function resolveMaintenance(request: RequestOfKind<'maintenance'>, nowUnixMs: number): Subject | Refusal {
  const { key, forMs, fromUnixMs, schedule } = request;
  if (schedule !== undefined) {
    if (fromUnixMs !== undefined) return refuseAsInvalid('give either fromUnixMs or schedule');
    const fault = findScheduleFault(schedule, forMs);
    if (fault !== null) return refuseAsInvalid(fault);
    return { key, schedule, window: findNextWindow(schedule, forMs, nowUnixMs) };
  }
  const startUnixMs = fromUnixMs ?? nowUnixMs;
  const untilUnixMs = startUnixMs + forMs;
  if (untilUnixMs <= nowUnixMs) return refuseAsInvalid('this maintenance would be over already: give a later start');
  if (startUnixMs > nowUnixMs + AHEAD_MS_MAX) return refuseAsInvalid('a maintenance must start within a year');
  return { key, window: { fromUnixMs: startUnixMs, untilUnixMs }, untilUnixMs };
}

function refuseForMissingProblem(key: string, { open }: ProblemState, wantedState: string): Refusal {
  const cause = open.find(
    ({ closedAtUnixMs, affected }) => closedAtUnixMs === undefined && affected?.some((entry) => entry.key === key),
  );
  if (cause === undefined) return refuseAsConflict(plain(`no problem of ${key} is ${wantedState}`));
  return refuseAsConflict(plain(`${key} is only affected: give the key of its cause, ${cause.key}`));
}

function refuseForUnclearSymptom(
  key: string,
  wantedId: string | undefined,
  symptoms: readonly ProblemSymptom[],
): Refusal {
  const fault = wantedId === undefined ? 'has several symptoms' : `has no symptom '${wantedId}'`;
  const choices = symptoms.map(({ id, title }) => `${id} (${title})`).join(', ');
  return refuseAsConflict(plain(`${key} ${fault}: choose one of ${choices}`));
}
