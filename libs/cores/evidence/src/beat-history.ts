/**
 * Which of the last heartbeats of a node were received, as one bit each, the newest lowest. Their sequence numbers tell
 * exactly which ones were lost, on whatever way and however late the others came.
 *
 * One long outage is one fault, repeated outages are another: such a node is unsteady. After an outage, a suspect is on
 * probation, and must deliver a number of heartbeats without a gap.
 */
import {
  OUTAGE_LOSSES_MAX,
  PROBATION_LEAST,
  PROBATION_MOST,
  PROBATION_PER_LOSS,
  RECENT_BEATS,
  STEADY_BEATS,
  UNSTEADY_LOSSES,
} from './policy.js';

export const ALL_RECEIVED = -1;
const RECENT = (1 << RECENT_BEATS) - 1;
const STEADY = (1 << STEADY_BEATS) - 1;
const BITS = 32;

/** The last `count` heartbeats, when only their number is known. */
export function receivedTogether(count: number): number {
  return count >= BITS ? ALL_RECEIVED : (1 << count) - 1;
}

/** Shifts in `sent` newer heartbeats. `together` has a bit for each one received, the newest lowest. */
export function withNewer(received: number, sent: number, together: number): number {
  return (sent < BITS ? received << sent : 0) | together;
}

/** Records a late heartbeat that `overtakenBy` newer ones have overtaken. */
export function withOlder(received: number, overtakenBy: number): number {
  return overtakenBy < BITS ? received | (1 << overtakenBy) : received;
}

/** Lost heartbeats among the recent ones; of each outage, at most `OUTAGE_LOSSES_MAX` count. */
export function countMissing(received: number): number {
  // Mostly nothing is missing.
  if ((received & RECENT) === RECENT) return 0;
  let [missing, counted, inRow] = [0, 0, 0];
  for (let bit = 0; bit < BITS && counted < RECENT_BEATS; bit++) {
    const isMissing = ((received >>> bit) & 1) === 0;
    inRow = isMissing ? inRow + 1 : 0;
    if (inRow > OUTAGE_LOSSES_MAX) continue;
    counted += 1;
    if (isMissing) missing += 1;
  }
  return missing;
}

/** Outages among the recent heartbeats, of one or more in a row. Count. */
export function countOutages(received: number): number {
  const missing = ~received & RECENT;
  let count = 0;
  for (let starts = missing & ~(missing << 1); starts !== 0; starts &= starts - 1) count += 1;
  return count;
}

export function isUnsteadyNow(received: number, wasUnsteady: boolean): boolean {
  return wasUnsteady ? (received & STEADY) !== STEADY : countMissing(received) >= UNSTEADY_LOSSES;
}

/** How many of `sent` heartbeats were lost, when `together` says which were received. Count. */
export function countLost(sent: number, together: number): number {
  let receivedCount = 0;
  for (let bits = sent < BITS ? together & ((1 << sent) - 1) : together; bits !== 0; bits &= bits - 1)
    receivedCount += 1;
  return Math.max(0, sent - receivedCount);
}

/** Heartbeats without a gap that a suspect must deliver after it lost `lost` in a row. Count. */
export function probationAfter(lost: number, intervalMs: number): number {
  if (lost === 0) return 0;
  const least = between(PROBATION_LEAST.beats, Math.ceil(PROBATION_LEAST.ms / intervalMs));
  const most = between(PROBATION_MOST.beats, Math.ceil(PROBATION_MOST.ms / intervalMs));
  return between([least, most], Math.ceil(PROBATION_PER_LOSS * lost));
}

/** Heartbeats without a gap up to now, as far as is remembered. Count. */
export function streakOf(received: number): number {
  return received === ALL_RECEIVED ? BITS : BITS - 1 - Math.clz32(~received & (received + 1));
}

function between([least, most]: readonly [number, number], count: number): number {
  return Math.min(most, Math.max(least, count));
}
