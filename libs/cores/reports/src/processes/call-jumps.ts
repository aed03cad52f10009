/**
 * This file detects when one process has suddenly multiplied its calls to a database. The number of calls is sampled
 * every five seconds, and each sample is compared with the highest sample of about the last minute.
 */
import type { CallReport } from '@muster/contracts';
import { WINDOW_MS } from '../ledger/window.js';
import { JUMP, PERIOD, SURGE_TIMES, WARM_MS } from '../policy/index.js';
import { findSystemByScheme } from '../targets/systems.js';

/** A jump is a rise in the number of calls to several times the earlier number, within seconds. */
export interface Jump {
  readonly atMs: number;
  /** This is the highest number of calls in any window during the minute before the jump. */
  readonly before: number;
}

interface TargetHistory {
  /** The samples hold the number of calls per window, with the newest sample first. */
  readonly samples: readonly number[];
  readonly jump: Jump | undefined;
}

const SAMPLE_EVERY_MS = WINDOW_MS / 2;
const SAMPLES_MAX = JUMP.historyMs / SAMPLE_EVERY_MS;

/**
 * Returns the number of calls that ended in the last 10 s, or the number of slow calls if that is larger. The result
 * does not jump merely because a server stalls, since only the usual number of calls begins to wait in each 10 s.
 */
export const computeCallDemand = ({ n, slow = 0 }: CallReport): number => Math.max(n, slow);

const isFarAbove = (demand: number, earlierDemand: number): boolean =>
  demand >= SURGE_TIMES * earlierDemand + JUMP.more;

const isDatabaseUrl = (url: string): boolean => findSystemByScheme(url.slice(0, url.indexOf(':')))?.isDatabase === true;

export class CallJumps {
  private historyByUrl = new Map<string, TargetHistory>();
  private sampledAtMs = -Infinity;
  private firstAtMs: number | undefined;

  /** If `isNewLoad` is true, the process adds load that did not exist before, so even its first calls can be a jump. */
  constructor(private readonly isNewLoad: boolean) {}

  /** Returns the latest jump in the calls to that URL, for as long as the number of calls stays high. */
  findJump(url: string): Jump | undefined {
    return this.historyByUrl.get(url)?.jump;
  }

  take(calls: readonly CallReport[], nowMs: number): void {
    if (nowMs - this.sampledAtMs < SAMPLE_EVERY_MS) return;
    this.sampledAtMs = nowMs;
    this.firstAtMs ??= nowMs;
    const canJump = nowMs - this.firstAtMs >= WARM_MS || this.isNewLoad;
    const previous = this.historyByUrl;
    this.historyByUrl = new Map();
    for (const call of calls) {
      if (!isDatabaseUrl(call.to)) continue;
      this.historyByUrl.set(call.to, addSample(previous.get(call.to), computeCallDemand(call), canJump, nowMs));
    }
  }
}

function addSample(history: TargetHistory | undefined, demand: number, canJump: boolean, nowMs: number): TargetHistory {
  const { samples = [], jump: lastJump } = history ?? {};
  // The previous sample is left out of the comparison, because its window overlaps the current window.
  const before = Math.max(0, ...samples.slice(1));
  const ongoingJump = lastJump !== undefined && isFarAbove(demand, lastJump.before) ? lastJump : undefined;
  // A recent jump keeps its original time, and is not counted again. The count covers 10 s, so it keeps rising for that
  // long after a single increase in load.
  const hasRecentJump = ongoingJump !== undefined && nowMs - ongoingJump.atMs <= PERIOD.ms;
  const isNewJump = canJump && isFarAbove(demand, before) && !hasRecentJump;
  return {
    samples: [demand, ...samples].slice(0, SAMPLES_MAX),
    jump: isNewJump ? { atMs: nowMs, before } : ongoingJump,
  };
}
