/**
 * Converts the problem state of earlier releases, once, when it is loaded or arrives in the Raft log. The rules know
 * only the result. What already has today's shape passes unchanged.
 */
import {
  edited,
  EMPTY_PROBLEM_STATE,
  type NotificationLogEntry,
  type ProblemEdit,
  type ProblemState,
  rankSeverity,
  redacted,
  type StoredSilence,
  type TrackedProblem,
} from '@muster/problems';
import {
  ERASURE_PREFIX,
  HISTORY_PREFIX,
  type ReleasedLogEntry,
  type ReleasedMute,
  type ReleasedSilence,
  SILENCE_PREFIX,
  type StoredProblemEdit,
  type StoredProblemState,
} from './released-shapes.js';

/** Removes private values from a quoted text. Release 1.1.0 stored such values, and later releases carried them on. */
type Redact = (text: string) => string;

const KEEP_TEXT: Redact = (text) => text;

export function upgradeProblemState(stored: StoredProblemState, redact = KEEP_TEXT): ProblemState {
  if ('silences' in stored) return stored;
  return {
    ...upgradeMutes(stored.mutes),
    open: stored.open.map((problem) => upgradeProblem(problem, redact)),
    closed: stored.closed.map((problem) => upgradeProblem(problem, redact)),
    told: stored.told.map(upgradeLogEntry),
  };
}

/** Sorts the entries of a released list `mutes` into their own lists. */
export function upgradeMutes(entries: readonly ReleasedMute[]): Omit<ProblemState, 'open' | 'closed' | 'told'> {
  const { mutes, silences, history, erasures } = edited(EMPTY_PROBLEM_STATE, entries.map(upgradeMute));
  return { mutes, silences, history, erasures };
}

export function upgradeProblemEdit(edit: StoredProblemEdit, redact = KEEP_TEXT): ProblemEdit {
  if (edit.kind === 'mute') return upgradeMute(edit.mute);
  if (edit.kind === 'unmute') return upgradeUnmute(edit.key);
  if ('told' in edit) return { kind: edit.kind, told: upgradeLogEntry(edit.told) };
  return 'problem' in edit ? { ...edit, problem: upgradeProblem(edit.problem, redact) } : edit;
}

function upgradeMute(entry: ReleasedMute): ProblemEdit {
  if ('silence' in entry) return { kind: 'silence', silence: upgradeSilence(entry.silence) };
  if ('past' in entry) return { kind: 'history', page: { page: entry.page, past: entry.past } };
  if ('erasure' in entry) return { kind: 'erasure', erasure: entry.erasure };
  return { kind: 'mute', mute: entry };
}

function upgradeUnmute(key: string): ProblemEdit {
  const name = key.slice(key.indexOf('/') + 1);
  if (key.startsWith(SILENCE_PREFIX)) return { kind: 'unsilence', id: name };
  if (key.startsWith(HISTORY_PREFIX)) return { kind: 'drop-history', page: Number(name) };
  if (key.startsWith(ERASURE_PREFIX)) return { kind: 'drop-erasure', key: name || null };
  return { kind: 'unmute', key };
}

function upgradeSilence({ stableSymptomId, baseline, ...silence }: ReleasedSilence): StoredSilence {
  const { symptom } = silence;
  return {
    ...silence,
    ...(baseline && { baseline: upgradeLogEntry(baseline) }),
    ...(symptom && stableSymptomId && { symptom: { ...symptom, id: stableSymptomId, legacyId: symptom.id } }),
  };
}

/** Releases up to 1.3 name no culprit, and say only in words that an affected service has crashed. */
function upgradeProblem(stored: TrackedProblem, redact: Redact): TrackedProblem {
  const problem = redacted(stored, redact);
  if (problem.culprit !== undefined) return problem;
  const crashedKeys = (problem.affected ?? []).filter(({ effect }) => effect.includes('crashed')).map(({ key }) => key);
  return crashedKeys.length === 0 ? problem : { ...problem, crashedKeys };
}

/** Releases up to 1.2 judged cause and severity by other rules, so their extent is dropped: it cannot be compared. */
function upgradeLogEntry({ extent: stored, ...entry }: ReleasedLogEntry): NotificationLogEntry {
  if (stored?.symptoms === undefined) return entry;
  const { adoptedSeverity: least, faults = [], symptoms, ...extent } = stored;
  const affected = Object.entries(extent.affected).map(
    ([key, sent]) => [key, least && rankSeverity(sent) < rankSeverity(least) ? least : sent] as const,
  );
  return { ...entry, extent: { ...extent, faults, symptoms, affected: Object.fromEntries(affected) } };
}
