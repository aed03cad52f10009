/**
 * This file follows a share of failures that has been above the usual for minutes. Such a rise may be too small for
 * `failed-work.ts`, or may be that of an error which is always there.
 *
 * Time is cut into periods of at least 30 s. A period is "high" if its share of failures is clearly above the usual
 * share. From the first high period on, periods are held back instead of being learned. When most of the held periods
 * are high, a rise begins. The rise ends when the failures stop, when few periods are high any more, or when the rise
 * has lasted so long that its share is accepted as usual.
 */
import { WINDOW_MS } from '../failing.js';
import { computeGrownShare } from '../learning/chance.js';
import { addFading } from '../learning/fading-sum.js';
import { type Action, type Finding, LifeCycle } from '../learning/life-cycle.js';
import { computeTallyShare, createPeriod, type Period, sumPeriods } from '../learning/plateau.js';
import {
  ACCEPTED_AFTER_MS,
  CLEAR_SHARE,
  HARM_ACCEPTED_AFTER_MS,
  MANY_FAILURES,
  ORDINARY_SHARE,
  OUTAGE_SHARE,
  PERIOD,
  RISE,
  STOPPED,
} from '../policy.js';

/** This part of a rise is saved, so that it survives a restart of the coordinator. */
export interface RiseState {
  usual: Period;
  /**
   * These are the periods since the share of failures first became high, with the oldest first. They are held back, and
   * are learned as usual only if no rise follows.
   */
  held: Period[];
  /** This is how long the current rise of failures has lasted, or 0 if there is no rise. */
  risenMs: number;
  /** This is the highest share of failures that an earlier, reported rise had. The value fades over weeks. */
  toldShare: number;
}

/** The keeper of the usual share compares periods with it, and learns those that the life cycle releases. */
export interface UsualShare {
  isHigh(period: Period): boolean;
  notePeriod(period: Period, isFirstHeld: boolean): void;
  learn(period: Period): void;
  /** Makes the share of this period the usual one at once. */
  accept(period: Period): void;
}

const computeTotalShare = (periods: readonly Period[]): number => computeTallyShare(sumPeriods(periods));

/**
 * Returns the share of failures without the burst that has the most failures. A burst is a run of periods whose share
 * is clearly above both the median and the present share.
 */
export function computeSteadyShare(periods: readonly Period[], presentShare: number): number {
  const shares = periods.map(computeTallyShare);
  const medianShare = shares.toSorted((a, b) => a - b)[Math.floor(shares.length / 2)] ?? 0;
  const burstFrom = computeGrownShare(Math.min(medianShare, Math.max(shares.at(-1) ?? 0, presentShare)));
  let worstBurst: Period[] = [];
  let burst: Period[] = [];
  for (const period of periods) {
    burst = computeTallyShare(period) >= burstFrom ? [...burst, period] : [];
    if (sumPeriods(burst).failed > sumPeriods(worstBurst).failed) worstBurst = burst;
  }
  return computeTotalShare(periods.filter((period) => !worstBurst.includes(period)));
}

export class FailureRise {
  /** This period is not complete yet. */
  current = createPeriod();
  /** The lull sums up the work since failures fell far below their share in the held periods. */
  private lull: Period | undefined;
  /**
   * This is the share of failures in the held periods when the lull began. A rise ends once far fewer requests have
   * failed than this share predicts. The share is frozen, because the quiet time itself would lower it.
   */
  private shareBeforeLull = 0;

  constructor(
    private readonly state: RiseState,
    private readonly usual: UsualShare,
  ) {}

  countHighPeriods(): number {
    return this.state.held.filter((period) => this.usual.isHigh(period)).length;
  }

  /** Returns true if a rise has just been accepted as the new usual share. */
  advance(step: Period): boolean {
    const { state } = this;
    addFading(this.current, step);
    if (state.held.length > 0 && this.followLull(step)) this.endTrouble();
    const period = this.current;
    if (period.count < PERIOD.count || period.ms < PERIOD.ms) return false;

    this.usual.notePeriod(period, state.held.length === 0);
    if (state.held.length === 0) this.lull = undefined;
    state.held.push(period);
    this.current = createPeriod();
    if (state.risenMs > 0) return this.followRise(period.ms) === 'accept';
    this.releaseHeldPeriods();
    if (this.countHighPeriods() >= RISE.from) state.risenMs = sumPeriods(state.held).ms;
    return false;
  }

  /** Before a rise, each period has a life cycle of its own, and the oldest leaves first. */
  private releaseHeldPeriods(): void {
    const { held } = this.state;
    for (let oldest = held[0]; oldest !== undefined; oldest = held[0]) {
      const action = new LifeCycle('held').advance(this.judgeOldest(oldest), oldest.ms);
      if (action === 'hold') return;
      held.shift();
      if (action === 'learn') this.usual.learn(oldest);
    }
  }

  private judgeOldest(oldest: Period): Finding {
    if (!this.usual.isHigh(oldest)) return 'usual';
    if (this.state.held.length <= RISE.of) return 'doubtful';
    // An outage that was too short to become a rise is trouble all the same, which the figures of seconds have shown.
    return computeTallyShare(oldest) >= MANY_FAILURES.from.share ? 'explained' : 'usual';
  }

  /** Extends the rise by one period, and ends the rise if it has faded or is accepted. */
  private followRise(periodMs: number): Action {
    const { state } = this;
    const cycle = new LifeCycle('open', state.risenMs);
    state.held = state.held.slice(-RISE.of);
    state.risenMs += periodMs;
    const finding = this.countHighPeriods() < RISE.until ? 'usual' : 'trouble';
    const action = cycle.advance(finding, periodMs, this.acceptedAfterMs);
    if (action === 'accept') {
      // The held periods are weighted as if their share had lasted for the whole rise.
      const { count, failed, ms } = sumPeriods(state.held);
      const scale = state.risenMs / ms;
      this.usual.accept({ count: scale * count, failed: scale * failed, ms: state.risenMs });
    }
    if (action !== 'hold') this.endRise();
    return action;
  }

  private get acceptedAfterMs(): number {
    const { held, usual } = this.state;
    if (held.some((period) => computeTallyShare(period) >= OUTAGE_SHARE)) return Infinity;
    const harmsUsers = computeTotalShare(held) >= ORDINARY_SHARE && usual.count > 0;
    return harmsUsers ? HARM_ACCEPTED_AFTER_MS : ACCEPTED_AFTER_MS;
  }

  /**
   * Returns true once so many expected failures have not happened that the failures must have stopped. This is checked
   * at every step, because waiting for whole periods would end a large rise too late.
   */
  private followLull(step: Period): boolean {
    if (this.lull === undefined) this.shareBeforeLull = computeTotalShare(this.state.held);
    const lull = sumPeriods([this.lull ?? createPeriod(), step]);
    const missingFailures = CLEAR_SHARE * this.shareBeforeLull * lull.count - lull.failed;
    this.lull = missingFailures > 0 ? lull : undefined;
    return missingFailures >= STOPPED.missing && lull.ms >= WINDOW_MS;
  }

  /**
   * Ends the rise after the failures have stopped. If there was a short outage instead of a rise, its periods are
   * discarded, so that the outage is not counted as a part of a later rise.
   */
  private endTrouble(): void {
    const { risenMs, held } = this.state;
    if (risenMs > 0) this.endRise();
    else if (computeTotalShare(held) >= MANY_FAILURES.from.share) this.discardPeriods();
  }

  private endRise(): void {
    const { state } = this;
    state.toldShare = Math.max(state.toldShare, computeTotalShare(state.held));
    state.risenMs = 0;
    this.discardPeriods();
  }

  private discardPeriods(): void {
    this.state.held = [];
    this.current = createPeriod();
    this.lull = undefined;
  }
}
