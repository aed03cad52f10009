/** Writes the problem state as release 2.0 reads it, for as long as a coordinator of that release may be in the group. */
import type { Erasure, HistoryPage, ProblemEdit, ProblemState, StoredSilence } from '@muster/problems';
import {
  ERASURE_PREFIX,
  HISTORY_PREFIX,
  type ReleasedMute,
  type ReleasedProblemState,
  SILENCE_PREFIX,
  type StoredProblemEdit,
} from './released-shapes.js';

export const toReleasedState = (state: ProblemState): ReleasedProblemState => ({
  open: state.open,
  closed: state.closed,
  mutes: [
    ...state.mutes,
    ...state.silences.map(wrapSilence),
    ...state.history.map(wrapPage),
    ...state.erasures.map(wrapErasure),
  ],
  told: state.told,
});

export function toReleasedEdit(edit: ProblemEdit): StoredProblemEdit {
  if (edit.kind === 'silence') return { kind: 'mute', mute: wrapSilence(edit.silence) };
  if (edit.kind === 'history') return { kind: 'mute', mute: wrapPage(edit.page) };
  if (edit.kind === 'erasure') return { kind: 'mute', mute: wrapErasure(edit.erasure) };
  if (edit.kind === 'unsilence') return { kind: 'unmute', key: SILENCE_PREFIX + edit.id };
  if (edit.kind === 'drop-history') return { kind: 'unmute', key: `${HISTORY_PREFIX}${edit.page}` };
  if (edit.kind === 'drop-erasure') return { kind: 'unmute', key: ERASURE_PREFIX + (edit.key ?? '') };
  return edit;
}

function wrapSilence(silence: StoredSilence): ReleasedMute {
  const key = SILENCE_PREFIX + silence.id;
  if (silence.symptom?.legacyId === undefined) return { key, silence };
  const { legacyId, ...symptom } = silence.symptom;
  return { key, silence: { ...silence, symptom: { ...symptom, id: legacyId }, stableSymptomId: symptom.id } };
}

const wrapPage = (page: HistoryPage): ReleasedMute => ({ key: `${HISTORY_PREFIX}${page.page}`, ...page });

const wrapErasure = (erasure: Erasure): ReleasedMute => ({ key: ERASURE_PREFIX + (erasure.key ?? ''), erasure });
