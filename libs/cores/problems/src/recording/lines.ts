/** The lines of a recording, each one JSON object. They hold inputs and no internal state, so later rules can replay them. */
import type { Watched } from '../input/facts.js';
import type { ProblemEdit, ProblemState } from '../state/problem-state.js';
import type { LeaderSettings } from '../step/memory-leader.js';
import type { Input, Tick } from '../step/step.js';

export const RECORDING_FORMAT = 1;

export interface Header {
  readonly kind: 'muster-recording';
  readonly format: number;
  /** The problem that it was saved for. Without one, the key is empty and the time is that of saving. */
  readonly key: string;
  readonly openedAtUnixMs: number;
  readonly hasTexts: boolean;
  readonly settings: LeaderSettings;
}

/** Holds what has changed since the tick before. A checkpoint holds everything, and `stored`. */
export interface TickLine extends Pick<Tick, 'kind' | 'nowMs' | 'nowUnixMs'> {
  readonly facts: Partial<Omit<Tick['facts'], 'members'>> & Partial<Pick<ProblemState, 'mutes'>>;
  readonly memberCount: number;
  /** Each with its index in the list. */
  readonly members: readonly (readonly [number, Watched])[];
  readonly stored?: ProblemState;
  /** What the leader made of it, for a replay to compare with. */
  readonly verdicts: readonly string[];
}

export type Line =
  | Header
  | Exclude<Input, Tick>
  | TickLine
  /** Heartbeats and exits beyond the limit of a second. */
  | { readonly kind: 'dropped'; readonly count: number }
  | { readonly kind: 'end' };

/** Titles quote no error, so these are the same in a recording without texts. */
export const verdictsOf = (edits: readonly ProblemEdit[]): string[] =>
  edits.flatMap((edit) => {
    if (edit.kind !== 'put' || edit.isOnlyTracking) return [];
    const { key, severity, title, closedAtUnixMs } = edit.problem;
    return closedAtUnixMs === undefined ? `${severity} (${key}): ${title}` : `over (${key})`;
  });
