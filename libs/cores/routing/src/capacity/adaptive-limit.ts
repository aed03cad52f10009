/**
 * How many requests of one route may await their answer. There is no limit until overload does harm, in one of two ways:
 *
 * - The route is saturated, and its backlog is larger than any burst. It gets a `MeasuredLimit`.
 * - Its times have grown until all callers give up. The members then work for callers who have left, so the route gets
 *   a `Drain` first.
 */
import { Drain } from './drain.js';
import { MeasuredLimit } from './measured-limit.js';
import { RecentTimes } from './recent-times.js';
import { isBarren, type Round, Rounds } from './rounds.js';
import { Saturation } from './saturation.js';

/** Shorter answers do no harm, however many requests are open. Milliseconds. */
const HARMFUL_MS = 1000;
/** The first limit, as a share of the open requests. It is a trial, so it is mild. */
const FIRST_SHARE = 0.7;
/** Fewer callers give up together by chance. */
const LOST_MIN = 10;

export class AdaptiveLimit {
  private open = 0;
  private control: Drain | MeasuredLimit | null = null;
  private latest: Round | null = null;
  /** The rates of the last two rounds that had answers. The very last one may have ended in losses. */
  private rates: readonly [number, number] = [0, 0];
  private readonly times = new RecentTimes();
  private readonly saturation = new Saturation();
  private rounds: Rounds;

  constructor(nowMs: number) {
    this.rounds = new Rounds(nowMs);
  }

  /** Requests await their answer, and in the latest round hardly any got one. */
  get isStalled(): boolean {
    return this.open > 0 && this.latest !== null && isBarren(this.latest);
  }

  /** `isCrowded`: the service holds more requests than a burst explains. */
  admits(isCrowded: boolean, nowMs: number): boolean {
    const round = this.rounds.close(this.open, this.control instanceof MeasuredLimit, nowMs);
    if (round !== null) this.note(round, isCrowded);
    this.rounds.asked();
    return this.control === null || this.control.admits(this.open, nowMs);
  }

  started(): void {
    this.open += 1;
  }

  answered(tookMs: number, nowMs: number): void {
    this.open -= 1;
    this.times.note(tookMs, nowMs);
    this.rounds.answered(tookMs);
    if (this.control instanceof Drain && this.control.endsWith(tookMs, nowMs)) {
      const { rate, patienceMs } = this.control;
      this.control = new MeasuredLimit({ limit: (rate * patienceMs) / 2, targetMs: patienceMs / 2, rate: 0 });
      this.rounds = new Rounds(nowMs);
    }
  }

  /** The caller gave up, or the request timed out. */
  lost(tookMs: number): void {
    this.open -= 1;
    this.rounds.lost(tookMs);
  }

  /** The request failed in a way that says nothing about load, such as a refused connection. */
  failed(): void {
    this.open -= 1;
  }

  private note(round: Round, isCrowded: boolean): void {
    this.latest = round;
    if (this.control instanceof Drain) return;
    if (round.answered > 0) this.rates = [this.rates[1], round.rate];
    const calm = this.saturation.note(round);
    if (round.lost >= LOST_MIN && isBarren(round) && this.times.haveRisenTo(round.lostAfterMs)) {
      this.control = new Drain(Math.max(...this.rates), round.lostAfterMs, round.endMs);
    } else if (this.control !== null) {
      if (!this.control.adjust(round)) this.control = null;
    } else if (calm !== null && isCrowded && round.meanMs >= HARMFUL_MS) {
      const targetMs = Math.min(2 * calm.meanMs, HARMFUL_MS);
      this.control = new MeasuredLimit({ limit: FIRST_SHARE * round.open, targetMs, rate: round.rate });
    }
  }
}
