/**
 * Reads and writes the silences in the problem state. Silences are stored in the list of mutes, so that older releases
 * replicate them too. Older releases otherwise ignore such an entry, because it has no `untilUnixMs`, and its key
 * matches no problem (ADR 038).
 */
import type { ProblemEdit, ProblemState, StoredSilence } from './problem-state.js';

const buildStorageKey = ({ id }: StoredSilence): string => `silence/${id}`;

export const listSilences = ({ mutes }: Pick<ProblemState, 'mutes'>): StoredSilence[] =>
  mutes.flatMap((entry) => ('silence' in entry ? entry.silence : []));

export const putSilence = (silence: StoredSilence): ProblemEdit => ({
  kind: 'mute',
  mute: { key: buildStorageKey(silence), silence },
});

export const removeSilence = (silence: StoredSilence): ProblemEdit => ({
  kind: 'unmute',
  key: buildStorageKey(silence),
});
