/**
 * This file learns how often requests, messages, jobs or calls usually fail, and detects when that share
 * has risen for minutes.
 *
 * Time is cut into periods of at least 30 s. A period is "high" if its share of failures is clearly above the usual
 * share. From the first high period on, periods are held back instead of being learned. When most of the held periods
 * are high, a rise begins. The rise ends when the failures stop, when few periods are high any more, or when the rise
 * has lasted so long that its share is accepted as usual.
 */
import type { Failures } from '@muster/contracts';
import { fnv1a } from '@muster/membership';
import { type Figures, sumBy, WINDOW_MS } from '../failing.js';
import { addFading, computeKeptShare } from '../learning/fading-sum.js';
import { LifeCycle } from '../learning/life-cycle.js';
import {
  ACCEPTED_AFTER_MS,
  CLEAR_SHARE,
  FAILURES_MIN,
  HALF_LIFE_MS,
  HARM_ACCEPTED_AFTER_MS,
  LAST_FAILURE_MS,
  MANY_FAILURES,
  ORDINARY_SHARE,
  OUTAGE_SHARE,
  PERIOD,
  RISE,
  SHARE_CHANGED_FROM,
  STOPPED,
} from '../policy.js';
import type { Tally } from '../version-test.js';
import { compareShares, exceedsShare, computeGrownShare } from '../learning/chance.js';
import { LeadingError } from './leading-error.js';
import { createPeriod, computeTallyShare, type Period, Plateau, sumPeriods } from './plateau.js';

/** This part of a `FailureShare` is saved, so that it survives a restart of the coordinator. */
export interface FailureState {
  usual: Period;
  /**
   * These are the periods since the share of failures first became high, with the oldest first. They are held back, and
   * are learned as usual only if no rise follows.
   */
  held: Period[];
  /** This is how long the current rise of failures has lasted, or 0 if there is no rise. */
  risenMs: number;
  /** These fingerprints identify the errors that count as usual. The most recently learned error comes last. */
  errors: number[];
  /** This is the highest share of failures that an earlier, reported rise had. The value fades over weeks. */
  toldShare: number;
}

/** A rise sums up the requests or calls and the failures since the share of failures became higher than usual. */
export interface Rise extends Readonly<Period> {
  readonly usualShare: number;
  /**
   * This share of failures leaves out the worst burst, so that a single outage does not count
   * but recurring failures do.
   */
  readonly steadyShare: number;
  /** This is the lowest share of failures in any of the last few periods. */
  readonly latestShare: number;
  /**
   * True if no usual share has been learned, because failures have been this frequent ever since the route or
   * target was first watched.
   */
  readonly isFromStart: boolean;
  readonly isLasting: boolean;
}

const ERRORS_MAX = 8;
/**
 * This many failures are added to the learned failures before a period is compared with them, because a share that was
 * measured on few requests may be too low by chance.
 */
const UNSEEN_FAILURES = 2;

/**
 * Hashes the class, code and location of an error. The line number is left out, because a new version
 * may move the line.
 */
const computeFingerprint = ({ class: errorClass, code, at: location = '' }: Failures): number =>
  fnv1a([errorClass, code, location.replace(/:\d+/, '')].join());

const computeTotalShare = (periods: readonly Period[]): number => computeTallyShare(sumPeriods(periods));

/**
 * Removes the burst with the most failures. A burst is a run of periods whose share of failures
 * is clearly above `share`.
 */
function omitWorstBurst(periods: readonly Period[], share: number): Period[] {
  let worstBurst: Period[] = [];
  let burst: Period[] = [];
  for (const period of periods) {
    burst = computeTallyShare(period) >= computeGrownShare(share) ? [...burst, period] : [];
    if (sumPeriods(burst).failed > sumPeriods(worstBurst).failed) worstBurst = burst;
  }
  return periods.filter((period) => !worstBurst.includes(period));
}

export class FailureShare {
  private sinceFailureMs = 0;
  private sinceFailureCount = 0;
  private readonly stepErrors = new LeadingError();
  private readonly periodErrors = new LeadingError();
  /**
   * This vote finds the main error of the periods that are not learned yet (held). Each period votes once for its own
   * main error, so that a short outage with many failures cannot win the vote.
   */
  private readonly heldErrors = new LeadingError();
  /**
   * This vote finds the main error of the last seconds. Each step of about 2 s that has failures votes once for its own
   * main error, so that a single different error cannot win the vote.
   */
  private readonly recentErrors = new LeadingError();
  private latest: Failures | undefined;
  /** Counts the failures since any member last reported the main error of the held periods. */
  private failedWithOtherErrors = 0;
  /**
   * This is the fingerprint of the error in the period that was learned last. The error counts as usual only once a
   * further period has been learned, because the error might be the start of an incident.
   */
  private unconfirmedError: number | undefined;
  private current = createPeriod();
  /**
   * The lull sums up the requests or calls since failures fell far below their share in the periods that are not
   * learned yet (held). It is tracked only while there are such periods.
   */
  private lull = createPeriod();
  /**
   * This is the recent share of failures at the moment when failures became rare again. A rise ends once far fewer
   * requests have failed than this share predicts. The share is frozen, because the quiet time itself would lower it.
   */
  private shareBeforeLull = 0;
  private readonly plateau = new Plateau();
  /** The life cycle exists only during a rise. Before that, the held periods are released one by one. */
  private cycle: LifeCycle | undefined;

  /** While nothing has been learned yet, a share of failures below `firstShareMax` is learned as usual. */
  constructor(
    readonly state: FailureState = { usual: createPeriod(), held: [], risenMs: 0, errors: [], toldShare: 0 },
    private readonly firstShareMax = ORDINARY_SHARE,
  ) {}

  get usualShare(): number {
    return computeTallyShare(this.state.usual);
  }

  /**
   * Returns the error that best represents the current failures. During a rise, that is the main error of most periods.
   */
  get leading(): Failures | undefined {
    const heldError = this.state.held.length >= RISE.until ? this.heldErrors.error : undefined;
    if (heldError === undefined) return this.recentErrors.error ?? this.latest;
    // The error of the rise counts as replaced once many of the current failures have had a different error.
    const isReplaced = Math.min(this.failedWithOtherErrors, this.plateau.total.failed) >= STOPPED.missing;
    return isReplaced ? this.recentErrors.error : heldError;
  }

  /** Returns the error that any member has reported most recently. */
  get latestError(): Failures | undefined {
    return this.latest;
  }

  /**
   * Sums up the requests or calls that are not part of the usual share yet: the held periods and the current period.
   */
  get recent(): Period {
    return sumPeriods([...this.state.held, this.current]);
  }

  /**
   * Describes the periods that are not learned yet, once several of them have a high share of failures. The result
   * exists even before the rise has lasted long enough to be reported, and its `isLasting` is then false.
   */
  get rise(): Rise | undefined {
    const { held, risenMs, usual } = this.state;
    if (held.length < RISE.until || this.sinceFailureMs > LAST_FAILURE_MS.until) return undefined;
    if (this.countHighPeriods() < RISE.until) return undefined;
    const shares = held.map(computeTallyShare);
    const medianShare = shares.toSorted((a, b) => a - b)[Math.floor(shares.length / 2)] ?? 0;
    const presentShare = Math.max(shares.at(-1) ?? 0, computeTallyShare(this.plateau.total));
    return {
      ...sumPeriods(held),
      usualShare: this.usualShare,
      steadyShare: computeTotalShare(omitWorstBurst(held, Math.min(medianShare, presentShare))),
      latestShare: Math.min(...shares.slice(-RISE.until)),
      isFromStart: usual.count === 0,
      isLasting: risenMs > 0,
    };
  }

  /**
   * Describes the latest requests or calls if their share of failures is still raised. This shows that failures are
   * going on, even before enough periods have passed for a rise.
   */
  get ongoing(): Rise | undefined {
    const { toleratedShare } = this;
    // The share of failures counts as still raised while it exceeds the midpoint between the tolerated share and the
    // share that would start a rise.
    const total = this.plateau.findExcess((toleratedShare + computeGrownShare(toleratedShare)) / 2);
    // A usual error needs several failures to count as ongoing, because single failures with that error
    // happen all the time.
    const failedMin = this.latest !== undefined && this.isKnown(this.latest) ? FAILURES_MIN : 1;
    if (total.failed < failedMin || this.sinceFailureMs > LAST_FAILURE_MS.until) return undefined;
    const share = computeTallyShare(total);
    return {
      count: Math.round(total.count),
      failed: Math.round(total.failed),
      ms: Math.round(total.ms),
      usualShare: this.usualShare,
      steadyShare: share,
      latestShare: share,
      isFromStart: this.state.usual.count === 0,
      isLasting: true,
    };
  }

  /** Returns the time since the share of failures last changed. */
  get sinceChangeMs(): number {
    return this.plateau.total.ms;
  }

  /** Sums up the requests or calls since the share of failures last changed. */
  get sinceChange(): Readonly<Period> {
    return this.plateau.total;
  }

  /** True if nothing has failed since the share of failures last fell. */
  get isCalm(): boolean {
    return this.plateau.findExcess(0).failed === 0;
  }

  /**
   * Returns the share of failures since that share last changed. Returns undefined if there has been too little time or
   * traffic since the change, or if the latest figures of the members, given as `window`, contradict that share.
   */
  estimateShare(window: Tally = createPeriod()): number | undefined {
    const { total } = this.plateau;
    const isMeasured = total.ms >= PERIOD.ms && total.count >= PERIOD.count;
    return isMeasured && compareShares(total, window) < SHARE_CHANGED_FROM ? computeTallyShare(total) : undefined;
  }

  /**
   * True if the current share of failures harms users, and is clearly above `share`. All requests or calls since the
   * share last changed are used for this test, because a single window may be too short to show the difference.
   */
  hasOutgrown(share: number): boolean {
    const { total } = this.plateau;
    return computeTallyShare(total) >= ORDINARY_SHARE && exceedsShare(total, share);
  }

  /**
   * True if there was a failure in the last `ms`, and too little has succeeded since to prove that
   * the failures are over.
   */
  isFailingWithin(ms: number): boolean {
    const { count, failed } = this.recent;
    const shareBefore = failed / Math.max(1, count - this.sinceFailureCount);
    const missingFailures = shareBefore * this.sinceFailureCount;
    return this.sinceFailureMs < ms && missingFailures < STOPPED.missing;
  }

  /** Records the error that a member reports as its most common error of the last seconds. */
  note(failures: Failures): void {
    this.periodErrors.vote(failures, failures.failed);
    this.stepErrors.vote(failures, failures.failed);
    this.latest = failures;
    if (this.heldErrors.isLeading(failures)) this.failedWithOtherErrors = 0;
  }

  isKnown(failure: Failures): boolean {
    return this.state.errors.includes(computeFingerprint(failure));
  }

  /** True if the latest reports of the members show only usual errors, and no more failures than chance can explain. */
  isUsual(reports: readonly Figures[]): boolean {
    const { rise } = this;
    // While a lasting rise is too small to harm users, its share of failures counts as usual here. Another rule reports
    // that rise, and its worst ten seconds must not page anybody.
    const smallRiseShare = rise?.isLasting && rise.steadyShare < ORDINARY_SHARE ? rise.steadyShare : 0;
    const expectedShare = smallRiseShare || this.toleratedShare;
    if (this.hasOutgrown(expectedShare)) return false;
    const isUsualError = (failures: Failures): boolean => smallRiseShare > 0 || this.isKnown(failures);
    const isUsualReport = ({ n, overdue, failures }: Figures): boolean => {
      if (overdue) return false;
      if (failures === undefined) return true;
      return isUsualError(failures) && isChance({ count: n, failed: failures.failed }, failures.streak, expectedShare);
    };
    if (!reports.every(isUsualReport)) return false;
    const total = { count: sumBy(reports, ({ n }) => n), failed: sumBy(reports, ({ failures }) => failures?.failed) };
    return isChance(total, countSharedStreak(reports), expectedShare);
  }

  /**
   * Adds the requests or calls of the last `ms`. Returns true if a rise has just been accepted as the new usual share.
   */
  advance(count: number, failed: number, ms: number): boolean {
    const { current, state } = this;
    const step = { count, failed, ms };
    current.count += count;
    current.failed += failed;
    current.ms += ms;
    this.plateau.advance(step);
    this.sinceFailureMs = failed > 0 ? 0 : this.sinceFailureMs + ms;
    this.sinceFailureCount = failed > 0 ? 0 : this.sinceFailureCount + count;
    this.followErrors(failed);
    this.stepErrors.decay(0);
    if (state.held.length > 0 && this.followLull(step)) this.endTrouble();
    const isPeriodComplete = this.current.count >= PERIOD.count && this.current.ms >= PERIOD.ms;
    if (!isPeriodComplete) return false;

    this.holdCurrentPeriod();
    if (state.risenMs > 0) return this.followRise(current.ms);
    this.releaseHeldPeriods();
    if (this.countHighPeriods() >= RISE.from) state.risenMs = sumPeriods(state.held).ms;
    return false;
  }

  /**
   * Returns the share of failures that new periods are compared with, which normally is the usual share. A chronic
   * error comes and goes, so for a usual error the share of an earlier, reported rise is tolerated too, within limits.
   */
  private get toleratedShare(): number {
    const { usualShare, leading, state } = this;
    const isChronic = state.toldShare > usualShare && leading !== undefined && this.isKnown(leading);
    if (!isChronic) return usualShare;
    // The tolerated share is capped, because the earlier rise may have been an outage, which must
    // not excuse another outage.
    return Math.min(state.toldShare, RISE.times * usualShare, usualShare + ORDINARY_SHARE * (1 - usualShare));
  }

  private isHigh(period: Period): boolean {
    const { count, failed } = this.state.usual;
    const uncertainUpTo = Math.min(this.firstShareMax, computeGrownShare((failed + UNSEEN_FAILURES) / count));
    const highFrom = Math.max(computeGrownShare(this.toleratedShare), uncertainUpTo);
    return computeTallyShare(period) >= Math.min(OUTAGE_SHARE, highFrom);
  }

  private countHighPeriods(): number {
    return this.state.held.filter((period) => this.isHigh(period)).length;
  }

  private followErrors(failed: number): void {
    const { recentErrors, stepErrors } = this;
    this.failedWithOtherErrors += failed;
    if (failed === 0 || stepErrors.error === undefined) return;
    const isFirstOfPlateau = this.plateau.total.failed <= failed;
    recentErrors.decay(isFirstOfPlateau ? 0 : 1 - 1 / STOPPED.missing);
    recentErrors.vote(stepErrors.error, 1);
  }

  private holdCurrentPeriod(): void {
    const { current, heldErrors, periodErrors } = this;
    const { held } = this.state;
    const isFirst = held.length === 0;
    heldErrors.decay(isFirst ? 0 : 1 - 1 / RISE.of);
    if (current.failed > 0 && periodErrors.error) heldErrors.vote(periodErrors.error, 1);
    periodErrors.decay(0);
    if (isFirst) this.lull = createPeriod();
    held.push(current);
    this.current = createPeriod();
  }

  /**
   * Takes the oldest periods off the list of held periods, and learns them as usual unless they were an outage. This
   * stops once the oldest remaining period has a high share of failures, and at most `RISE.of` periods remain.
   */
  private releaseHeldPeriods(): void {
    const { held } = this.state;
    for (let oldest = held[0]; oldest !== undefined; oldest = held[0]) {
      const isHigh = this.isHigh(oldest);
      if (isHigh && held.length <= RISE.of) return;
      held.shift();
      // A period with an outage is never learned as usual, even if the outage was too short to become a rise.
      const isOutage = isHigh && computeTallyShare(oldest) >= MANY_FAILURES.from.share;
      if (!isOutage) this.learn(oldest);
    }
  }

  /**
   * Extends the rise by one period, and ends the rise if it has faded or is accepted. Returns true if it is accepted.
   */
  private followRise(periodMs: number): boolean {
    const { state } = this;
    state.held = state.held.slice(-RISE.of);
    state.risenMs += periodMs;
    const cycle = (this.cycle ??= new LifeCycle('open', state.risenMs - periodMs));
    const total = sumPeriods(state.held);
    const harmsUsers = computeTallyShare(total) >= ORDINARY_SHARE && state.usual.count > 0;
    const hasOutage = state.held.some((period) => computeTallyShare(period) >= OUTAGE_SHARE);
    const acceptedAfterMs = harmsUsers ? HARM_ACCEPTED_AFTER_MS : ACCEPTED_AFTER_MS;
    const finding = this.countHighPeriods() < RISE.until ? 'usual' : 'trouble';
    const action = cycle.advance(finding, periodMs, hasOutage ? Infinity : acceptedAfterMs);
    if (action === 'accept') this.acceptRise(total);
    if (action !== 'hold') this.endRise();
    return action === 'accept';
  }

  /**
   * Replaces the usual share with the share of the held periods, weighted as if that share had lasted
   * for the whole rise.
   */
  private acceptRise(heldTotal: Period): void {
    const { state } = this;
    const scale = state.risenMs / heldTotal.ms;
    state.usual = createPeriod();
    this.learn({ count: scale * heldTotal.count, failed: scale * heldTotal.failed, ms: state.risenMs });
    this.confirmError();
  }

  /**
   * Returns true once so many expected failures have not happened that the failures must have stopped. This is checked
   * at every step, because waiting for whole periods would end a large rise too late.
   */
  private followLull(step: Period): boolean {
    if (this.lull.count === 0) this.shareBeforeLull = computeTotalShare(this.state.held);
    const lull = sumPeriods([this.lull, step]);
    const missingFailures = CLEAR_SHARE * this.shareBeforeLull * lull.count - lull.failed;
    this.lull = missingFailures > 0 ? lull : createPeriod();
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
    this.cycle = undefined;
    this.discardPeriods();
  }

  private discardPeriods(): void {
    this.state.held = [];
    this.current = createPeriod();
    this.lull = createPeriod();
  }

  private learn(period: Period): void {
    const { state, latest } = this;
    const { usual } = state;
    addFading(usual, period, computeKeptShare(period.ms, HALF_LIFE_MS.durations));
    state.toldShare *= computeKeptShare(period.ms, HALF_LIFE_MS.rises);
    this.confirmError();
    this.unconfirmedError = period.failed === 0 || latest === undefined ? undefined : computeFingerprint(latest);
  }

  private confirmError(): void {
    const { state, unconfirmedError } = this;
    if (unconfirmedError === undefined) return;
    const otherErrors = state.errors.filter((fingerprint) => fingerprint !== unconfirmedError);
    state.errors = [...otherErrors, unconfirmedError].slice(-ERRORS_MAX);
  }
}

/** True if chance can explain both the failures in the tally and a run of `streak` consecutive failures. */
function isChance(tally: Tally, streak: number, expectedShare: number): boolean {
  return !exceedsShare(tally, expectedShare) && !exceedsShare({ count: streak, failed: streak }, expectedShare);
}

/**
 * Adds up the consecutive failures of all members if no member has had a success in its window. Otherwise returns 0.
 */
function countSharedStreak(reports: readonly Figures[]): number {
  const hasOnlyFailures = reports.every(({ n, failures }) => n === (failures?.failed ?? 0));
  return hasOnlyFailures ? sumBy(reports, ({ failures }) => failures?.streak) : 0;
}
