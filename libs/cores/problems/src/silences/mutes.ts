/** Turns an operator's request to begin or end a mute into edits of the problem state, or refuses the request. */
import type { MuteResult } from '@muster/contracts';
import { hasKey } from '@muster/explain';
import { muteOf, MUTES_MAX, type ProblemEdit, type ProblemState } from '../state/problem-state.js';
import { type Refusal, refuseAsConflict } from './refusal.js';
import { listNotifiedReceivers } from './requests.js';

export interface MuteOrder {
  readonly key: string;
  /** How long the key is to be muted. The value 0 ends an existing mute. */
  readonly forMs: number;
  readonly reason: string;
}

export type Muting = Refusal | { readonly edits: readonly ProblemEdit[]; readonly result: MuteResult };

/**
 * Begins, extends or ends the mute of a key. A key has only one mute, so a request that would shorten the existing mute
 * changes nothing.
 */
export function changeMute(state: ProblemState, { key, forMs, reason }: MuteOrder, nowUnixMs: number): Muting {
  const problems = state.open.filter((problem) => problem.closedAtUnixMs === undefined && hasKey(problem, key));
  const isOpen = problems.length > 0;
  if (forMs === 0) return { edits: [{ kind: 'unmute', key }], result: { mute: null, isOpen } };
  const otherMutes = state.mutes.filter((other) => other.key !== key);
  if (otherMutes.length >= MUTES_MAX)
    return refuseAsConflict(`${MUTES_MAX} keys are muted already: end one of these mutes first`);
  const mute = { key, untilUnixMs: nowUnixMs + forMs, reason };
  const effect = { isOpen, notifiedReceivers: listNotifiedReceivers(state, problems) };
  const existing = muteOf(state, key, nowUnixMs);
  if (existing !== undefined && existing.untilUnixMs > mute.untilUnixMs)
    return { edits: [], result: { mute: existing, ...effect, wasMutedForLonger: true } };
  return { edits: [{ kind: 'mute', mute }], result: { mute, ...effect } };
}
