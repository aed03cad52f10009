/** Turns an operator's request to begin or end a mute into edits, or refuses it. */
import type { MuteResult } from '@muster/contracts';
import { hasKey } from '@muster/explain';
import { muteOf, MUTES_MAX, plainMutes, type ProblemEdit, type ProblemState } from '../state/problem-state.js';
import { listNotifiedReceivers, type Refusal } from './requests.js';

export interface MuteOrder {
  readonly key: string;
  /** 0 ends the mute. */
  readonly forMs: number;
  readonly reason: string;
}

export type Muting = Refusal | { readonly edits: readonly ProblemEdit[]; readonly result: MuteResult };

/** A key has only one mute, because older releases read no more. So a shorter mute leaves a longer one as it is. */
export function changeMute(state: ProblemState, { key, forMs, reason }: MuteOrder, nowUnixMs: number): Muting {
  const problems = state.open.filter((problem) => problem.closedAtUnixMs === undefined && hasKey(problem, key));
  const isOpen = problems.length > 0;
  if (forMs === 0) return { edits: [{ kind: 'unmute', key }], result: { mute: null, isOpen } };
  if (plainMutes(state).filter((other) => other.key !== key).length >= MUTES_MAX)
    return { refused: 'conflict', message: `${MUTES_MAX} keys are muted already: end one of these mutes first` };
  const mute = { key, untilUnixMs: nowUnixMs + forMs, reason };
  const effect = { isOpen, notifiedReceivers: listNotifiedReceivers(state, problems) };
  const earlier = muteOf(state, key, nowUnixMs);
  if (earlier !== undefined && earlier.untilUnixMs > mute.untilUnixMs)
    return { edits: [], result: { mute: earlier, ...effect, wasMutedForLonger: true } };
  return { edits: [{ kind: 'mute', mute }], result: { mute, ...effect } };
}
