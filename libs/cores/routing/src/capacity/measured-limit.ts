/**
 * The limit of an overloaded route, by Little's law: its rate of answers, times the time that an answer should take.
 *
 * So the limit grows while the times stay below that target. If the rate falls with the limit, the members are no longer
 * kept busy, and the target is raised. A route that is slow for another reason than load outgrows its limit that way.
 */
import type { Round } from './rounds.js';

/** Leaves a queue at the members that is long enough to keep them busy. Milliseconds. */
const TARGET_MS_MIN = 100;
const LIMIT_MIN = 4;
/** A rate below this share of the best one is no chance. */
const DIP_SHARE = 0.8;
/** After a dip, the target is this multiple of the time that the requests took. */
const TARGET_RAISE = 1.5;
/** A raised target returns by this factor in each round that meets it, because a pause also looks like a dip. */
const TARGET_DECAY = 0.95;
/** The limit is dropped after so many rounds in which it refuses nothing and the backlog does not grow. */
const QUIET_ROUNDS_MAX = 4;

export class MeasuredLimit {
  private limit: number;
  private targetMs: number;
  private readonly targetMsMin: number;
  /** Answers per millisecond. */
  private bestRate: number;
  private isFirstRound = true;
  private hasRefused = false;
  private quiet = { rounds: 0, openMax: 0 };

  constructor({ limit, targetMs, rate }: { readonly limit: number; readonly targetMs: number; readonly rate: number }) {
    this.limit = Math.max(LIMIT_MIN, limit);
    this.targetMs = this.targetMsMin = Math.max(TARGET_MS_MIN, targetMs);
    this.bestRate = rate;
  }

  admits(open: number): boolean {
    if (open < this.limit) return true;
    this.hasRefused = true;
    return false;
  }

  /** False once the limit is of no use: the overload is over, or the route hangs. */
  adjust({ rate, answered, open }: Round): boolean {
    const { limit, hasRefused, isFirstRound } = this;
    [this.hasRefused, this.isFirstRound] = [false, false];
    // The answers of the first round were asked for before the limit, and say nothing about it.
    if (isFirstRound) return true;
    if (answered === 0) return false;
    if (!hasRefused) return this.noteQuiet(open) < QUIET_ROUNDS_MAX;
    this.quiet = { rounds: 0, openMax: 0 };
    const tookMs = limit / rate;
    if (rate < DIP_SHARE * this.bestRate) {
      this.targetMs = Math.max(this.targetMs, TARGET_RAISE * tookMs);
      this.bestRate = rate;
    } else if (tookMs > DIP_SHARE * this.targetMs) {
      this.targetMs = Math.max(this.targetMsMin, TARGET_DECAY * this.targetMs);
    }
    this.bestRate = Math.max(this.bestRate, rate);
    this.limit = Math.min(2 * limit, Math.max(LIMIT_MIN, limit / 2, rate * this.targetMs));
    return true;
  }

  private noteQuiet(open: number): number {
    const { rounds, openMax } = this.quiet;
    this.quiet = open > openMax ? { rounds: 0, openMax: open } : { rounds: rounds + 1, openMax };
    return this.quiet.rounds;
  }
}
