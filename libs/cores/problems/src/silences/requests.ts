/** Turns an operator's request to begin or end a silence into edits of the problem state, or refuses the request. */
import type { Problem, Schedule, Silence, SilenceRequest, SilenceResult } from '@muster/contracts';
import { plain } from '@muster/explain';
import { readReceiverName } from '../state/log-name.js';
import {
  edited,
  isSameProblem,
  type ProblemEdit,
  type ProblemState,
  putSilence,
  removeSilence,
  type StoredSilence,
} from '../state/problem-state.js';
import { computeId } from './baseline.js';
import { findAcknowledgement, listApplyingSilences, listUnexpiredSilences } from './matching.js';
import { findOverlap, haveSameSubject, readPeriod } from './overlap.js';
import { type Refusal, refuseAsConflict } from './refusal.js';
import type { Window } from './schedule.js';
import { type RequestOfKind, resolveSubject } from './subjects.js';

/**
 * The maximum number of silences for expected trouble and maintenance. The limit exists because each tick compares all
 * silences with all open problems. Acknowledgements are not counted, because they must work in any emergency.
 */
const SILENCES_MAX = 100;
const LIMITED_KINDS = ['expected', 'maintenance'];

export type Silencing = Refusal | { readonly edits: readonly ProblemEdit[]; readonly result: SilenceResult };

/** A new silence that has no id yet. */
type Draft = Omit<StoredSilence, 'id'>;

/** Converts a stored silence to the form that the API shows, which has no internal fields. */
function prepareForDisplay(stored: StoredSilence): Silence {
  const {
    baseline: _baseline,
    lastedMs: _lastedMs,
    resolvedAtUnixMs: _resolvedAtUnixMs,
    failureIds: _failureIds,
    hostCount: _hostCount,
    ...silence
  } = stored;
  if (silence.symptom === undefined) return silence;
  const { legacyId: _legacyId, ...symptom } = silence.symptom;
  return { ...silence, symptom };
}

/** Lists the silences that have not expired, in the form that the API shows, with the newest silence first. */
export const listedSilences = (state: ProblemState, nowUnixMs: number): Silence[] =>
  listUnexpiredSilences(state, nowUnixMs)
    .map(prepareForDisplay)
    .sort((a, b) => b.createdAtUnixMs - a.createdAtUnixMs);

/**
 * Handles a request to begin a silence. `state` must hold the open problems in their current
 * form, as `withPresent` returns it.
 */
export function beginSilence(state: ProblemState, request: SilenceRequest, nowUnixMs: number): Silencing {
  const subject = resolveSubject(request, state, nowUnixMs);
  if ('refused' in subject) return subject;
  const by = plain(request.by ?? '') || 'an operator';
  const reason = plain(request.reason ?? '');
  const draft = { ...subject, kind: request.kind, by, reason, createdAtUnixMs: nowUnixMs };
  const existing = listUnexpiredSilences(state, nowUnixMs);
  const id = chooseId(request, draft, existing);
  const countedOthers = existing.filter((other) => LIMITED_KINDS.includes(other.kind) && other.id !== id);
  if (LIMITED_KINDS.includes(request.kind) && countedOthers.length >= SILENCES_MAX)
    return refuseAsConflict(`there are ${SILENCES_MAX} silences already: end one of them first`);
  // A repeated request keeps the creation time of the first request, so that an acknowledgement is announced only once.
  const repeated = existing.find((other) => other.id === id && hasSameAuthorAndReason(draft, other));
  const silence = { id, ...draft, createdAtUnixMs: repeated?.createdAtUnixMs ?? nowUnixMs };
  const edits = [putSilence(silence)];
  return { edits, result: describeResult(silence, readPeriod(silence), edited(state, edits), nowUnixMs) };
}

const hasSameAuthorAndReason = (draft: Draft, other: StoredSilence): boolean =>
  other.by === draft.by && other.reason === draft.reason;

/**
 * Chooses the id of a new silence, which replaces any stored silence with that id. A silence with a fixed end shares
 * its id only with an identical request, so that it never shortens another silence, and each author can end their own.
 */
function chooseId(request: SilenceRequest, draft: Draft, existing: readonly StoredSilence[]): string {
  const { kind, key, hosts, by, reason } = draft;
  if (request.kind === 'acknowledged') return computeId(kind, key);
  const alike = existing.filter((other) => haveSameSubject(draft, other));
  if (request.kind === 'maintenance') {
    // An identical maintenance is looked up by its content, because one schedule can be written in several ways.
    const repeated = alike.find((other) => hasSameAuthorAndReason(draft, other) && hasSameTimes(request, other));
    return repeated?.id ?? computeId(kind, key, request.fromUnixMs, request.schedule, request.forMs, by, reason);
  }
  const subject = hosts === undefined ? [key, draft.symptom?.id] : [hosts];
  if (request.forMs !== undefined) return computeId(kind, ...subject, request.forMs, by, reason);
  return alike.find(({ untilUnixMs }) => untilUnixMs === undefined)?.id ?? computeId(kind, ...subject);
}

function hasSameTimes({ forMs, fromUnixMs, schedule }: RequestOfKind<'maintenance'>, other: StoredSilence): boolean {
  const period = readPeriod(other);
  if (period.untilUnixMs - period.fromUnixMs !== forMs) return false;
  if (schedule === undefined && other.schedule === undefined) return fromUnixMs === period.fromUnixMs;
  return normalizeSchedule(schedule) === normalizeSchedule(other.schedule);
}

const normalizeSchedule = (schedule: Schedule | undefined): string =>
  [schedule?.days?.toSorted(), schedule?.time.padStart(5, '0'), schedule?.timeZone.toLowerCase()].join();

/**
 * Handles a request to end a silence. A maintenance that is under way is not removed, but gets the current time as its
 * end. Its grace period then still applies, so that services which are just recovering cause no message.
 */
export function endSilence(state: ProblemState, id: string, nowUnixMs: number): Silencing {
  const silence = listUnexpiredSilences(state, nowUnixMs).find((candidate) => candidate.id === id);
  if (silence === undefined) return refuseAsConflict(`no silence has the id '${plain(id)}': it may have ended already`);
  const { schedule: _schedule, window, ...otherFields } = silence;
  const isUnderWay = window !== undefined && window.fromUnixMs <= nowUnixMs;
  const edit = isUnderWay
    ? putSilence({ ...otherFields, window: { ...window, untilUnixMs: nowUnixMs }, untilUnixMs: nowUnixMs })
    : removeSilence(silence);
  const emptyPeriod = { fromUnixMs: nowUnixMs, untilUnixMs: nowUnixMs };
  return { edits: [edit], result: describeResult(silence, emptyPeriod, state, nowUnixMs) };
}

/**
 * Builds the answer to a request for a silence. `period` is the time that the silence covers
 * once the request is applied.
 */
function describeResult(silence: StoredSilence, period: Window, state: ProblemState, nowUnixMs: number): SilenceResult {
  const isCovered = (problem: Problem): boolean =>
    findAcknowledgement(problem, state) === silence ||
    listApplyingSilences(problem, state, nowUnixMs).includes(silence);
  const problems = state.open.filter((problem) => problem.closedAtUnixMs === undefined && isCovered(problem));
  const others = listUnexpiredSilences(state, nowUnixMs).filter(
    (other) => other !== silence && LIMITED_KINDS.includes(other.kind) && haveSameSubject(silence, other),
  );
  const { overlapping, untilUnixMs } = findOverlap(period, others);
  return {
    silence: prepareForDisplay(silence),
    keys: problems.map(({ key }) => key),
    notifiedReceivers: listNotifiedReceivers(state, problems),
    ...(overlapping.length > 0 && { overlapping: overlapping.map(prepareForDisplay) }),
    ...(overlapping.length > 0 && untilUnixMs < Infinity && { coveredUntilUnixMs: untilUnixMs }),
  };
}

/** Lists the names of the receivers that have got, or may have got, a message about any of the given problems. */
export function listNotifiedReceivers({ told }: ProblemState, problems: readonly Problem[]): string[] {
  const entries = told.filter((entry) => problems.some((problem) => isSameProblem(entry, problem)));
  return [...new Set(entries.map(readReceiverName))].sort();
}
