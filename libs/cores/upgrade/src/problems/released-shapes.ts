/**
 * The problem state as releases up to 2.0 store and replicate it. Their list `mutes` also holds the silences and the
 * history, under the keys `silence/ID` and `history/N`. They replicate an entry of any other form, and ignore it.
 */
import type { Mute, Severity } from '@muster/contracts';
import type {
  Erasure,
  Extent,
  HistoryPage,
  NotificationLogEntry,
  ProblemEdit,
  ProblemState,
  StoredSilence,
} from '@muster/problems';

/** From this state version on, the problem state is written as the rules hold it. */
export const OWN_LISTS_FROM = 7;

export const SILENCE_PREFIX = 'silence/';
export const HISTORY_PREFIX = 'history/';
export const ERASURE_PREFIX = 'erasure/';

export interface ReleasedLogEntry extends Omit<NotificationLogEntry, 'extent'> {
  /** Releases up to 1.2 list no symptoms. `adoptedSeverity` is what a later release found on taking such an entry over. */
  readonly extent?: Omit<Extent, 'faults' | 'symptoms'> &
    Partial<Pick<Extent, 'faults' | 'symptoms'>> & { readonly adoptedSeverity?: Severity };
}

export interface ReleasedSilence extends Omit<StoredSilence, 'baseline'> {
  readonly baseline?: ReleasedLogEntry;
  /** If this is set, `symptom.id` holds the id that depends on the line of the error. */
  readonly stableSymptomId?: string;
}

export type ReleasedMute =
  | Mute
  | { readonly key: string; readonly silence: ReleasedSilence }
  | (HistoryPage & { readonly key: string })
  | { readonly key: string; readonly erasure: Erasure };

export interface ReleasedProblemState extends Pick<ProblemState, 'open' | 'closed'> {
  readonly mutes: readonly ReleasedMute[];
  readonly told: readonly ReleasedLogEntry[];
}

/** A problem state in the shape of any release. */
export type StoredProblemState = ProblemState | ReleasedProblemState;

/** An edit in the shape of any release. */
export type StoredProblemEdit =
  | ProblemEdit
  | { readonly kind: 'mute'; readonly mute: ReleasedMute }
  | { readonly kind: 'told' | 'settled'; readonly told: ReleasedLogEntry };
