/**
 * Defines the problem state, which holds the problems, their silences and history, and the log of sent notifications,
 * and applies edits to it. Coordinators replicate this state, so that a new leader neither repeats nor forgets a message. Applying
 * an edit must therefore give the same result on every coordinator.
 */
import type { Mute, PastProblem, Problem, ProblemSymptom, Severity, Silence } from '@muster/contracts';
import type { TrackedProblem } from './conditions.js';
import { listSymptomIds } from './symptom-ids.js';
import type { SentVerdict } from './verdict.js';

/** The team that owns a service, and the namespace of Kubernetes in which the service runs. Absent: not known. */
export interface Owner {
  readonly namespace?: string;
  readonly team?: string;
}

/** The owners of a problem, under its key, and of each affected service or group, under that one's key. */
export type OwnersByKey = Readonly<Record<string, readonly Owner[]>>;

/** The last notification that one receiver got about one problem. */
export interface NotificationLogEntry {
  /**
   * The receiver's name, possibly followed by a recipient and by a mark for an unconfirmed delivery. See `log-name.ts`.
   */
  readonly receiver: string;
  readonly key: string;
  readonly openedAtUnixMs: number;
  /** The problem closes under this title, which the receiver has got. */
  readonly title?: string | undefined;
  /** The severity that was last sent. */
  readonly severity: Severity;
  /** Set if the problem's members were still running at the time of the message, so that a later crash must be sent. */
  readonly wasAlive?: true;
  /** What recent messages have said about the problem, including its largest size. Absent: not known. */
  readonly extent?: Extent;
  /** Absent: not known. `last-sent.ts` says what is assumed then. */
  readonly verdict?: SentVerdict;
  /**
   * The keys of the services and groups for which this receiver was chosen. It is set only if routing is configured.
   */
  readonly subjects?: readonly string[];
  /**
   * The owners that the receiver's alerts name. They are logged because an alert can be ended only under the labels with
   * which it fired, and its members may be forgotten by then.
   */
  readonly owners?: OwnersByKey;
  /** The time of the acknowledgement of which the receiver was told. */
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
  /** The faults that the messages have named. */
  readonly faults: readonly string[];
  /** The ids of the symptoms that the messages have listed. */
  readonly symptoms: readonly string[];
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
  readonly symptom?: ProblemSymptom;
  /** Only for a recurring warning: the longest duration among the occurrences of the warning that were sent. */
  readonly lastedMs?: number;
  /** Only for a recurring warning: when the last occurrence that was sent has ended. */
  readonly resolvedAtUnixMs?: number;
  /** Only for a recurring warning: the pairs of a series and its error that were sent. */
  readonly failureIds?: readonly string[];
  /** Only for a pattern of hosts: how many matching hosts had a problem when the silence began. */
  readonly hostCount?: number;
}

export interface HistoryPage {
  readonly page: number;
  readonly past: readonly PastProblem[];
}

/**
 * An operator has erased the texts of the problems that had closed by this time. Each coordinator keeps records of closed
 * problems on its own disk, and one that was away must still learn that they are to be erased.
 */
export interface Erasure {
  /** Null stands for all keys. */
  readonly key: string | null;
  readonly atUnixMs: number;
}

export interface ProblemState {
  /**
   * The problems that have not closed, each in its worst form so far. A problem here that has `closedAtUnixMs` is over
   * or merged into another problem, and continues without a new opening if its cause returns soon.
   */
  readonly open: readonly TrackedProblem[];
  /** The closed problems, with the most recently closed first. */
  readonly closed: readonly TrackedProblem[];
  readonly mutes: readonly Mute[];
  readonly silences: readonly StoredSilence[];
  /** A short record of each past problem, with the oldest page first. */
  readonly history: readonly HistoryPage[];
  readonly erasures: readonly Erasure[];
  /** The log of sent notifications. The field must keep the name `told`, because stored data uses that name. */
  readonly told: readonly NotificationLogEntry[];
}

export type ProblemEdit =
  /**
   * Stores an open problem. `isOnlyTracking` marks an edit that changes only conditions, which recordings do not list.
   */
  | { readonly kind: 'put'; readonly problem: TrackedProblem; readonly isOnlyTracking?: true }
  | { readonly kind: 'close'; readonly problem: TrackedProblem }
  | { readonly kind: 'mute'; readonly mute: Mute }
  | { readonly kind: 'unmute'; readonly key: string }
  | { readonly kind: 'silence'; readonly silence: StoredSilence }
  | { readonly kind: 'unsilence'; readonly id: string }
  | { readonly kind: 'history'; readonly page: HistoryPage }
  | { readonly kind: 'drop-history'; readonly page: number }
  | { readonly kind: 'erasure'; readonly erasure: Erasure }
  | { readonly kind: 'drop-erasure'; readonly key: string | null }
  | { readonly kind: 'told'; readonly told: NotificationLogEntry }
  /** Removes an entry from the notification log, for example because its receiver has got the closing. */
  | { readonly kind: 'settled'; readonly told: NotificationLogEntry };

export const EMPTY_PROBLEM_STATE: ProblemState = {
  open: [],
  closed: [],
  mutes: [],
  silences: [],
  history: [],
  erasures: [],
  told: [],
};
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
): T & Pick<Extent, 'hasCause' | 'faults' | 'symptoms'> {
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

export const putSilence = (silence: StoredSilence): ProblemEdit => ({ kind: 'silence', silence });

export const removeSilence = ({ id }: StoredSilence): ProblemEdit => ({ kind: 'unsilence', id });

/** Finds the mute of the given key, unless that mute has expired. */
export const muteOf = ({ mutes }: Pick<ProblemState, 'mutes'>, key: string, nowUnixMs: number): Mute | undefined =>
  mutes.find((mute) => mute.key === key && mute.untilUnixMs > nowUnixMs);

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
    case 'silence':
      return { ...state, silences: [...state.silences.filter(({ id }) => id !== edit.silence.id), edit.silence] };
    case 'unsilence':
      return { ...state, silences: state.silences.filter(({ id }) => id !== edit.id) };
    case 'history': {
      const others = state.history.filter(({ page }) => page !== edit.page.page);
      return { ...state, history: [...others, edit.page].sort((a, b) => a.page - b.page) };
    }
    case 'drop-history':
      return { ...state, history: state.history.filter(({ page }) => page !== edit.page) };
    case 'erasure':
      return { ...state, erasures: [...removeKey(state.erasures, edit.erasure.key), edit.erasure] };
    case 'drop-erasure':
      return { ...state, erasures: removeKey(state.erasures, edit.key) };
    case 'told':
      return { ...state, told: [...removeLogEntry(state.told, edit.told), edit.told] };
    case 'settled':
      return { ...state, told: removeLogEntry(state.told, edit.told) };
  }
}

const removeKey = <T extends { readonly key: string | null }>(items: readonly T[], key: T['key']): T[] =>
  items.filter((item) => item.key !== key);

const removeLogEntry = (log: readonly NotificationLogEntry[], removed: NotificationLogEntry): NotificationLogEntry[] =>
  log.filter((entry) => entry.receiver !== removed.receiver || !isSameProblem(entry, removed));
