/**
 * This file finds the good work that one route, handler or whole service loses. Its answers pass two stages, and are
 * learned as usual only if neither holds them. The first asks whether the work arrives at all. The second asks whether
 * the work that arrives is rejected.
 */
import { hasVanished, isFarBelow } from '../learning/chance.js';
import { computeKeptShare } from '../learning/fading-sum.js';
import type { Action, Finding } from '../learning/life-cycle.js';
import {
  DORMANT_MS,
  DRY,
  GROWN_TIMES,
  HALF_LIFE_MS,
  REPLACED,
  SHARE_COUNT,
  STEADY,
  UNUSED,
  VANISHED,
} from '../policy.js';
import { Absence, type AbsenceRules, type Arrivals } from './absence.js';
import type { Loss, Rejection } from './loss.js';
import { type RejectionRules, Rejections } from './rejections.js';
import { computeRejectedShare } from './replacement.js';
import { createSteadiness, expectBeside, learnUse, type Steadiness } from './steadiness.js';
import { type Sibling, Takeover } from './takeover.js';
import {
  type AnswerCounts,
  type Answers,
  countEnded,
  createAnswers,
  sumAnswers,
  UsualAnswers,
} from './usual-answers.js';

/** All series without a gap share this object, which saves memory. */
const NO_ANSWERS: Readonly<Answers> = createAnswers();

/** Holds what a route or handler must know of the rest of its service. */
export interface Company {
  /** This is the time for which the service has had work. */
  readonly workedMs: number;
  listSiblings(): readonly GoodWork[];
  /** True if a process of the service has started within this time, and so may have come without a route. */
  hasStartedWithin(ms: number): boolean;
}

export class GoodWork implements Sibling {
  readonly usual: UsualAnswers;
  /** This is the time since a success was last reported. */
  quietMs = 0;
  goodTotal = 0;
  watchedMs: number;
  /** This is the status code of the redirect that any member has reported most recently. */
  redirect: number | undefined;
  /** Only for a whole service: the rate of its rejections that are known to replace no good work. */
  additionalPerMs = 0;
  private company: Company | undefined;
  /** This exists only during a gap that is longer than the usual pauses between reports, which saves memory. */
  private absence: Absence | undefined;
  /** These answers have come since the work last arrived at about its usual rate. */
  private gap: Readonly<Answers> = NO_ANSWERS;
  /** True if the open absence comes with rejections that belong to no route. */
  private isStray = false;
  /** This is the time since the series was last used, counting only the time in which the rest of its service was. */
  private unusedMs = 0;
  /** This is the longest recent time between two reports, which agents send in turns. */
  private longestPauseMs = 0;
  private rejections: Rejections | undefined;
  private takeover: Takeover | undefined;

  constructor(
    stored?: AnswerCounts,
    public steadiness?: Steadiness,
  ) {
    this.usual = new UsualAnswers(stored);
    this.watchedMs = stored?.ms ?? 0;
  }

  get rejection(): Rejection | undefined {
    const { absence, gap, usual } = this;
    if (!absence?.isOpen || !this.isStray) return this.rejections?.loss;
    const rejected = Math.round(this.countAddedStrays());
    const figures = { good: usual.countGood(gap), expected: usual.expectGood(gap.ms), rejected };
    return { ...absence.loss, ...figures, isStray: true, isRedirect: false, isDoubtful: false };
  }

  /** Describes the work that no longer arrives, although the rest of the service's work does. */
  get absent(): Loss | undefined {
    return this.absence?.isOpen && !this.isStray ? this.absence.loss : undefined;
  }

  /** True while its rejections are those of additional requests. */
  get hasAdditionalRejections(): boolean {
    return this.rejections?.areAdditional === true;
  }

  expectGood(ms: number): number {
    return this.usual.expectGood(ms);
  }

  /** `company` is undefined for a whole service. Returns true if a loss has just been accepted as usual. */
  advance(step: Answers, company: Company | undefined): boolean {
    this.company = company;
    this.noteUse(step);
    // During a rejection, work that stays away is part of that trouble.
    if (this.rejections?.isOpen) return this.judgeAnswers(step);
    this.gap = this.gap === NO_ANSWERS ? step : sumAnswers([this.gap, step]);
    const action = this.judgeArrivals(step);
    if (action === 'hold') {
      if (this.isAbandoned) this.forgetGap();
      return false;
    }
    if (action === 'accept') this.acceptQuiet();
    const isAccepted = action === 'learn' ? this.judgeAnswers(this.gap) : action === 'accept';
    this.endGap(action === 'discard');
    return isAccepted;
  }

  private judgeArrivals(step: Answers): Action {
    const { gap, usual } = this;
    const answers = this.absence === undefined ? gap : step;
    const [good, expected] = [countEnded(answers), usual.expectAtLeast(countEnded, answers.ms)];
    if (this.absence === undefined) {
      if (!isFarBelow(good, expected)) return 'learn';
      if (gap.ms < Math.max(VANISHED.successesMs, GROWN_TIMES * this.longestPauseMs)) return 'hold';
    }
    return (this.absence ??= new Absence()).advance({ ms: answers.ms, good, expected }, this.absenceRules);
  }

  private get isWholeService(): boolean {
    return this.company === undefined;
  }

  private get absenceRules(): AbsenceRules {
    const acceptedAfterMs = this.isStray ? Infinity : STEADY.historyMs;
    return {
      share: VANISHED.share,
      lastingMs: VANISHED.successesMs,
      acceptedAfterMs,
      judge: (gap) => this.settleGap(gap),
    };
  }

  private get rejectionRules(): RejectionRules {
    return {
      partMs: this.isWholeService ? REPLACED.doubtfulMs : REPLACED.partMs,
      hasMoved: (lostPerMs) => this.hasMoved(lostPerMs),
      areAdditional: (rejectedPerMs) => this.additionalPerMs >= rejectedPerMs / 2,
    };
  }

  private noteUse(step: Answers): void {
    const { company, usual } = this;
    const good = usual.countGood(step);
    this.goodTotal += good;
    this.watchedMs += step.ms;
    this.quietMs = good > 0 ? 0 : this.quietMs + step.ms;
    if (company === undefined) return;
    this.steadiness ??= createSteadiness(company.workedMs <= DRY.steadyMs && this.watchedMs === step.ms);
    if (countEnded(step) === 0) {
      if (step.ofService > 0) this.unusedMs += step.ms;
      return;
    }
    if (!this.absence?.isOpen) this.notePause(this.steadiness, step.ms);
    this.unusedMs = 0;
  }

  private notePause(steadiness: Steadiness, stepMs: number): void {
    steadiness.longestGapMs = Math.max(steadiness.longestGapMs, this.unusedMs);
    // The pause is capped, because a very long one was an outage or a night, and must not delay the next detection.
    const pauseMs = Math.min(this.unusedMs, VANISHED.replacedWithinMs / 2);
    const keptShare = computeKeptShare(this.unusedMs + stepMs, HALF_LIFE_MS.load);
    this.longestPauseMs = Math.max(pauseMs, keptShare * this.longestPauseMs);
  }

  /**
   * Decides why the work is missing, and keeps the answer. Work that is rejected before its route is marked as stray.
   * Work that has stopped is trouble. Traffic that has only fallen becomes the usual.
   */
  private settleGap(arrivals: Readonly<Arrivals>): Finding {
    this.isStray = this.isReplacedByStrays(arrivals);
    if (this.isStray) return 'trouble';
    const finding = this.judgeUse(arrivals);
    if (finding !== 'usual') return finding;
    // Rejections outside the route may begin a little later, so a fall is not learned at once.
    if (arrivals.ms < VANISHED.replacedWithinMs) return 'doubtful';
    if (countEnded(this.gap) > 2 * this.usual.countGood(this.gap) && this.gap.failed > 0) return 'explained';
    this.acceptQuiet();
    return 'explained';
  }

  /**
   * Requests that reached no route count against this one only with evidence that they were meant for it: their paths
   * begin like its own, or a process has started just before. Otherwise the route is only idle, as between two visits.
   */
  private isReplacedByStrays({ ms }: Readonly<Arrivals>): boolean {
    const isMeant =
      this.gap.onOwnPath >= this.gap.stray / 2 || this.company?.hasStartedWithin(ms + VANISHED.replacedWithinMs);
    if (!isMeant) return false;
    const [added, expected] = [this.countAddedStrays(), this.usual.expectGood(ms)];
    // Strays that far outnumber the requests of this route must come from some other traffic.
    const isAboutAsMany = added >= Math.max(SHARE_COUNT.least, expected / 2) && !isFarBelow(expected, added);
    return isAboutAsMany && ms >= 2 * this.longestPauseMs;
  }

  /** Returns 0 unless there are clearly more than usual. */
  private countAddedStrays(): number {
    const usualCount = this.usual.expectAtLeast(({ stray }) => stray, this.gap.ms);
    return this.gap.stray >= GROWN_TIMES * usualCount ? this.gap.stray - usualCount : 0;
  }

  /** Finds trouble if a steady series has stopped while the rest goes on, and no other series has taken its place. */
  private judgeUse({ ms, good, expected }: Readonly<Arrivals>): Finding {
    const { gap, steadiness, usual } = this;
    if (steadiness === undefined || steadiness.unprovenMs > 0) return 'usual';
    const usualOthers = ((usual.lately.ofService - usual.countGood(usual.lately)) * ms) / usual.lately.ms;
    const others = gap.ofService - usual.countGood(gap);
    const hasCompany =
      usualOthers >= Math.min(UNUSED.company.share * expected, UNUSED.company.perMs * ms) && others >= usualOthers / 2;
    const least = Math.min(expected, expectBeside(steadiness, others));
    // Work that had been falling already has been moved or given up by degrees.
    const wasFalling = expected < (countEnded(usual.counts) * ms) / usual.counts.ms / 2;
    if (!hasCompany || wasFalling || good >= STEADY.share * expected || !isFarBelow(good, least)) return 'usual';
    const taker = this.findTaker(expected / ms, ms);
    if (taker === 'new' || taker === 'known') return ms >= UNUSED.movedMs ? 'usual' : 'doubtful';
    const lastingMs = Math.max(UNUSED.lastingMs, DRY.timesLongestGap * steadiness.longestGapMs);
    if (taker === 'none' && ms >= lastingMs && hasVanished(good, least)) return 'trouble';
    return Math.max(ms, lastingMs) >= UNUSED.longestMs ? 'usual' : 'doubtful';
  }

  private findTaker(lostPerMs: number, sinceMs: number): ReturnType<Takeover['findTaker']> {
    const siblings = this.company?.listSiblings().filter((sibling) => sibling !== this) ?? [];
    this.takeover ??= new Takeover(siblings, this.watchedMs, sinceMs);
    return this.takeover.findTaker(siblings, lostPerMs, this.watchedMs);
  }

  /** A temporary redirect may lead to a login page, so it is a move only from a single route to a new one. */
  private hasMoved(lostPerMs: number): boolean {
    if (this.company === undefined) return false;
    const taker = this.findTaker(lostPerMs, this.rejections?.held.ms ?? 0);
    if (taker === undefined || taker === 'none') return taker === undefined;
    if (this.redirect === 301 || this.redirect === 308) return true;
    const isRedirected = (sibling: GoodWork): boolean => sibling !== this && sibling.rejection?.isRedirect === true;
    return taker === 'new' && !this.company.listSiblings().some(isRedirected);
  }

  /** Later strays may have nothing to do with this route, so its loss is forgotten once they have long been rare. */
  private get isAbandoned(): boolean {
    if (!this.absence?.isOpen || !this.isStray) return false;
    return this.gap.ms >= DORMANT_MS && this.countAddedStrays() < STEADY.share * this.expectGood(this.gap.ms);
  }

  private forgetGap(): void {
    this.acceptQuiet();
    this.endGap(false);
  }

  private acceptQuiet(): void {
    const { gap, steadiness, usual } = this;
    usual.restart(gap);
    this.rejections = undefined;
    if (steadiness !== undefined) learnUse(steadiness, usual.lately, 0);
  }

  private endGap(wasTrouble: boolean): void {
    this.gap = NO_ANSWERS;
    this.absence = undefined;
    if (wasTrouble) this.quietMs = 0;
    this.isStray = false;
    if (this.rejections === undefined) this.takeover = undefined;
  }

  private judgeAnswers(answers: Answers): boolean {
    const { usual } = this;
    const isSuspect = usual.isLearned && computeRejectedShare(answers, usual) >= REPLACED.share;
    if (isSuspect) this.rejections ??= new Rejections(usual);
    const { rejections } = this;
    const action = rejections?.advance(answers, this.rejectionRules) ?? 'learn';
    if (action === 'learn') this.learn(rejections?.held ?? answers);
    if (action === 'accept' && rejections !== undefined) usual.restart(rejections.held);
    if (action !== 'hold') this.takeover = undefined;
    if (rejections?.isCalm || action === 'accept') this.rejections = undefined;
    return action === 'accept';
  }

  private learn(answers: Answers): void {
    const { steadiness, usual } = this;
    // If successes are missing because the work fails, other rules report that, and the successes are still expected.
    const good = usual.countGood(answers);
    if (answers.failed > good && isFarBelow(good, usual.expectGood(answers.ms))) return;
    usual.learn(answers);
    if (steadiness !== undefined && countEnded(answers) > 0) learnUse(steadiness, usual.lately, answers.ms);
  }
}
