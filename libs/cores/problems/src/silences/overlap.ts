/**
 * Finds the time that several silences of one subject cover together. Such silences are stored separately, so that a
 * new silence never shortens an existing silence.
 */
import type { Silence } from '@muster/contracts';
import type { StoredSilence } from '../state/problem-state.js';
import { isSameSymptom } from '../state/symptom-ids.js';
import { shareKey } from './other-names.js';
import type { Window } from './schedule.js';

export interface Overlap {
  readonly overlapping: readonly StoredSilence[];
  /** The time until which the silences together cover the subject. It is `Infinity` if any of them has no fixed end. */
  readonly untilUnixMs: number;
}

/** True if both silences are of the same kind, and are about the same key, symptom or pattern of hosts. */
export function haveSameSubject(silence: Omit<StoredSilence, 'id'>, other: StoredSilence): boolean {
  if (silence.kind !== other.kind) return false;
  if (silence.hosts !== undefined) return silence.hosts === other.hosts;
  const symptom = silence.symptom;
  return shareKey(silence, other) && (symptom === undefined || isSameSymptom(symptom, other.symptom));
}

/** Returns the period that a silence covers. For a repeated maintenance, that is its current or next period. */
export const readPeriod = ({ window, untilUnixMs = Infinity }: Silence): Window =>
  window ?? { fromUnixMs: 0, untilUnixMs };

/**
 * Finds the silences that overlap the given period or continue it without a gap, and the time at which this cover ends.
 */
export function findOverlap(period: Window, silences: readonly StoredSilence[]): Overlap {
  const overlapping: StoredSilence[] = [];
  let { untilUnixMs } = period;
  for (const silence of silences.toSorted((a, b) => readPeriod(a).fromUnixMs - readPeriod(b).fromUnixMs)) {
    const candidate = readPeriod(silence);
    const beginsAfterGap = candidate.fromUnixMs > untilUnixMs;
    const endsBeforePeriod = candidate.untilUnixMs <= period.fromUnixMs;
    if (beginsAfterGap || endsBeforePeriod) continue;
    overlapping.push(silence);
    untilUnixMs = Math.max(untilUnixMs, candidate.untilUnixMs);
  }
  return { overlapping, untilUnixMs };
}
