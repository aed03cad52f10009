/** Notes on the timelines of open problems who has silenced or muted them, and who has ended that. */
import type { SilenceResult } from '@muster/contracts';
import { hasKey } from '@muster/explain';
import { muteOf, type ProblemEdit, type ProblemState } from '../state/problem-state.js';
import { addToTimeline } from '../state/timeline.js';
import { wordMute, wordSilence, wordSilenceEnd } from '../text/timeline.js';
import type { MuteOrder } from './mutes.js';

/** Who has given an order, and when. */
export interface Signature {
  readonly by: string;
  readonly atUnixMs: number;
}

/** `stored` must hold the problems in their stored form, because they are written back. */
function note(stored: ProblemState, keys: readonly string[], text: string, atUnixMs: number): ProblemEdit[] {
  return (
    stored.open
      .filter((problem) => problem.closedAtUnixMs === undefined && keys.some((key) => hasKey(problem, key)))
      // A repeated request is noted once.
      .filter(({ timeline }) => timeline?.findLast(({ kind }) => kind === 'operator')?.text !== text)
      .map((problem) => ({ kind: 'put', problem: addToTimeline(problem, [{ atUnixMs, kind: 'operator', text }]) }))
  );
}

export function noteSilence(
  stored: ProblemState,
  { silence, keys }: SilenceResult,
  change: 'begin' | 'end',
  { by, atUnixMs }: Signature,
): ProblemEdit[] {
  return note(stored, keys, change === 'begin' ? wordSilence(silence) : wordSilenceEnd(silence.kind, by), atUnixMs);
}

export function noteMute(
  stored: ProblemState,
  { key, forMs, reason }: MuteOrder,
  { by, atUnixMs }: Signature,
): ProblemEdit[] {
  if (forMs > 0) return note(stored, [key], wordMute(reason, forMs), atUnixMs);
  return muteOf(stored, key, atUnixMs) === undefined ? [] : note(stored, [key], wordSilenceEnd('muted', by), atUnixMs);
}
