/**
 * This file is the account of work that fails: requests, messages, jobs or calls, and records that become dead letters.
 * It learns how often that usually happens, and with which errors.
 */
import type { Failures } from '@muster/contracts';
import { fnv1a } from '@muster/membership';
import { type Figures, sumBy, WINDOW_MS } from './window.js';
import { compareShares, computeGrownShare, computeTallyShare, exceedsShare, type Tally } from '../learning/chance.js';
import { addFading, computeKeptShare } from '../learning/fading-sum.js';
import type { Finding } from '../learning/life-cycle.js';
import {
  FAILURES_MIN,
  GOOD_WORK_MS_MAX,
  HALF_LIFE_MS,
  HANDFUL,
  LAST_FAILURE_MS,
  ORDINARY_SHARE,
  OUTAGE_SHARE,
  PERIOD,
  PLATEAU,
  RISE,
  SHARE_CHANGED_FROM,
  STOPPED,
} from '../policy/index.js';
import { Account, type Weighed } from './account.js';
import { LeadingError, type ReportedError } from './leading-error.js';
import type { Loss } from './loss.js';
import { NewError } from './new-error.js';
import { sumSteps } from './plateau.js';
import type { Evidence } from './table.js';

/** A period counts the work that has ended in `ms` milliseconds, and how much of it has failed. */
export type Period = Record<'count' | 'failed' | 'ms', number>;

/** This is saved, so that it survives a restart of the coordinator. */
export interface StoredFailures {
  readonly usual: Period;
  /** This work is not learned yet. */
  readonly held: readonly Period[];
  /** This is the time for which the loss has been open, or 0. */
  readonly risenMs: number;
  /** This is the highest share of failures that an earlier loss had. It fades over weeks. */
  readonly toldShare: number;
  /** These fingerprints identify the errors that count as usual. The most recently learned error comes last. */
  readonly errors: readonly number[];
}

export interface FailedLoss extends Loss {
  /** Counts the work that gives the present share. */
  readonly latest: Readonly<Period>;
  /** It is undefined if failures have been this frequent since the series was first seen. */
  readonly usualShare: number | undefined;
}

/** Holds what only the owner of an account knows. */
export interface FailureRules {
  /** Returns further evidence for the held failures, by which they meet an earlier row of the table. */
  weigh(held: Readonly<Period>, account: FailedWork): Evidence | undefined;
  /** True if failures whose clients are not known may all be those of one. Without it, each piece counts as a client. */
  mayBeRetries?(work: Readonly<Period>, account: FailedWork): boolean;
  readonly goodPerMs: number;
}

const ERRORS_MAX = 8;
const createPeriod = (): Period => ({ count: 0, failed: 0, ms: 0 });
const isPeriod = ({ count, ms }: Period): boolean => count >= PERIOD.count && ms >= PERIOD.ms;

/** The line number is left out, because a new version may move the line. */
const computeFingerprint = ({ class: errorClass, code, at: location = '' }: Failures): number =>
  fnv1a([errorClass, code, location.replace(/:\d+/, '')].join());

export class FailedWork extends Account<Period> {
  usual = createPeriod();
  toldShare = 0;
  /** This exists from the first new error of the held work on, until usual errors prove to be a loss by themselves. */
  private newError: NewError | undefined;
  private knownErrors: readonly number[] = [];
  /** This exists only once an error has been reported, which saves memory. */
  private errors: LeadingError | undefined;
  /** An error counts as usual only after a further period has been learned, because it might begin an incident. */
  private unconfirmed: (Period & { readonly fingerprint: number }) | undefined;
  private openingError: ReportedError | undefined;
  private sinceFailureMs = 0;
  private sinceFailureCount = 0;
  private rules: FailureRules | undefined;

  /** While nothing has been learned yet, a share of failures below `firstShareMax` is learned as usual. */
  constructor(
    form: 'failed' | 'dead-letters',
    stored?: StoredFailures,
    private readonly firstShareMax = ORDINARY_SHARE,
  ) {
    super(form, createPeriod());
    if (stored === undefined) return;
    [this.usual, this.toldShare, this.knownErrors] = [{ ...stored.usual }, stored.toldShare, stored.errors];
    if (stored.held.length === 0) return;
    this.held = sumSteps(stored.held);
    this.share = this.measureShare(this.held);
    this.plateau.restart(this.held);
    if (stored.risenMs > 0) this.open(this.held, stored.risenMs);
  }

  get stored(): StoredFailures {
    const { usual, held, toldShare, knownErrors: errors, cycle } = this;
    const risenMs = cycle.isOpen ? cycle.lastedMs : 0;
    return { usual: { ...usual }, held: held ? [{ ...held }] : [], risenMs, toldShare, errors };
  }

  get usualShare(): number {
    return computeTallyShare(this.usual);
  }

  get isLearned(): boolean {
    return this.usual.count > 0;
  }

  get leading(): ReportedError | undefined {
    return this.isBackToSmall ? this.openingError : this.errors?.leading;
  }

  get hasNewError(): boolean {
    return this.errors !== undefined && !this.isKnown(this.errors.leading.failures);
  }

  /** True if the leading error and the latest one are those of the series itself, and not of its calls. */
  get hasOwnError(): boolean {
    return !this.errors?.latest.failures.via && !this.errors?.leading.failures.via;
  }

  /** Describes the failures that are held back. A usual error needs several, because single ones happen all the time. */
  get loss(): FailedLoss | undefined {
    const { held } = this;
    if (held === undefined || this.share === 0 || this.sinceFailureMs > this.silenceMsMax) return undefined;
    if (held.failed < (this.hasNewError ? 1 : FAILURES_MIN)) return undefined;
    // Bursts that fail little work in all are one loss, also between them. The last seconds show larger ones.
    const heldShare = this.measureShare(held);
    const isSpread = this.isInBursts && heldShare < ORDINARY_SHARE && this.sinceFailureMs < PERIOD.ms;
    if (!isSpread && !this.isBackToSmall && (this.isPaused || this.hasStoppedFailing)) return undefined;
    const usualShare = this.isLearned ? this.usualShare : undefined;
    const isDoubtful = !this.isOpen && !this.isBeyondChance(held);
    const present = isSpread
      ? { share: heldShare, latest: held }
      : { latest: this.latest, share: this.isBackToSmall ? this.openingShare : this.share };
    return { ...this.describe(held), ...present, usualShare, isDoubtful };
  }

  /** Sums up the work since the share of failures last changed. */
  get sinceChange(): Readonly<Period> {
    return this.plateau.total;
  }

  /** True if nothing has failed since the share of failures last fell. */
  get isCalm(): boolean {
    return this.plateau.isAftermath || this.plateau.total.failed === 0;
  }

  /** True if so much work has succeeded since the last failure that several more were to be expected. */
  get hasStoppedFailing(): boolean {
    const { held, sinceFailureCount: good } = this;
    if (held === undefined) return good >= STOPPED.missing;
    if (this.hasNewErrorStopped(held)) return true;
    // Members say at once when work last failed, and only in turns what has succeeded since.
    if (this.plateau.isAftermath && this.sinceFailureMs + WINDOW_MS / 2 >= this.plateau.total.ms) return true;
    const byTime = good > 0 && computeTallyShare(held) >= ORDINARY_SHARE ? this.sinceFailureMs / held.ms : 0;
    return held.failed * Math.max(byTime, good / Math.max(1, held.count - good)) >= STOPPED.missing;
  }

  /**
   * True if work is so rare that the pause since its last failure is no sign of a repair yet. It is undefined if too few
   * failures are held to tell. `idleMs` has passed since the last step.
   */
  isBetweenFailures(idleMs = 0): boolean | undefined {
    const { held, sinceFailureCount: good } = this;
    if (held === undefined || held.failed < FAILURES_MIN) return undefined;
    const pauseMs = this.sinceFailureMs + idleMs;
    if (pauseMs > (good > 0 ? GOOD_WORK_MS_MAX : LAST_FAILURE_MS.until)) return false;
    const missedByCount = (held.failed * good) / Math.max(1, held.count - good - held.failed);
    const failuresPerMs = held.failed / Math.max(1, held.ms - this.sinceFailureMs);
    // Failures that fill every window leave no pause, so their end is seen at once.
    if (failuresPerMs * WINDOW_MS >= FAILURES_MIN) return false;
    const missedByTime = failuresPerMs * pauseMs;
    // Work comes in bursts, so a pause without any work says far less than one with good work.
    return Math.max(missedByCount, good > 0 ? missedByTime : missedByTime / HANDFUL) < HANDFUL;
  }

  isFailingWithin(ms: number): boolean {
    return this.sinceFailureMs < ms && !this.hasStoppedFailing;
  }

  tally(period: Period): Tally {
    return period;
  }

  /**
   * Returns the share of failures since that share last changed. Returns undefined if there has been too little work
   * since then, or if the latest figures of the members, given as `window`, contradict that share.
   */
  estimateShare(window: Tally = createPeriod()): number | undefined {
    const { total } = this.plateau;
    return isPeriod(total) && compareShares(total, window) < SHARE_CHANGED_FROM ? computeTallyShare(total) : undefined;
  }

  /** True if the share of failures harms users, and is clearly above `share`, which one window may be too short to show. */
  hasOutgrown(share: number): boolean {
    const { total } = this.plateau;
    return computeTallyShare(total) >= ORDINARY_SHARE && exceedsShare(total, share);
  }

  /** Records the error that a member reports as its most common error of the last seconds. */
  note(error: ReportedError): void {
    if (!this.isKnown(error.failures)) {
      // A stray error is not followed, because its end says nothing about a loss that usual errors cause.
      if (error.failures.failed >= FAILURES_MIN) this.newError ??= new NewError();
      this.newError?.note();
    }
    (this.errors ??= new LeadingError(error)).note(error);
    this.sinceFailureMs = Math.min(this.sinceFailureMs, error.failures.lastMs);
  }

  isKnown(failure: Failures): boolean {
    return this.knownErrors.includes(computeFingerprint(failure));
  }

  /** True if the latest reports of the members show only usual errors, and no more failures than chance can explain. */
  isUsual(reports: readonly Figures[]): boolean {
    // An open loss that is too small to harm users counts as usual here, so that its worst ten seconds page nobody.
    const openShare = this.isOpen ? this.usualShare + this.share * (1 - this.usualShare) : 0;
    const smallShare = openShare < ORDINARY_SHARE ? openShare : 0;
    const expectedShare = smallShare || this.toleratedShare;
    if (this.hasOutgrown(expectedShare)) return false;
    const isChance = (tally: Tally, streak: number): boolean =>
      !exceedsShare(tally, expectedShare) && !exceedsShare({ count: streak, failed: streak }, expectedShare);
    const isUsualReport = ({ n, overdue, failures }: Figures): boolean => {
      if (overdue || failures === undefined) return !overdue;
      const isUsualError = smallShare > 0 || this.isKnown(failures);
      return isUsualError && isChance({ count: n, failed: failures.failed }, failures.streak);
    };
    const total = { count: sumBy(reports, ({ n }) => n), failed: sumBy(reports, ({ failures }) => failures?.failed) };
    // The streaks of all members add up if none of them has had a success.
    const sharedStreak = total.count === total.failed ? sumBy(reports, ({ failures }) => failures?.streak) : 0;
    return reports.every(isUsualReport) && isChance(total, sharedStreak);
  }

  /** Returns true if a loss has just been accepted as usual. */
  advance(step: Period, rules?: FailureRules): boolean {
    const { count, failed, ms } = step;
    const [wasOpen, share] = [this.isOpen, this.usualShare + this.share * (1 - this.usualShare)];
    this.rules = rules;
    this.sinceFailureMs = Math.min(this.sinceFailureMs + ms, failed === 0 ? Infinity : this.errors ? WINDOW_MS : 0);
    this.sinceFailureCount = failed > 0 ? 0 : this.sinceFailureCount + count;
    this.newError?.endStep(step);
    const sinceRise = this.clients?.advance(step, this, wasOpen);
    const [action, held] = this.take(step, PERIOD.ms);
    this.errors?.endStep(failed, this.plateau.total.failed <= failed);
    if (action !== 'hold' || this.haveUsualErrorsRisen) this.newError = undefined;
    if (action === 'learn') this.learn(held);
    if (action === 'accept') this.accept({ ...held, failed: share * held.count });
    if (action === 'discard') this.unconfirmed = undefined;
    if (action === 'discard' && wasOpen) this.toldShare = Math.max(this.toldShare, share);
    // The share of a usual error drifts, and so does the number of its clients.
    if (sinceRise !== undefined && !this.isOpen && this.hasNewError) this.openFor(sinceRise);
    if (!wasOpen) this.openingError = this.isOpen ? this.errors?.leading : undefined;
    return action === 'accept';
  }

  get goodPerMs(): number {
    return this.rules?.goodPerMs ?? 0;
  }

  protected override get history(): Tally {
    return this.usual;
  }

  protected override countHurt(work: Period, lost: number): number {
    const { count, failed } = this.held ?? work;
    const hurt = this.clients?.estimateHurt(failed, count);
    if (hurt !== undefined) return Math.min(hurt, lost);
    return this.rules?.mayBeRetries?.(work, this) ? 0 : lost;
  }

  protected get leastShare(): number {
    // A share that was measured on little work may be too low by chance, so a few unseen failures are added.
    const uncertainUpTo = Math.min(this.firstShareMax, computeGrownShare(this.likelyShare));
    const grownShare = Math.min(OUTAGE_SHARE, Math.max(computeGrownShare(this.toleratedShare), uncertainUpTo));
    return Math.max(RISE.more, (grownShare - this.usualShare) / (1 - this.usualShare) || 0);
  }

  protected isBeyondChance(held: Period): boolean {
    return exceedsShare(held, this.isLearned ? Math.min(this.likelyShare, this.usualShare + RISE.more) : RISE.more);
  }

  /**
   * The first share is learned from a whole period, because a few requests give it only by chance. A rare series would
   * then have no history for hours, so less is enough if none of it has failed.
   */
  protected override judgeSmall(held: Period): Finding {
    const isFlawless = held.failed === 0 && held.count >= PLATEAU.least && held.ms >= PERIOD.ms;
    return this.isLearned || isPeriod(held) || isFlawless ? 'usual' : 'doubtful';
  }

  protected weigh(held: Period): Weighed {
    if (this.isWidespread) return [{ evidence: 'hurt' }];
    // The proof may be complete only after the repair, and then opens no loss.
    if (!this.isBeyondChance(held) || this.hasStoppedFailing) return 'doubtful';
    const further = this.isLearned ? this.rules?.weigh(held, this) : undefined;
    const isMeasured = held.count >= PLATEAU.count - RISE.times * PERIOD.count && this.share >= this.leastShare;
    return [further, isMeasured ? ('share' as const) : undefined].flatMap((evidence) => (evidence ? { evidence } : []));
  }

  /** True if several more of the new errors were to be expected, and far fewer failures have come. */
  private hasNewErrorStopped(held: Period): boolean {
    const { since } = this.newError ?? {};
    if (since === undefined) return false;
    const shareBefore = this.measureShare({
      ...held,
      count: held.count - since.count,
      failed: held.failed - since.failed,
    });
    return shareBefore * since.count >= STOPPED.missing && this.measureShare({ ...held, ...since }) < shareBefore / 2;
  }

  private get haveUsualErrorsRisen(): boolean {
    return this.newError !== undefined && this.isBeyondChance({ ...this.newError.since, ms: 0 });
  }

  /** An outage that has come and gone during a small loss says nothing about that loss, which then still stands. */
  private get isBackToSmall(): boolean {
    const wasOutage = this.openingShare < ORDINARY_SHARE && this.share > 1 / 2;
    return wasOutage && this.openingError !== undefined && this.plateau.isAftermath;
  }

  private get likelyShare(): number {
    return (this.usual.failed + RISE.unseen) / this.usual.count;
  }

  /**
   * A chronic error comes and goes, so for a usual error the share of an earlier loss is tolerated too. That share is
   * capped, because the earlier loss may have been an outage, which must not excuse another.
   */
  private get toleratedShare(): number {
    const { usualShare, toldShare } = this;
    if (toldShare <= usualShare || this.errors === undefined || this.hasNewError) return usualShare;
    return Math.min(toldShare, RISE.times * usualShare, usualShare + ORDINARY_SHARE * (1 - usualShare));
  }

  private learn(period: Period): void {
    if (period.count === 0 && this.usual.count === 0) return;
    addFading(this.usual, period, computeKeptShare(period.ms, HALF_LIFE_MS.durations));
    if (this.toldShare > 0) this.toldShare *= computeKeptShare(period.ms, HALF_LIFE_MS.rises);
    const { unconfirmed } = this;
    if (unconfirmed !== undefined) {
      addFading<keyof Period>(unconfirmed, { ...period, fingerprint: 0 } as Period);
      if (isPeriod(unconfirmed)) this.confirm(unconfirmed.fingerprint);
    }
    if (period.failed > 0 && this.errors !== undefined)
      this.unconfirmed ??= { ...createPeriod(), fingerprint: computeFingerprint(this.errors.latest.failures) };
  }

  private accept(period: Period): void {
    this.usual = period;
    if (this.errors !== undefined) this.confirm(computeFingerprint(this.errors.leading.failures));
  }

  private confirm(fingerprint: number): void {
    this.knownErrors = [...this.knownErrors.filter((known) => known !== fingerprint), fingerprint].slice(-ERRORS_MAX);
    this.unconfirmed = undefined;
  }
}
