/**
 * This file follows the redirects, refusals and error replies of one series, from their rise above the usual share
 * until they are harmless, over or accepted. `replacement.ts` weighs whether they have replaced good work.
 */
import { WINDOW_MS } from '../failing.js';
import { addFading } from '../learning/fading-sum.js';
import { type Action, type Finding, LifeCycle } from '../learning/life-cycle.js';
import {
  DORMANT_MS,
  FAILURES_MIN,
  GROWN_TIMES,
  HARM_ACCEPTED_AFTER_MS,
  REPLACED,
  SHARE_CHANGED_FROM,
  SHARE_COUNT,
  UNUSED,
  VANISHED,
} from '../policy.js';
import type { Rejection } from './loss.js';
import { computeRejectedShare, type Replacement, weighReplacement } from './replacement.js';
import { Stretch } from './stretch.js';
import { type Answers, countEnded, createAnswers, type UsualAnswers } from './usual-answers.js';

export interface RejectionRules {
  /** The loss of a part must last this long. */
  readonly partMs: number;
  /** True if another route has taken over the work that is redirected at the given rate. */
  readonly hasMoved: (lostPerMs: number) => boolean;
  /** True if rejections at the given rate are known to be those of additional requests. */
  readonly areAdditional: (rejectedPerMs: number) => boolean;
}

export class Rejections {
  /** These answers have come since the onset, and are not learned yet. */
  held = createAnswers();
  private readonly cycle = new LifeCycle();
  private stretch: Stretch;
  private replacement: Replacement | undefined;
  /** This is the present share of the good work that is lost. */
  private share = 0;
  private sinceRejectionMs = 0;
  /** Counts the steps since the onset in which members have reported the series. */
  private reportCount = 0;
  /** This is the time for which the rejections have been those of additional requests. */
  private additionalMs = 0;
  /** These were their rate and their share when they were first found to be so. */
  private additional = { perMs: 0, share: 0 };
  /** These stay true until the loss ends, because the usual rate that they rest on grows stale. */
  private wasTotal = false;
  private isCertain = false;

  constructor(private readonly usual: UsualAnswers) {
    this.stretch = new Stretch(usual);
  }

  get isOpen(): boolean {
    return this.cycle.isOpen;
  }

  get areAdditional(): boolean {
    return this.additionalMs > 0 && !this.isOpen;
  }

  /** True once nothing is held or remembered, so that the caller can drop this object. */
  get isCalm(): boolean {
    return this.cycle.phase === 'calm' && this.additionalMs === 0;
  }

  /** While no requests arrive, as at night, an open loss is remembered but not reported. */
  get loss(): Rejection | undefined {
    const { held, replacement, share, usual, isOpen, isRedirect } = this;
    if (replacement === undefined || this.sinceRejectionMs >= DORMANT_MS) return undefined;
    const isLikely = replacement.hasGrown && (replacement.isTotal || replacement.isRetried || replacement.evidence > 0);
    if (!isOpen && !isLikely) return undefined;
    const good = usual.countGood(held);
    const expected = Math.max(good, Math.min(replacement.expected, good + replacement.rejected));
    const figures = { sinceMs: held.ms, good, expected, share, rejected: Math.round(replacement.rejected) };
    return { ...figures, isLasting: isOpen, isStray: false, isRedirect, isDoubtful: !this.isCertain };
  }

  /** Returns what must become of the answers in `held`. They are forgotten at the next call unless they are held. */
  advance(answers: Answers, rules: RejectionRules): Action {
    if (this.cycle.lastedMs === 0) this.reset();
    this.take(answers);
    const replacement = weighReplacement(this.held, this.usual);
    this.share = this.measureShare(replacement);
    const finding = this.isOpen ? this.checkEnd() : this.judge(replacement, rules);
    const isOutage = this.share >= 1 - VANISHED.share;
    const action = this.cycle.advance(finding, answers.ms, isOutage ? Infinity : HARM_ACCEPTED_AFTER_MS);
    this.replacement = action === 'hold' ? replacement : undefined;
    this.wasTotal ||= replacement.isTotal;
    const certainFrom = this.usual.countGood(this.held) === 0 ? REPLACED.evidence : REPLACED.certainFrom;
    this.isCertain ||= replacement.isTotal || replacement.evidence >= certainFrom;
    return action;
  }

  private get isRedirect(): boolean {
    const { held, usual } = this;
    const countAdded = (field: 'redirected' | 'refused'): number =>
      held[field] - (usual.counts[field] * held.ms) / usual.counts.ms;
    return usual.countRejected({ ...held, refused: 0 }) > 0 && countAdded('redirected') > countAdded('refused');
  }

  /** This share includes the usual rejections, so it does not change while those of a scanner are being learned. */
  private get heldShare(): number {
    return this.usual.countRejected(this.held) / countEnded(this.held);
  }

  private reset(): void {
    this.held = createAnswers();
    this.stretch = new Stretch(this.usual);
    this.reportCount = 0;
    this.wasTotal = this.isCertain = false;
  }

  private take(answers: Answers): void {
    const { held, stretch, usual } = this;
    const isEstablished = this.isOpen || this.replacement?.hasGrown === true;
    addFading(held, answers);
    if (countEnded(answers) > 0) this.reportCount += 1;
    this.sinceRejectionMs = usual.countRejected(answers) > 0 ? 0 : this.sinceRejectionMs + answers.ms;
    const hasChanged = stretch.add(answers, isEstablished ? SHARE_CHANGED_FROM : REPLACED.onsetFrom);
    // Ordinary rejections may have been held by chance before the loss began. The onset is then the later change.
    const hasRisen = computeRejectedShare(stretch.total, usual) > computeRejectedShare(held, usual);
    if (hasChanged && hasRisen && !isEstablished) this.held = { ...stretch.total };
  }

  /** With retries, the rejections overstate the loss, so the good work that is left gives its share. */
  private measureShare({ isRetried }: Replacement): number {
    const { stretch, usual } = this;
    const answers = stretch.sumLatest(REPLACED.latestMs, SHARE_COUNT.most);
    const byRejections = computeRejectedShare(answers, usual);
    if (!isRetried) return byRejections;
    return Math.min(byRejections, Math.max(0, 1 - usual.countGood(answers) / usual.expectGood(answers.ms)));
  }

  private judge(replacement: Replacement, rules: RejectionRules): Finding {
    const { held, usual } = this;
    if (computeRejectedShare(held, usual) < REPLACED.share) return this.endAsUsual();
    if (this.hasStopped(REPLACED.share)) return 'explained';
    if (held.ms >= REPLACED.heldMs && !replacement.hasGrown) return this.endAsUsual();
    // This is asked from the start, because the answer takes some time.
    const mayHaveMoved = replacement.hasGrown && this.isRedirect && rules.hasMoved(replacement.rejected / held.ms);
    if (mayHaveMoved) return held.ms >= UNUSED.movedMs ? 'usual' : 'doubtful';
    if (held.ms < VANISHED.successesMs) return 'doubtful';
    // Rejections that replace good work keep their share when the traffic changes. Those of a scanner keep their rate.
    const isInDip = this.hasSameRate() && this.heldShare >= (1 + REPLACED.sameRate) * this.additional.share;
    const isKnownAsAdditional = isInDip || rules.areAdditional(replacement.rejected / held.ms);
    if (isKnownAsAdditional && !replacement.isTotal) return this.restartTest();
    const isReplaced = replacement.isTotal || replacement.isRetried || replacement.evidence >= this.evidenceMin;
    if (isReplaced && replacement.hasGrown && this.isStillReplaced()) return this.judgeSize(replacement, rules);
    return this.judgeAsAdditional(replacement);
  }

  private get evidenceMin(): number {
    // Rejections that have risen and fallen with a burst belong to the usual requests, so the counts need only agree.
    const rejectedPerMs = this.usual.countRejected(this.held) / this.held.ms;
    if (this.hasSameShare() && GROWN_TIMES * rejectedPerMs <= this.additional.perMs) return 0;
    // Each new start of the test is a further chance for a false alarm, so each takes more evidence.
    return REPLACED.evidence + Math.log(1 + this.additionalMs / REPLACED.partMs);
  }

  private hasSameShare(): boolean {
    return this.additionalMs > 0 && Math.abs(this.heldShare / this.additional.share - 1) <= REPLACED.sameRate / 2;
  }

  private hasSameRate(): boolean {
    const { held, usual } = this;
    const expected = this.additional.perMs * held.ms;
    const isSteady = Math.abs(usual.countRejected(held) - expected) <= REPLACED.sameRate * expected;
    return this.additionalMs > 0 && isSteady;
  }

  /** The end of a burst also lowers the good work, but the latest answers then show additional requests. */
  private isStillReplaced(): boolean {
    const latest = this.stretch.sumLatest(Math.max(WINDOW_MS / 2, this.held.ms / 4), SHARE_COUNT.least);
    const { isTotal, isRetried, evidence, rejected } = weighReplacement(latest, this.usual);
    return rejected > 0 && (isTotal || isRetried || evidence > 0 || this.usual.countGood(latest) === 0);
  }

  private judgeSize({ rejected, isTotal, variation }: Replacement, rules: RejectionRules): Finding {
    const { held, stretch, usual } = this;
    // Traffic that has lately varied may dip as far by itself, so a small loss must then outlast such a dip.
    const isWithinVariation = this.share < Math.min(REPLACED.familiarShare, 2 * variation);
    if (isWithinVariation && held.ms < REPLACED.additionalMs) return 'doubtful';
    // The first answers may be from before the onset, so those since the last change may show a total loss sooner.
    const latest = stretch.sumLatest(VANISHED.successesMs, 0);
    const isTotalLately = latest.ms >= VANISHED.successesMs && weighReplacement(latest, usual).isTotal;
    const partMs = this.share < REPLACED.familiarShare ? REPLACED.doubtfulMs : rules.partMs;
    // Rejections that have kept their share through a burst have been this same loss all along.
    const lastedMs = held.ms + (this.hasSameShare() ? this.additionalMs : 0);
    const hasLasted = isTotal || isTotalLately || (lastedMs >= partMs && this.reportCount >= REPLACED.reports);
    return hasLasted && Math.round(rejected) >= REPLACED.count ? 'trouble' : 'doubtful';
  }

  private judgeAsAdditional({ evidence, isTotal }: Replacement): Finding {
    const { held } = this;
    const isAdditional = evidence <= -REPLACED.evidence && !isTotal;
    const isUndecidedForLong = held.ms >= REPLACED.additionalMs && countEnded(held) >= SHARE_COUNT.most;
    return isAdditional || isUndecidedForLong ? this.restartTest() : 'doubtful';
  }

  /** The test starts again, because a burst of traffic at the onset makes a real loss look like additional requests. */
  private restartTest(): Finding {
    const { held, usual } = this;
    if (!this.hasSameRate()) this.additional = { perMs: usual.countRejected(held) / held.ms, share: this.heldShare };
    this.additionalMs += held.ms;
    return this.additionalMs < REPLACED.additionalMs ? 'explained' : 'usual';
  }

  /** A short pause ends no scanner, but the time of its rejections runs down again. */
  private endAsUsual(): Finding {
    this.additionalMs = Math.max(0, Math.min(this.additionalMs, REPLACED.additionalMs) - this.held.ms);
    return 'usual';
  }

  private hasStopped(shareMax: number): boolean {
    const { total } = this.stretch;
    return total.ms >= WINDOW_MS && this.usual.countGood(total) >= FAILURES_MIN && this.share < shareMax;
  }

  private checkEnd(): Finding {
    const { stretch, usual } = this;
    const latest = stretch.sumLatest(REPLACED.latestMs, REPLACED.count);
    // A scanner may go on after the repair of an outage. The good work is then back, although the share is still high.
    const isGoodWorkBack =
      this.wasTotal &&
      latest.ms >= WINDOW_MS &&
      usual.countGood(latest) >= Math.max(REPLACED.count, usual.expectGood(latest.ms));
    return isGoodWorkBack || this.hasStopped(REPLACED.share / 2) ? 'usual' : 'trouble';
  }
}
