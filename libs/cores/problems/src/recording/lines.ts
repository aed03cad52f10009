/**
 * Defines the lines of a recording, each of which is one JSON object. A recording holds the inputs of the diagnosis and
 * not its internal state, so that a later release can replay the recording with changed rules.
 */
import type { Watched } from '../input/facts.js';
import type { ProblemEdit, ProblemState } from '../state/problem-state.js';
import type { LeaderSettings } from '../step/memory-leader.js';
import type { Input, Tick } from '../step/step.js';

export const RECORDING_FORMAT = 1;

/** The first line of a recording. */
export interface Header {
  readonly kind: 'muster-recording';
  readonly format: number;
  /**
   * The key of the problem for which the recording was saved. It is empty if the recording is
   * not for a specific problem.
   */
  readonly key: string;
  /**
   * The time at which the recorded problem opened. If `key` is empty, this is the time at
   * which the recording was saved.
   */
  readonly openedAtUnixMs: number;
  readonly hasTexts: boolean;
  readonly settings: LeaderSettings;
}

/**
 * The line for one evaluation. It normally holds only what has changed since the previous evaluation. A checkpoint is a
 * line that holds all facts and the stored problem state, so that a replay can begin there.
 */
export interface TickLine extends Pick<Tick, 'kind' | 'nowMs' | 'nowUnixMs'> {
  readonly facts: Partial<Omit<Tick['facts'], 'members'>> & {
    readonly silencing?: Pick<ProblemState, 'mutes' | 'silences'>;
  };
  readonly memberCount: number;
  /** The members that have changed, each paired with its index in the full list of members. */
  readonly members: readonly (readonly [number, Watched])[];
  readonly stored?: ProblemState;
  /**
   * One line for each problem that the recording leader stored at this tick. A replay compares
   * its own results with these.
   */
  readonly verdicts: readonly string[];
}

export type Line =
  | Header
  | Exclude<Input, Tick>
  | TickLine
  /**
   * Counts the heartbeats and exit reports that were not recorded, because the recorder's limit per second was reached.
   */
  | { readonly kind: 'dropped'; readonly count: number }
  | { readonly kind: 'end' };

/**
 * Returns one line for each problem that the edits store. The lines contain only titles, which quote no errors, so they
 * stay the same when the texts are removed from a recording.
 */
export const summarizeEdits = (edits: readonly ProblemEdit[]): string[] =>
  edits.flatMap((edit) => {
    if (edit.kind !== 'put' || edit.isOnlyTracking) return [];
    const { key, severity, title, closedAtUnixMs } = edit.problem;
    return closedAtUnixMs === undefined ? `${severity} (${key}): ${title}` : `over (${key})`;
  });
