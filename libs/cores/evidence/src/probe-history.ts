/**
 * What the last probes of one node found, whoever sent them and whatever its heartbeats did meanwhile. It shows whether
 * the path to the node is so lossy that one answer, or one heartbeat, is no recovery. A single outage is silence, and has
 * its own limits.
 */
import {
  ANSWERED_SHARE_MIN,
  PROBES_FRESH_MS,
  PROBES_KEPT,
  PROBES_NEEDED,
  RECOVERY_ANSWERS,
  RECOVERY_MS,
} from './policy.js';

export interface ProbeHistory {
  /** One bit per probe, the newest lowest: set if it was answered. */
  readonly answered: number;
  /** Set if the probe was the first after a heartbeat, so that a new silence was probed. */
  readonly newSilence: number;
  readonly count: number;
  readonly atMs: number;
}

export interface ProbeOutcome {
  readonly isAnswered: boolean;
  /** The first probe since a heartbeat ended the last investigation. */
  readonly isNewSilence: boolean;
}

export const NO_PROBES: ProbeHistory = { answered: 0, newSilence: 0, count: 0, atMs: -Infinity };

const ALL = (1 << PROBES_KEPT) - 1;
const RECOVERY = (1 << RECOVERY_ANSWERS) - 1;

export function withProbe(history: ProbeHistory, outcome: ProbeOutcome, nowMs: number): ProbeHistory {
  const { answered, newSilence, count } = nowMs - history.atMs <= PROBES_FRESH_MS ? history : NO_PROBES;
  return {
    answered: ((answered << 1) | Number(outcome.isAnswered)) & ALL,
    newSilence: ((newSilence << 1) | Number(outcome.isNewSilence)) & ALL,
    count: Math.min(PROBES_KEPT, count + 1),
    atMs: nowMs,
  };
}

export function areMostlyUnanswered({ answered, count, atMs }: ProbeHistory, nowMs: number): boolean {
  return count >= PROBES_NEEDED && nowMs - atMs <= PROBES_FRESH_MS && bitsOf(answered) < ANSWERED_SHARE_MIN * count;
}

/** Whether at most one of the kept probes was answered, and they span more than one period of silence. */
export function areAllUnanswered({ answered, newSilence, count }: ProbeHistory): boolean {
  return count === PROBES_KEPT && bitsOf(answered) <= 1 && (newSilence & (ALL >> 1)) !== 0;
}

/** Some were not answered, and since then there were too few answers in a row, or over too short a time. */
export function isRecoveryUnproven(
  { answered, count, atMs }: ProbeHistory,
  answeringMs: number,
  nowMs: number,
): boolean {
  if (nowMs - atMs > PROBES_FRESH_MS || bitsOf(answered) === count) return false;
  return (answered & RECOVERY) !== RECOVERY || answeringMs < RECOVERY_MS;
}

/** For people: `2 of 12`. */
export function answeredOf({ answered }: ProbeHistory): number {
  return bitsOf(answered);
}

function bitsOf(bits: number): number {
  let count = 0;
  for (let left = bits; left !== 0; left &= left - 1) count += 1;
  return count;
}
