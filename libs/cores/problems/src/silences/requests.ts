/** Turns an operator's request to begin or end a silence into edits, or refuses it. */
import type { Problem, ProblemSymptom, Schedule, Silence, SilenceRequest, SilenceResult } from '@muster/contracts';
import { hasKey, plain } from '@muster/explain';
import { MAJORITY_KEY } from '../input/facts.js';
import { receiverOf, sentAbout } from '../state/log-name.js';
import { edited, isSame, type ProblemEdit, type ProblemState, type StoredSilence } from '../state/problem-state.js';
import { putSilence, removeSilence, silencesIn } from '../state/stored-silences.js';
import { idsOfSymptom, isSameSymptom, readSymptom, storeSymptom, withRoutesOf } from '../state/symptom-ids.js';
import { baselineOf, idOf, symptomsOf } from './baseline.js';
import { hostPatternFault, isOnHosts } from './host-pattern.js';
import { acknowledgementOf, hasExpired, silencesOf } from './matching.js';
import { shareKey } from './other-names.js';
import { findOverlap, haveSameSubject, readPeriod } from './overlap.js';
import { nextWindow, scheduleFault, type Window } from './schedule.js';

/**
 * The limit for expected trouble and maintenance, because each tick compares all of them with all open problems.
 * Acknowledgements do not count, because they must work in any emergency, and each open problem has one at most.
 */
const SILENCES_MAX = 100;
const LIMITED_KINDS = ['expected', 'maintenance'];
/** A later start is a mistake, such as a wrong year or unit. */
const AHEAD_MS_MAX = 366 * 86_400_000;

export interface Refusal {
  /** `invalid`: the request can never succeed. `conflict`: it does not fit the current state. */
  readonly refused: 'invalid' | 'conflict';
  readonly message: string;
}

export type Silencing = Refusal | { readonly edits: readonly ProblemEdit[]; readonly result: SilenceResult };

type Request<Kind> = Extract<SilenceRequest, { kind: Kind }>;
type Draft = Omit<StoredSilence, 'id'>;
type Subject = Omit<Draft, 'kind' | 'by' | 'reason' | 'createdAtUnixMs'>;

const invalid = (message: string): Refusal => ({ refused: 'invalid', message });
const conflict = (message: string): Refusal => ({ refused: 'conflict', message });

function shown(stored: StoredSilence): Silence {
  const { baseline: _baseline, lastedMs: _ms, hostCount: _count, stableSymptomId, ...silence } = stored;
  const { symptom } = silence;
  return symptom && stableSymptomId ? { ...silence, symptom: { ...symptom, id: stableSymptomId } } : silence;
}

const listCurrent = (state: ProblemState, nowUnixMs: number): StoredSilence[] =>
  silencesIn(state).filter((silence) => !hasExpired(silence, nowUnixMs));

export const listedSilences = (state: ProblemState, nowUnixMs: number): Silence[] =>
  listCurrent(state, nowUnixMs)
    .map(shown)
    .sort((a, b) => b.createdAtUnixMs - a.createdAtUnixMs);

/** `state`: with the current text of its open problems. */
export function beginSilence(state: ProblemState, request: SilenceRequest, nowUnixMs: number): Silencing {
  const subject = subjectOf(request, state, nowUnixMs);
  if ('refused' in subject) return subject;
  const [by, reason] = [plain(request.by ?? '') || 'an operator', plain(request.reason ?? '')];
  const draft = { ...subject, kind: request.kind, by, reason, createdAtUnixMs: nowUnixMs };
  const current = listCurrent(state, nowUnixMs);
  const id = chooseId(request, draft, current);
  const limited = current.filter((other) => LIMITED_KINDS.includes(other.kind) && other.id !== id);
  if (LIMITED_KINDS.includes(request.kind) && limited.length >= SILENCES_MAX)
    return conflict(`there are ${SILENCES_MAX} silences already: end one of them first`);
  // A repeated request keeps its time, so that an acknowledgement is sent once.
  const same = current.find((other) => other.id === id && other.by === by && other.reason === reason);
  const silence = { id, ...draft, createdAtUnixMs: same?.createdAtUnixMs ?? nowUnixMs };
  const edits = [putSilence(silence)];
  return { edits, result: describeResult(silence, readPeriod(silence), edited(state, edits), nowUnixMs) };
}

/**
 * A request replaces the silence that has its id. One with a fixed end replaces only what the same request has made
 * before, so that it never shortens another silence, and each author can end their own.
 */
function chooseId(request: SilenceRequest, draft: Draft, current: readonly StoredSilence[]): string {
  const { kind, key, hosts, by, reason } = draft;
  if (request.kind === 'acknowledged') return idOf(kind, key);
  const alike = current.filter((other) => haveSameSubject(draft, other));
  if (request.kind === 'maintenance') {
    // The content decides, because release 1.3 has given its silences other ids.
    const repeated = alike.find((other) => other.by === by && other.reason === reason && hasTimesOf(request, other));
    return repeated?.id ?? idOf(kind, key, request.fromUnixMs, request.schedule, request.forMs, by, reason);
  }
  const subject = hosts === undefined ? [key, readSymptom(draft)?.id] : [hosts];
  if (request.forMs !== undefined) return idOf(kind, ...subject, request.forMs, by, reason);
  return alike.find(({ untilUnixMs }) => untilUnixMs === undefined)?.id ?? idOf(kind, ...subject);
}

function hasTimesOf({ forMs, fromUnixMs, schedule }: Request<'maintenance'>, other: StoredSilence): boolean {
  const period = readPeriod(other);
  if (period.untilUnixMs - period.fromUnixMs !== forMs) return false;
  const spell = (given: Schedule | undefined): string =>
    [given?.days?.toSorted(), given?.time.padStart(5, '0'), given?.timeZone.toLowerCase()].join();
  if (schedule !== undefined || other.schedule !== undefined) return spell(schedule) === spell(other.schedule);
  return fromUnixMs === period.fromUnixMs;
}

/** A maintenance that is under way ends as it would by itself, so that what has just recovered is not sent. */
export function endSilence(state: ProblemState, id: string, nowUnixMs: number): Silencing {
  const silence = listCurrent(state, nowUnixMs).find((candidate) => candidate.id === id);
  if (silence === undefined) return conflict(`no silence has the id '${plain(id)}': it may have ended already`);
  const { schedule: _schedule, window, ...rest } = silence;
  const edit =
    window && window.fromUnixMs <= nowUnixMs
      ? putSilence({ ...rest, window: { ...window, untilUnixMs: nowUnixMs }, untilUnixMs: nowUnixMs })
      : removeSilence(silence);
  const now = { fromUnixMs: nowUnixMs, untilUnixMs: nowUnixMs };
  return { edits: [edit], result: describeResult(silence, now, state, nowUnixMs) };
}

/** `period`: the time that the silence covers after the request. */
function describeResult(silence: StoredSilence, period: Window, state: ProblemState, nowUnixMs: number): SilenceResult {
  const problems = state.open
    .filter(({ closedAtUnixMs }) => closedAtUnixMs === undefined)
    .filter((open) => [acknowledgementOf(open, state), ...silencesOf(open, state, nowUnixMs)].includes(silence));
  const others = listCurrent(state, nowUnixMs).filter(
    (other) => other !== silence && LIMITED_KINDS.includes(other.kind) && haveSameSubject(silence, other),
  );
  const { overlapping, untilUnixMs } = findOverlap(period, others);
  return {
    silence: shown(silence),
    keys: problems.map(({ key }) => key),
    notifiedReceivers: listNotifiedReceivers(state, problems),
    ...(overlapping.length > 0 && { overlapping: overlapping.map(shown) }),
    ...(overlapping.length > 0 && untilUnixMs < Infinity && { coveredUntilUnixMs: untilUnixMs }),
  };
}

export function listNotifiedReceivers({ told }: ProblemState, problems: readonly Problem[]): string[] {
  const entries = told.filter((entry) => problems.some((problem) => isSame(entry, problem)));
  return [...new Set(entries.map(receiverOf))].sort();
}

function subjectOf(request: SilenceRequest, state: ProblemState, nowUnixMs: number): Subject | Refusal {
  if (request.key === MAJORITY_KEY) return invalid(`${MAJORITY_KEY} can only be muted`);
  switch (request.kind) {
    case 'acknowledged':
      return acknowledged(request, state);
    case 'expected':
      return { ...expected(request, state), ...(request.forMs && { untilUnixMs: nowUnixMs + request.forMs }) };
    case 'maintenance':
      return maintenance(request, nowUnixMs);
  }
}

/** Lists the problems that have this key or this other name. Those that last come first, and then those with this key. */
function listProblemsNamed(key: string, problems: readonly Problem[]): Problem[] {
  const rank = (problem: Problem): number =>
    2 * Number(problem.closedAtUnixMs !== undefined) + Number(problem.key !== key);
  return problems.filter((problem) => hasKey(problem, key)).sort((a, b) => rank(a) - rank(b));
}

function acknowledged({ key }: Request<'acknowledged'>, state: ProblemState): Subject | Refusal {
  const problem = listProblemsNamed(key, state.open).find(({ partOf }) => partOf === undefined);
  if (problem === undefined) return noProblem(key, state, 'open');
  return { key: problem.key, baseline: baselineOf(problem, sentAbout(state, problem)) };
}

function expected({ kind, key, symptom: wanted, hosts }: Request<'expected'>, state: ProblemState): Subject | Refusal {
  if (hosts !== undefined && key === undefined && wanted === undefined) return expectedHosts(hosts, state);
  if (hosts !== undefined || key === undefined) return invalid('give either key, perhaps with symptom, or hosts');
  const problems = listProblemsNamed(key, [...state.open, ...state.closed]);
  const isWanted = (symptom: ProblemSymptom): boolean => wanted !== undefined && idsOfSymptom(symptom).includes(wanted);
  const problem = problems.find((candidate) => symptomsOf(candidate).some(isWanted)) ?? problems[0];
  if (problem === undefined) return noProblem(key, state, 'open or has closed lately');
  const all = symptomsOf(problem);
  const symptom = wanted === undefined && all.length === 1 ? all[0] : all.find(isWanted);
  if (symptom === undefined) {
    const fault = wanted === undefined ? 'has several symptoms' : `has no symptom '${wanted}'`;
    return conflict(
      plain(`${key} ${fault}: choose one of ${all.map(({ id, title }) => `${id} (${title})`).join(', ')}`),
    );
  }
  // The harm may come from another symptom, so it counts as expected only once all of them are.
  const known = silencesIn(state).filter((silence) => silence.kind === kind && shareKey(silence, problem));
  const isKnown = (listed: ProblemSymptom): boolean =>
    known.some((silence) => isSameSymptom(listed, readSymptom(silence)));
  const isWhole = all.every((listed) => listed === symptom || isKnown(listed));
  return {
    key: problem.key,
    ...(problem.aliases && { aliases: problem.aliases }),
    ...storeSymptom(withRoutesOf(symptom, problems.flatMap(symptomsOf))),
    baseline: baselineOf(isWhole ? problem : { ...problem, severity: 'warning' }),
  };
}

function expectedHosts(pattern: string, { open }: ProblemState): Subject | Refusal {
  const [fault, hosts] = [hostPatternFault(pattern), pattern.toLowerCase()];
  if (fault !== null) return invalid(fault);
  return { hosts, hostCount: open.filter((problem) => isOnHosts(hosts, problem)).length };
}

function maintenance(
  { key, forMs, fromUnixMs, schedule }: Request<'maintenance'>,
  nowUnixMs: number,
): Subject | Refusal {
  if (schedule !== undefined) {
    const fault = fromUnixMs === undefined ? scheduleFault(schedule, forMs) : 'give either fromUnixMs or schedule';
    return fault === null ? { key, schedule, window: nextWindow(schedule, forMs, nowUnixMs) } : invalid(fault);
  }
  const window = { fromUnixMs: fromUnixMs ?? nowUnixMs, untilUnixMs: (fromUnixMs ?? nowUnixMs) + forMs };
  if (window.untilUnixMs <= nowUnixMs) return invalid('this maintenance would be over already: give a later start');
  if (window.fromUnixMs > nowUnixMs + AHEAD_MS_MAX) return invalid('a maintenance must start within a year');
  return { key, window, untilUnixMs: window.untilUnixMs };
}

function noProblem(key: string, { open }: ProblemState, wanted: string): Refusal {
  const cause = open.find((one) => one.closedAtUnixMs === undefined && one.affected?.some((it) => it.key === key));
  return conflict(
    plain(
      cause ? `${key} is only affected: give the key of its cause, ${cause.key}` : `no problem of ${key} is ${wanted}`,
    ),
  );
}
