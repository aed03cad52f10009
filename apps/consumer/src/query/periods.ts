/** Divides the period of a count into equal parts, for a histogram. Pure. */
import type { LogFilter, Parsed } from './filters.js';

export const STEPS_MAX = 60;

export interface Period {
  readonly from: Date;
  readonly to: Date;
}

/** The parts follow each other without a gap, so that each record is in exactly one. */
export function parsePeriods(steps: unknown, { from, to }: LogFilter): Parsed<Period[]> {
  const length = typeof steps === 'string' && /^\d+$/.test(steps) ? Number(steps) : 0;
  if (length < 1 || length > STEPS_MAX)
    return { kind: 'rejected', reason: `steps: is ${JSON.stringify(steps).slice(0, 80)}: must be 1 to ${STEPS_MAX}` };
  if (from === undefined || to === undefined || to.getTime() - from.getTime() < length)
    return { kind: 'rejected', reason: 'steps: needs from and to, at least a millisecond apart for each step' };
  const startOf = (step: number): Date =>
    new Date(from.getTime() + Math.round((step * (to.getTime() - from.getTime())) / length));
  return { kind: 'ok', value: Array.from({ length }, (_, step) => ({ from: startOf(step), to: startOf(step + 1) })) };
}
