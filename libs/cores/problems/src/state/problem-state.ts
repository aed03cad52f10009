/**
 * Defines the problem state, which holds the problems, the silences and the log of sent notifications, and applies
 * edits to it. Coordinators replicate this state, so that a new leader neither repeats nor forgets a message. Applying
 * an edit must therefore give the same result on every coordinator.
 */
import type { Mute, PastProblem, Problem, Severity, Silence } from '@muster/contracts';
import type { TrackedProblem } from './conditions.js';
import { listSymptomIds } from './symptom-ids.js';
import type { SentVerdict } from './verdict.js';

/** The last notification that one receiver got about one problem. */
export interface NotificationLogEntry {
  /**
   * The receiver's name, possibly followed by a recipient and by a mark for an unconfirmed delivery. See `log-name.ts`.
   */
  readonly receiver: string;
  readonly key: string;
  readonly openedAtUnixMs: number;
  /** The problem closes under this title, which the receiver has got. Releases up to 1.5 do not store it. */
  readonly title?: string | undefined;
  /** The severity that was last sent. Releases up to 1.3 store the highest severity ever sent instead. */
  readonly severity: Severity;
  /** Set if the problem's members were still running at the time of the message, so that a later crash must be sent. */
  readonly wasAlive?: true;
  /**
   * What recent messages have said about the problem, including its largest size. Entries of
   * older releases lack this field.
   */
  readonly extent?: Extent;
  readonly verdict?: SentVerdict;
  /**
   * The keys of the services and groups for which this receiver was chosen. It is set only if routing is configured.
   */
  readonly subjects?: readonly string[];
  /** The time of the acknowledgement of which the receiver was told. Releases up to 1.2 do not know this field. */
  readonly acknowledgedAtUnixMs?: number;
  readonly atUnixMs: number;
}

/**
 * The extent is what the messages to one receiver have said about a problem's size,
 * faults, symptoms and affected services.
 */
export interface Extent extends Pick<Problem, 'memberCount'> {
  readonly downCount: number;
  readonly failedShare: number;
  readonly hasCause: boolean;
  /** The faults that the messages have named. Releases up to 1.1 do not know this field. */
  readonly faults?: readonly string[];
  /** The ids of the symptoms that the messages have listed. Releases up to 1.2 do not know this field. */
  readonly symptoms?: readonly string[];
  /**
   * Set only if release 1.2 or an earlier release sent the notification. The field holds the severity that the current
   * release found after the upgrade. That severity counts as sent, so that the upgrade causes no second message.
   */
  readonly adoptedSeverity?: Severity;
  /**
   * Maps the key of each affected service or group to its severity. The value is `none` if its trouble was too small to
   * be a problem by itself.
   */
  readonly affected: Readonly<Record<string, Severity | 'none'>>;
}

export interface StoredSilence extends Silence {
  /**
   * The problem as it was when the silence began, in the form of a log entry. Growth is measured against this entry.
   */
  readonly baseline?: NotificationLogEntry;
  /** An id of the silenced symptom that does not depend on a line number. Release 1.3 does not know this field. */
  readonly stableSymptomId?: string;
  /** Only for a recurring warning: the longest duration among the occurrences of the warning that were sent. */
  readonly lastedMs?: number;
  /** Only for a recurring warning: when the last occurrence that was sent has ended. Release 1.4 does not store it. */
  readonly resolvedAtUnixMs?: number;
  /** Only for a recurring warning: the pairs of a series and its error that were sent. Release 1.4 does not store them. */
  readonly failureIds?: readonly string[];
  /** Only for a pattern of hosts: how many matching hosts had a problem when the silence began. */
  readonly hostCount?: number;
}

export interface HistoryPage {
  readonly key: string;
  readonly page: number;
  readonly past: readonly PastProblem[];
}

/**
 * The list `mutes` holds three kinds of entries: mutes, silences, and pages of the problem history. Releases up to 1.2
 * replicate all three kinds, but act only on mutes.
 */
export type MuteEntry = Mute | { readonly key: string; readonly silence: StoredSilence } | HistoryPage;

export interface ProblemState {
  /**
   * The problems that have not closed, each in its worst form so far. A problem here that has `closedAtUnixMs` is over
   * or merged into another problem, and continues without a new opening if its cause returns soon.
   */
  readonly open: readonly TrackedProblem[];
  /** The closed problems, with the most recently closed first. */
  readonly closed: readonly TrackedProblem[];
  readonly mutes: readonly MuteEntry[];
  /** The log of sent notifications. The field must keep the name `told`, because stored data uses that name. */
  readonly told: readonly NotificationLogEntry[];
}

export type ProblemEdit =
  /**
   * Stores an open problem. `isOnlyTracking` marks an edit that changes only conditions, which recordings do not list.
   */
  | { readonly kind: 'put'; readonly problem: TrackedProblem; readonly isOnlyTracking?: true }
  | { readonly kind: 'close'; readonly problem: TrackedProblem }
  | { readonly kind: 'mute'; readonly mute: MuteEntry }
  | { readonly kind: 'unmute'; readonly key: string }
  | { readonly kind: 'told'; readonly told: NotificationLogEntry }
  /** Removes an entry from the notification log, for example because its receiver has got the closing. */
  | { readonly kind: 'settled'; readonly told: NotificationLogEntry };

export const EMPTY_PROBLEM_STATE: ProblemState = { open: [], closed: [], mutes: [], told: [] };
export const OPEN_MAX = 200;
export const MUTES_MAX = 200;
/**
 * The number of closed problems that are kept. An older problem is kept too until every receiver has got its closing.
 */
export const CLOSED_MAX = 50;
/**
 * The maximum number of symptom ids in one log entry. It suffices for all ids of a problem with
 * a full list of symptoms.
 */
const SYMPTOM_IDS_KEPT_MAX = 250;

/** Adds the problem's fault and symptom ids to an extent, and notes in the extent whether a cause has been named. */
export function addDiagnosisToExtent<T extends Partial<Extent>>(
  extent: T,
  { cause, fault, symptoms = [] }: Problem,
): T & Pick<Extent, 'hasCause'> {
  const faults = new Set([...(extent.faults ?? []), ...(fault ? [fault] : [])]);
  const symptomIds = new Set([...(extent.symptoms ?? []), ...symptoms.flatMap(listSymptomIds)]);
  return {
    ...extent,
    hasCause: extent.hasCause === true || cause?.kind !== 'unknown',
    faults: [...faults],
    symptoms: [...symptomIds].slice(-SYMPTOM_IDS_KEPT_MAX),
  };
}

type ProblemIdentity = Pick<Problem, 'key' | 'openedAtUnixMs'>;

/**
 * True if both arguments refer to the same problem. A key can have many problems in turn, so
 * opening times must match too.
 */
export const isSameProblem = (first: ProblemIdentity, second: ProblemIdentity): boolean =>
  first.key === second.key && first.openedAtUnixMs === second.openedAtUnixMs;

/** Lists the actual mutes, and leaves out the silences and history pages that are stored in the same list. */
export const plainMutes = ({ mutes }: Pick<ProblemState, 'mutes'>): Mute[] =>
  mutes.filter((entry) => 'untilUnixMs' in entry);

/** Finds the mute of the given key, unless that mute has expired. */
export const muteOf = ({ mutes }: Pick<ProblemState, 'mutes'>, key: string, nowUnixMs: number): Mute | undefined =>
  mutes.find((mute): mute is Mute => mute.key === key && 'untilUnixMs' in mute && mute.untilUnixMs > nowUnixMs);

/** Applies the edits in order, and then drops the oldest closed problems if there are too many. */
export function edited(before: ProblemState, edits: readonly ProblemEdit[]): ProblemState {
  const state = edits.reduce(applyEdit, before);
  const isInLog = (problem: Problem): boolean => state.told.some((entry) => isSameProblem(entry, problem));
  return { ...state, closed: state.closed.filter((problem, index) => index < CLOSED_MAX || isInLog(problem)) };
}

function applyEdit(state: ProblemState, edit: ProblemEdit): ProblemState {
  switch (edit.kind) {
    case 'put':
      return { ...state, open: [...removeKey(state.open, edit.problem.key), edit.problem] };
    case 'close':
      return {
        ...state,
        open: removeKey(state.open, edit.problem.key),
        closed: [edit.problem, ...state.closed.filter((problem) => !isSameProblem(problem, edit.problem))],
      };
    case 'mute':
      return { ...state, mutes: [...removeKey(state.mutes, edit.mute.key), edit.mute] };
    case 'unmute':
      return { ...state, mutes: removeKey(state.mutes, edit.key) };
    case 'told':
      return { ...state, told: [...removeLogEntry(state.told, edit.told), edit.told] };
    case 'settled':
      return { ...state, told: removeLogEntry(state.told, edit.told) };
  }
}

const removeKey = <T extends { readonly key: string }>(items: readonly T[], key: string): T[] =>
  items.filter((item) => item.key !== key);

const removeLogEntry = (log: readonly NotificationLogEntry[], removed: NotificationLogEntry): NotificationLogEntry[] =>
  log.filter((entry) => entry.receiver !== removed.receiver || !isSameProblem(entry, removed));
