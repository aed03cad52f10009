/**
 * This file learns how often requests, messages, jobs or calls usually fail, and with which errors. It compares the
 * latest failures with that, and `losses/failure-rise.ts` decides which of them may be learned.
 */
import type { Failures } from '@muster/contracts';
import { fnv1a } from '@muster/membership';
import { type Figures, sumBy } from '../failing.js';
import { compareShares, computeGrownShare, exceedsShare } from '../learning/chance.js';
import { addFading, computeKeptShare } from '../learning/fading-sum.js';
import { computeTallyShare, createPeriod, type Period, Plateau, sumPeriods } from '../learning/plateau.js';
import { computeSteadyShare, FailureRise, type RiseState, type UsualShare } from '../losses/failure-rise.js';
import {
  FAILURES_MIN,
  HALF_LIFE_MS,
  LAST_FAILURE_MS,
  ORDINARY_SHARE,
  OUTAGE_SHARE,
  PERIOD,
  RISE,
  SHARE_CHANGED_FROM,
  STOPPED,
} from '../policy.js';
import type { Tally } from '../version-test.js';
import { FailureErrors } from './failure-errors.js';

/** This part of a `FailureShare` is saved, so that it survives a restart of the coordinator. */
export interface FailureState extends RiseState {
  /** These fingerprints identify the errors that count as usual. The most recently learned error comes last. */
  errors: number[];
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
  /** This is the time since the rise began. It exceeds `ms` once the oldest periods have been dropped. */
  readonly lastedMs: number;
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

export class FailureShare implements UsualShare {
  private sinceFailureMs = 0;
  private sinceFailureCount = 0;
  /** This exists only once an error has been reported, which saves memory. */
  private errors: FailureErrors | undefined;
  /**
   * This is the fingerprint of the error in the period that was learned last. The error counts as usual only once a
   * further period has been learned, because the error might be the start of an incident.
   */
  private unconfirmedError: number | undefined;
  private readonly plateau = new Plateau();
  private readonly periods: FailureRise;

  /** While nothing has been learned yet, a share of failures below `firstShareMax` is learned as usual. */
  constructor(
    readonly state: FailureState = { usual: createPeriod(), held: [], risenMs: 0, errors: [], toldShare: 0 },
    private readonly firstShareMax = ORDINARY_SHARE,
  ) {
    this.periods = new FailureRise(state, this);
  }

  get usualShare(): number {
    return computeTallyShare(this.state.usual);
  }

  /**
   * Returns the error that best represents the current failures. During a rise, that is the main error of most periods.
   */
  get leading(): Failures | undefined {
    return this.errors?.findLeading(this.state.held.length >= RISE.until, this.plateau.total.failed);
  }

  /** Returns the error that any member has reported most recently. */
  get latestError(): Failures | undefined {
    return this.errors?.latest;
  }

  /**
   * Sums up the requests or calls that are not part of the usual share yet: the held periods and the current period.
   */
  get recent(): Period {
    return sumPeriods([...this.state.held, this.periods.current]);
  }

  /**
   * Describes the periods that are not learned yet, once several of them have a high share of failures. The result
   * exists even before the rise has lasted long enough to be reported, and its `isLasting` is then false.
   */
  get rise(): Rise | undefined {
    const { held, risenMs, usual } = this.state;
    if (held.length < RISE.until || this.sinceFailureMs > LAST_FAILURE_MS.until) return undefined;
    if (this.periods.countHighPeriods() < RISE.until) return undefined;
    const total = sumPeriods(held);
    return {
      ...total,
      lastedMs: Math.max(total.ms, risenMs),
      usualShare: this.usualShare,
      steadyShare: computeSteadyShare(held, computeTallyShare(this.plateau.total)),
      latestShare: Math.min(...held.slice(-RISE.until).map(computeTallyShare)),
      isFromStart: usual.count === 0,
      isLasting: risenMs > 0,
    };
  }

  /**
   * Describes the latest requests or calls if their share of failures is still raised. This shows that failures are
   * going on, even before enough periods have passed for a rise.
   */
  get ongoing(): Rise | undefined {
    const { latestError, toleratedShare } = this;
    // The share of failures counts as still raised while it exceeds the midpoint between the tolerated share and the
    // share that would start a rise.
    const total = this.plateau.findExcess((toleratedShare + computeGrownShare(toleratedShare)) / 2);
    // A usual error needs several failures to count as ongoing, because single failures with that error
    // happen all the time.
    const failedMin = latestError !== undefined && this.isKnown(latestError) ? FAILURES_MIN : 1;
    if (total.failed < failedMin || this.sinceFailureMs > LAST_FAILURE_MS.until) return undefined;
    const share = computeTallyShare(total);
    return {
      count: Math.round(total.count),
      failed: Math.round(total.failed),
      ms: Math.round(total.ms),
      lastedMs: Math.round(total.ms),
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

  sumAfterOnset(stepMsMax: number): Period {
    return this.plateau.sumAfterOnset(stepMsMax);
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
    (this.errors ??= new FailureErrors(failures)).note(failures);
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
    const step = { count, failed, ms };
    this.plateau.advance(step);
    this.sinceFailureMs = failed > 0 ? 0 : this.sinceFailureMs + ms;
    this.sinceFailureCount = failed > 0 ? 0 : this.sinceFailureCount + count;
    this.errors?.endStep(failed, this.plateau.total.failed <= failed);
    return this.periods.advance(step);
  }

  isHigh(period: Period): boolean {
    const { count, failed } = this.state.usual;
    const uncertainUpTo = Math.min(this.firstShareMax, computeGrownShare((failed + UNSEEN_FAILURES) / count));
    const highFrom = Math.max(computeGrownShare(this.toleratedShare), uncertainUpTo);
    return computeTallyShare(period) >= Math.min(OUTAGE_SHARE, highFrom);
  }

  notePeriod({ failed }: Period, isFirstHeld: boolean): void {
    this.errors?.endPeriod(failed, isFirstHeld);
  }

  learn(period: Period): void {
    const { state, latestError } = this;
    addFading(state.usual, period, computeKeptShare(period.ms, HALF_LIFE_MS.durations));
    state.toldShare *= computeKeptShare(period.ms, HALF_LIFE_MS.rises);
    this.confirmError();
    this.unconfirmedError = period.failed > 0 && latestError ? computeFingerprint(latestError) : undefined;
  }

  accept(period: Period): void {
    this.state.usual = createPeriod();
    this.learn(period);
    this.confirmError();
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
