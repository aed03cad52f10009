/**
 * The problem state, a part of the agreed state: problems, silences, and the log of notifications sent.
 * A new leader continues from it, so it neither repeats nor forgets a message. Edits are deterministic.
 */
import type { Mute, PastProblem, Problem, Severity, Silence } from '@muster/contracts';
import type { TrackedProblem } from './conditions.js';
import { idsOfSymptom } from './symptom-ids.js';
import type { SentVerdict } from './verdict.js';

/** The last notification that one receiver got about one problem. */
export interface NotificationLogEntry {
  /** Its forms are explained in `log-name.ts`. */
  readonly receiver: string;
  readonly key: string;
  readonly openedAtUnixMs: number;
  /** The severity that was last sent. Releases up to 1.3 keep the highest. */
  readonly severity: Severity;
  /** The members still ran, so a later crash needs a notification. Older releases neither write nor read it. */
  readonly wasAlive?: true;
  /** The largest extent that was sent lately. Older releases neither write nor read it. */
  readonly extent?: Extent;
  readonly verdict?: SentVerdict;
  /** The services and groups for which the receiver was chosen, by key. Only where there are named receivers. */
  readonly subjects?: readonly string[];
  /** The time of the acknowledgement that was sent. Releases up to 1.2 neither write nor read it. */
  readonly acknowledgedAtUnixMs?: number;
  readonly atUnixMs: number;
}

export interface Extent extends Pick<Problem, 'memberCount'> {
  readonly downCount: number;
  readonly failedShare: number;
  readonly hasCause: boolean;
  /** The faults that were named. Releases up to 1.1 neither write nor read it. */
  readonly faults?: readonly string[];
  /** The ids of the symptoms that were listed. Releases up to 1.2 neither write nor read it. */
  readonly symptoms?: readonly string[];
  /** Where such a release has sent the notification: the severity that this one has found, and not sent again. */
  readonly adoptedSeverity?: Severity;
  /** By key. `none`: it would have had no problem of its own. */
  readonly affected: Readonly<Record<string, Severity | 'none'>>;
}

/** It holds all ids of a full list of symptoms. Beyond it, the oldest are forgotten. */
const SYMPTOMS_KEPT_MAX = 250;

/** Adds the cause, the fault and the symptoms that the problem names. */
export function withNamed<T extends Partial<Extent>>(
  extent: T,
  { cause, fault, symptoms = [] }: Problem,
): T & Pick<Extent, 'hasCause'> {
  return {
    ...extent,
    hasCause: extent.hasCause === true || cause?.kind !== 'unknown',
    faults: [...new Set([...(extent.faults ?? []), ...(fault ? [fault] : [])])],
    symptoms: [...new Set([...(extent.symptoms ?? []), ...symptoms.flatMap(idsOfSymptom)])].slice(-SYMPTOMS_KEPT_MAX),
  };
}

export interface StoredSilence extends Silence {
  /** Its problem when it began, as if that had been sent to a receiver without a name. */
  readonly baseline?: NotificationLogEntry;
  /** The id of its symptom that names no line. Release 1.3 neither writes nor reads it: see `symptom-ids.ts`. */
  readonly stableSymptomId?: string;
  /** Of a recurring warning: the longest that it has lasted when it was sent. */
  readonly lastedMs?: number;
  /** Of a pattern: the hosts that had a problem when it began. */
  readonly hostCount?: number;
}

export interface HistoryPage {
  readonly key: string;
  readonly page: number;
  readonly past: readonly PastProblem[];
}

/** Releases up to 1.2 store all three forms, and act only on the first: see `stored-silences.ts`. */
export type MuteEntry = Mute | { readonly key: string; readonly silence: StoredSilence } | HistoryPage;

export interface ProblemState {
  /** Each in its worst form. One with `closedAtUnixMs` is over or merged, and reopens silently if its cause returns soon. */
  readonly open: readonly TrackedProblem[];
  /** Newest first. */
  readonly closed: readonly TrackedProblem[];
  readonly mutes: readonly MuteEntry[];
  /** The notification log. Snapshots and entries of the Raft log store it under this key. */
  readonly told: readonly NotificationLogEntry[];
}

export type ProblemEdit =
  /** `isOnlyTracking`: only the problem's conditions have changed, so a recording lists no verdict for it. */
  | { readonly kind: 'put'; readonly problem: TrackedProblem; readonly isOnlyTracking?: true }
  | { readonly kind: 'close'; readonly problem: TrackedProblem }
  | { readonly kind: 'mute'; readonly mute: MuteEntry }
  | { readonly kind: 'unmute'; readonly key: string }
  | { readonly kind: 'told'; readonly told: NotificationLogEntry }
  /** Removes an entry: the receiver got the closing, or is no longer configured. */
  | { readonly kind: 'settled'; readonly told: NotificationLogEntry };

export const EMPTY_PROBLEM_STATE: ProblemState = { open: [], closed: [], mutes: [], told: [] };
export const OPEN_MAX = 200;
export const MUTES_MAX = 200;
/** Closed problems that are kept. Those whose closing is not yet delivered are kept beyond this limit. */
export const CLOSED_MAX = 50;

type Opening = Pick<Problem, 'key' | 'openedAtUnixMs'>;
export const isSame = (a: Opening, b: Opening): boolean => a.key === b.key && a.openedAtUnixMs === b.openedAtUnixMs;

export const plainMutes = ({ mutes }: Pick<ProblemState, 'mutes'>): Mute[] =>
  mutes.filter((entry) => 'untilUnixMs' in entry);

export const muteOf = ({ mutes }: Pick<ProblemState, 'mutes'>, key: string, nowUnixMs: number): Mute | undefined =>
  mutes.find((mute): mute is Mute => mute.key === key && 'untilUnixMs' in mute && mute.untilUnixMs > nowUnixMs);

export function edited(before: ProblemState, edits: readonly ProblemEdit[]): ProblemState {
  const state = edits.reduce(withEdit, before);
  const isKept = (problem: Problem, at: number): boolean =>
    at < CLOSED_MAX || state.told.some((entry) => isSame(entry, problem));
  return { ...state, closed: state.closed.filter(isKept) };
}

function withEdit(state: ProblemState, edit: ProblemEdit): ProblemState {
  const without = <T extends { readonly key: string }>(list: readonly T[], key: string): T[] =>
    list.filter((one) => one.key !== key);
  const withoutEntry = (entry: NotificationLogEntry): NotificationLogEntry[] =>
    state.told.filter((one) => one.receiver !== entry.receiver || !isSame(one, entry));
  switch (edit.kind) {
    case 'put':
      return { ...state, open: [...without(state.open, edit.problem.key), edit.problem] };
    case 'close':
      return {
        ...state,
        open: without(state.open, edit.problem.key),
        closed: [edit.problem, ...state.closed.filter((one) => !isSame(one, edit.problem))],
      };
    case 'mute':
      return { ...state, mutes: [...without(state.mutes, edit.mute.key), edit.mute] };
    case 'unmute':
      return { ...state, mutes: without(state.mutes, edit.key) };
    case 'told':
      return { ...state, told: [...withoutEntry(edit.told), edit.told] };
    case 'settled':
      return { ...state, told: withoutEntry(edit.told) };
  }
}
