/** Turns an operator's request to begin or end a silence into edits, or refuses it. */
import type { ProblemSymptom, Silence, SilenceRequest, SilenceResult } from '@muster/contracts';
import { plain } from '@muster/explain';
import { MAJORITY_KEY } from '../input/facts.js';
import { sentAbout } from '../state/log-name.js';
import { edited, type ProblemEdit, type ProblemState, type StoredSilence } from '../state/problem-state.js';
import { putSilence, removeSilence, silencesIn } from '../state/stored-silences.js';
import { idsOfSymptom, isSameSymptom, readSymptom, storeSymptom, withRoutesOf } from '../state/symptom-ids.js';
import { baselineOf, idOf, symptomsOf } from './baseline.js';
import { hostPatternFault, matchesHosts } from './host-pattern.js';
import { acknowledgementOf, hasExpired, silencesOf } from './matching.js';
import { nextWindow, scheduleFault } from './schedule.js';

/** Those of operators, besides mutes. Each tick compares all of them with all open problems. */
const SILENCES_MAX = 100;
/** A later start is a mistake, such as a wrong year or unit. */
const AHEAD_MS_MAX = 366 * 86_400_000;

export interface Refusal {
  /** `invalid`: the request can never succeed. `conflict`: it does not fit the current state. */
  readonly refused: 'invalid' | 'conflict';
  readonly message: string;
}

export type Silencing = Refusal | { readonly edits: readonly ProblemEdit[]; readonly result: SilenceResult };

type Request<Kind> = Extract<SilenceRequest, { kind: Kind }>;
type Subject = Omit<StoredSilence, 'kind' | 'by' | 'reason' | 'createdAtUnixMs'>;

const invalid = (message: string): Refusal => ({ refused: 'invalid', message });
const conflict = (message: string): Refusal => ({ refused: 'conflict', message });

function shown(stored: StoredSilence): Silence {
  const { baseline: _baseline, lastedMs: _ms, hostCount: _count, stableSymptomId, ...silence } = stored;
  const { symptom } = silence;
  return symptom && stableSymptomId ? { ...silence, symptom: { ...symptom, id: stableSymptomId } } : silence;
}

export const listedSilences = (state: ProblemState, nowUnixMs: number): Silence[] =>
  silencesIn(state)
    .filter((one) => !hasExpired(one, nowUnixMs))
    .map(shown)
    .sort((a, b) => b.createdAtUnixMs - a.createdAtUnixMs);

/** `state`: with the current text of its open problems. */
export function beginSilence(state: ProblemState, request: SilenceRequest, nowUnixMs: number): Silencing {
  const subject = subjectOf(request, state, nowUnixMs);
  if ('refused' in subject) return subject;
  const others = listedSilences(state, nowUnixMs).filter(({ id, kind }) => kind !== 'recurring' && id !== subject.id);
  if (others.length >= SILENCES_MAX)
    return conflict(`there are ${SILENCES_MAX} silences already: end one of them first`);
  const [by, reason] = [plain(request.by ?? '') || 'an operator', plain(request.reason ?? '')];
  // A repeated request keeps its time, so that an acknowledgement is sent once.
  const same = silencesIn(state).find((one) => one.id === subject.id && one.by === by && one.reason === reason);
  const silence = { ...subject, kind: request.kind, by, reason, createdAtUnixMs: same?.createdAtUnixMs ?? nowUnixMs };
  const edits = [putSilence(silence)];
  return { edits, result: resultOf(silence, edited(state, edits), nowUnixMs) };
}

/** A maintenance that is under way ends as it would by itself, so that what has just recovered is not sent. */
export function endSilence(state: ProblemState, id: string, nowUnixMs: number): Silencing {
  const silence = silencesIn(state).find((one) => one.id === id && !hasExpired(one, nowUnixMs));
  if (silence === undefined) return conflict(`no silence has the id '${plain(id)}': it may have ended already`);
  const { schedule: _schedule, window, ...rest } = silence;
  const edit =
    window && window.fromUnixMs <= nowUnixMs
      ? putSilence({ ...rest, window: { ...window, untilUnixMs: nowUnixMs }, untilUnixMs: nowUnixMs })
      : removeSilence(silence);
  return { edits: [edit], result: resultOf(silence, state, nowUnixMs) };
}

function resultOf(silence: StoredSilence, state: ProblemState, nowUnixMs: number): SilenceResult {
  const keys = state.open
    .filter((one) => one.closedAtUnixMs === undefined)
    .filter((one) => [acknowledgementOf(one, state), ...silencesOf(one, state, nowUnixMs)].includes(silence))
    .map(({ key }) => key);
  return { silence: shown(silence), keys };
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

function acknowledged({ kind, key }: Request<'acknowledged'>, state: ProblemState): Subject | Refusal {
  const problem = state.open.find((one) => one.key === key && one.partOf === undefined);
  if (problem === undefined) return noProblem(key, state, 'open');
  return { id: idOf(kind, key), key, baseline: baselineOf(problem, sentAbout(state, problem)) };
}

function expected({ kind, key, symptom: wanted, hosts }: Request<'expected'>, state: ProblemState): Subject | Refusal {
  if (hosts !== undefined && key === undefined && wanted === undefined) return expectedHosts(hosts, state);
  if (hosts !== undefined || key === undefined) return invalid('give either key, perhaps with symptom, or hosts');
  const problems = [...state.open, ...state.closed].filter((one) => one.key === key);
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
  const known = silencesIn(state).filter((silence) => silence.kind === kind && silence.key === key);
  const findSilence = (listed: ProblemSymptom): StoredSilence | undefined =>
    known.find((silence) => isSameSymptom(listed, readSymptom(silence)));
  const isWhole = all.every((listed) => listed === symptom || findSilence(listed) !== undefined);
  const baseline = baselineOf(isWhole ? problem : { ...problem, severity: 'warning' });
  return {
    id: findSilence(symptom)?.id ?? idOf(kind, key, symptom.id),
    key,
    ...storeSymptom(withRoutesOf(symptom, problems.flatMap(symptomsOf))),
    baseline,
  };
}

function expectedHosts(pattern: string, { open }: ProblemState): Subject | Refusal {
  const [fault, hosts] = [hostPatternFault(pattern), pattern.toLowerCase()];
  if (fault !== null) return invalid(fault);
  return { id: idOf('expected', hosts), hosts, hostCount: open.filter(({ key }) => matchesHosts(hosts, key)).length };
}

function maintenance(
  { kind, key, forMs, fromUnixMs, schedule }: Request<'maintenance'>,
  nowUnixMs: number,
): Subject | Refusal {
  const id = idOf(kind, key, fromUnixMs, schedule);
  if (schedule !== undefined) {
    const fault = fromUnixMs === undefined ? scheduleFault(schedule, forMs) : 'give either fromUnixMs or schedule';
    return fault === null ? { id, key, schedule, window: nextWindow(schedule, forMs, nowUnixMs) } : invalid(fault);
  }
  const window = { fromUnixMs: fromUnixMs ?? nowUnixMs, untilUnixMs: (fromUnixMs ?? nowUnixMs) + forMs };
  if (window.untilUnixMs <= nowUnixMs) return invalid('this maintenance would be over already: give a later start');
  if (window.fromUnixMs > nowUnixMs + AHEAD_MS_MAX) return invalid('a maintenance must start within a year');
  return { id, key, window, untilUnixMs: window.untilUnixMs };
}

function noProblem(key: string, { open }: ProblemState, wanted: string): Refusal {
  const cause = open.find((one) => one.closedAtUnixMs === undefined && one.affected?.some((it) => it.key === key));
  return conflict(
    plain(
      cause ? `${key} is only affected: give the key of its cause, ${cause.key}` : `no problem of ${key} is ${wanted}`,
    ),
  );
}
