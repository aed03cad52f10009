/**
 * Silences in the problem state. They share the list and the edits of mutes, so every release replicates them. An entry
 * has no `untilUnixMs` and a key that no problem has, so older releases neither apply, list nor expire it (ADR 038).
 */
import type { ProblemEdit, ProblemState, StoredSilence } from './problem-state.js';

const keyOf = ({ id }: StoredSilence): string => `silence/${id}`;

export const silencesIn = ({ mutes }: Pick<ProblemState, 'mutes'>): StoredSilence[] =>
  mutes.flatMap((entry) => ('silence' in entry ? entry.silence : []));

export const putSilence = (silence: StoredSilence): ProblemEdit => ({
  kind: 'mute',
  mute: { key: keyOf(silence), silence },
});

export const removeSilence = (silence: StoredSilence): ProblemEdit => ({ kind: 'unmute', key: keyOf(silence) });
