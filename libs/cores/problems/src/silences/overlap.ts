/** Several silences of one subject hold side by side, so that none shortens another. This finds what they cover together. */
import type { Silence } from '@muster/contracts';
import type { StoredSilence } from '../state/problem-state.js';
import { isSameSymptom, readSymptom } from '../state/symptom-ids.js';
import { shareKey } from './other-names.js';

export interface Overlap {
  readonly overlapping: readonly StoredSilence[];
  /** It is infinite if one of them has no fixed end. */
  readonly untilUnixMs: number;
}

/** Whether both are of one kind, and about the same key, symptom or pattern of hosts. */
export function haveSameSubject(silence: Omit<StoredSilence, 'id'>, other: StoredSilence): boolean {
  if (silence.kind !== other.kind) return false;
  if (silence.hosts !== undefined) return silence.hosts === other.hosts;
  const symptom = readSymptom(silence);
  return shareKey(silence, other) && (symptom === undefined || isSameSymptom(symptom, readSymptom(other)));
}

/** For a schedule, this is its current or next period. */
export const readPeriod = ({ window, untilUnixMs = Infinity }: Silence): NonNullable<Silence['window']> =>
  window ?? { fromUnixMs: 0, untilUnixMs };

/** Finds those of `others` that overlap the period or continue it without a gap, and when the last of them ends. */
export function findOverlap(period: NonNullable<Silence['window']>, others: readonly StoredSilence[]): Overlap {
  const overlapping: StoredSilence[] = [];
  let { untilUnixMs } = period;
  for (const other of others.toSorted((a, b) => readPeriod(a).fromUnixMs - readPeriod(b).fromUnixMs)) {
    const next = readPeriod(other);
    if (next.fromUnixMs > untilUnixMs || next.untilUnixMs <= period.fromUnixMs) continue;
    overlapping.push(other);
    untilUnixMs = Math.max(untilUnixMs, next.untilUnixMs);
  }
  return { overlapping, untilUnixMs };
}
