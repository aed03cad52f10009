/**
 * This file finds the good work that one route, handler or whole service loses. Its answers pass two stages, and are
 * learned as usual only if neither holds them. The first asks whether the work arrives at all. The second asks whether
 * the work that arrives is rejected.
 */
import { isFarBelow, type Tally } from '../learning/chance.js';
import { computeKeptShare } from '../learning/fading-sum.js';
import type { Action, Finding } from '../learning/life-cycle.js';
import {
  DRY,
  GROWN_TIMES,
  HALF_LIFE_MS,
  LAST_FAILURE_MS,
  ORDINARY_SHARE,
  PLATEAU,
  SINCE_START_MS,
  STEADY,
  UNUSED,
} from '../policy/index.js';
import { Absence, type AbsenceRules, type Arrivals } from './absence.js';
import type { Circumstances, HurtClients } from './hurt-clients.js';
import type { Loss } from './loss.js';
import { sumSteps } from './plateau.js';
import { REJECTED_FROM, type RejectionRules, type Rejection, RejectedWork } from './rejected-work.js';
import { computeRejectedShare } from './replacement.js';
import { createSteadiness, expectBeside, learnUse, type Steadiness } from './steadiness.js';
import { findLeast, isLoss } from './table.js';
import { Visits } from './visits.js';
import { type Sibling, Takeover } from './takeover.js';
import {
  type AnswerCounts,
  type Answers,
  countEnded,
  createAnswers,
  tallyRefusals,
  UsualAnswers,
} from './usual-answers.js';

const SHORTEST_GAP_MS = findLeast('rejected', 'vanished').ms;
const UNUSED_FROM = findLeast('unused', 'vanished');

/** All series without a gap share this object, which saves memory. */
const NO_ANSWERS: Readonly<Answers> = createAnswers();

/** Holds what a route or handler must know of the rest of its service. */
export interface Company {
  /** This is the time for which the service has had work. */
  readonly workedMs: number;
  listSiblings(): readonly GoodWork[];
  /** This is the time since a process of the service has last started. */
  readonly sinceStartMs: number;
}

export class GoodWork implements Sibling, RejectionRules, Circumstances<Answers> {
  readonly form = 'rejected';
  readonly usual: UsualAnswers;
  /** This is the time since a success was last reported. */
  quietMs = 0;
  goodTotal = 0;
  watchedMs: number;
  /** This is the status code of the redirect that any member has reported most recently. */
  redirect: number | undefined;
  /** Only for a whole service: the rate of its rejections that are known to replace no good work. */
  additionalPerMs = 0;
  clients: HurtClients<Answers> | undefined;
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
  private rejections: RejectedWork | undefined;
  private takeover: Takeover | undefined;

  constructor(
    stored?: AnswerCounts,
    public steadiness?: Steadiness,
    visitSize?: number,
  ) {
    this.usual = new UsualAnswers(stored, new Visits(visitSize));
    this.watchedMs = stored?.ms ?? 0;
  }

  get rejection(): Rejection | undefined {
    const { absence, gap, usual } = this;
    if (!absence?.isOpen || !this.isStray) return this.rejections?.loss;
    const lost = Math.round(this.countAddedStrays());
    const figures = { good: usual.countGood(gap), expected: usual.expectGood(gap.ms), lost };
    return { ...absence.loss, ...figures, isStray: true, isReplaced: true, isRedirect: false, isDoubtful: false };
  }

  /** Describes the work that no longer arrives, although the rest of the service's work does. */
  get unused(): Loss | undefined {
    return this.absence?.isOpen && !this.isStray ? this.absence.loss : undefined;
  }

  /** True while its rejections are those of additional requests. */
  get hasAdditionalRejections(): boolean {
    return this.rejections?.areAdditional === true;
  }

  get isWholeService(): boolean {
    return this.company === undefined;
  }

  get usualShare(): number {
    return this.usual.findUsualShare(tallyRefusals);
  }

  get goodPerMs(): number {
    return this.expectGood(1);
  }

  tally(answers: AnswerCounts): Tally {
    return tallyRefusals(answers);
  }

  areAdditional(rejectedPerMs: number): boolean {
    return this.additionalPerMs >= rejectedPerMs / 2;
  }

  expectGood(ms: number): number {
    return this.usual.expectGood(ms);
  }

  /** `company` is undefined for a whole service. Returns true if a loss has just been accepted as usual. */
  advance(step: Answers, company: Company | undefined): boolean {
    this.company = company;
    this.noteUse(step);
    this.noteVisits(step);
    // During a rejection, work that stays away is part of that trouble.
    if (this.rejections?.isOpen) return this.judgeAnswers(step);
    this.gap = this.gap === NO_ANSWERS ? step : sumSteps([this.gap, step]);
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
      if (gap.ms < Math.max(SHORTEST_GAP_MS, GROWN_TIMES * this.longestPauseMs)) return 'hold';
    }
    return (this.absence ??= new Absence()).advance({ ms: answers.ms, good, expected }, this.absenceRules);
  }

  /** Work that stays away may have been refused before its route, so the earlier row of that form applies first. */
  private get absenceRules(): AbsenceRules {
    const acceptedAfterMs = this.isStray ? Infinity : STEADY.historyMs;
    // Strays are further evidence, so half as many missing visits are enough to look for them.
    const visitSize = Math.max(1, this.usual.visits.size / 2);
    return {
      form: 'rejected',
      acceptedAfterMs,
      visitSize,
      judge: (gap) => this.settleGap(gap),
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

  /** A gap is compared with the visits before it, so it counts only once it has ended without trouble. */
  private noteVisits(step: Answers): void {
    const { visits } = this.usual;
    if (this.absence?.isOpen || this.rejections?.isOpen) return visits.discard();
    if (this.gap === NO_ANSWERS && this.quietMs <= step.ms) visits.endPeriodIfDue();
    visits.add(countEnded(step), step.ms);
  }

  private notePause(steadiness: Steadiness, stepMs: number): void {
    steadiness.longestGapMs = Math.max(steadiness.longestGapMs, this.unusedMs);
    // The pause is capped, because a very long one was an outage or a night, and must not delay the next detection.
    const pauseMs = Math.min(this.unusedMs, SINCE_START_MS / 2);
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
    if (arrivals.ms < SINCE_START_MS) return 'doubtful';
    if (countEnded(this.gap) > 2 * this.usual.countGood(this.gap) && this.gap.failed > 0) return 'explained';
    this.acceptQuiet();
    return 'explained';
  }

  /**
   * Requests that reached no route count against this one only with evidence that they were meant for it: their paths
   * begin like its own, or a process that may lack the route has started just before. A start is weak evidence,
   * because teams release daily, so more visits must be missing since then than chance explains. Otherwise the route is only idle.
   */
  private isReplacedByStrays({ ms }: Readonly<Arrivals>): boolean {
    const { sinceStartMs = Infinity } = this.company ?? {};
    const mayBeRemoved = sinceStartMs <= ms + SINCE_START_MS && sinceStartMs < this.watchedMs && ms <= PLATEAU.ms;
    const { gap, usual } = this;
    const [added, expected] = [this.countAddedStrays(), usual.expectGood(ms)];
    const sinceStart = usual.expectGood(Math.min(ms, sinceStartMs));
    const hasVanishedAtStart = mayBeRemoved && usual.haveVisitsVanished(usual.countGood(gap), sinceStart);
    if (gap.onOwnPath < gap.stray / 2 && !hasVanishedAtStart) return false;
    // Strays that far outnumber the requests of this route must come from some other traffic.
    const isAboutAsMany = added >= Math.max(PLATEAU.least, expected / 2) && !isFarBelow(expected, added);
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
    const share = 1 - good / expected;
    // Work that had been falling already has been moved or given up by degrees.
    const wasFalling = expected < (countEnded(usual.counts) * ms) / usual.counts.ms / 2;
    if (!hasCompany || wasFalling || share <= UNUSED_FROM.share || !isFarBelow(good, least)) return 'usual';
    const taker = this.findTaker(expected / ms, ms);
    if (taker === 'new' || taker === 'known') return ms >= UNUSED.movedMs ? 'usual' : 'doubtful';
    const lastingMs = DRY.timesLongestGap * steadiness.longestGapMs;
    const hasLasted = ms >= lastingMs && isLoss('unused', { evidence: 'vanished', count: expected - good, share, ms });
    if (taker === 'none' && hasLasted && usual.haveVisitsVanished(good, least)) return 'trouble';
    return Math.max(ms, lastingMs) >= PLATEAU.ms ? 'usual' : 'doubtful';
  }

  private findTaker(lostPerMs: number, sinceMs: number): ReturnType<Takeover['findTaker']> {
    const siblings = this.company?.listSiblings().filter((sibling) => sibling !== this) ?? [];
    this.takeover ??= new Takeover(siblings, this.watchedMs, sinceMs);
    return this.takeover.findTaker(siblings, lostPerMs, this.watchedMs);
  }

  /** A temporary redirect may lead to a login page, so it is a move only from a single route to a new one. */
  hasMoved(lostPerMs: number): boolean {
    if (this.company === undefined) return false;
    const taker = this.findTaker(lostPerMs, this.rejections?.held?.ms ?? 0);
    if (taker === undefined || taker === 'none') return taker === undefined;
    if (this.redirect === 301 || this.redirect === 308) return true;
    const isRedirected = (sibling: GoodWork): boolean => sibling !== this && sibling.rejection?.isRedirect === true;
    return taker === 'new' && !this.company.listSiblings().some(isRedirected);
  }

  /** Later strays may have nothing to do with this route, so its loss is forgotten once they have long been rare. */
  private get isAbandoned(): boolean {
    if (!this.absence?.isOpen || !this.isStray) return false;
    return (
      this.gap.ms >= LAST_FAILURE_MS.until && this.countAddedStrays() < ORDINARY_SHARE * this.expectGood(this.gap.ms)
    );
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
    const { usual, clients } = this;
    const sinceRise = clients?.advance(answers, this, this.rejections?.isOpen === true);
    const isSuspect = sinceRise !== undefined || computeRejectedShare(answers, usual) >= REJECTED_FROM.share;
    if (isSuspect && usual.isLearned) this.rejections ??= new RejectedWork(usual, this);
    const { rejections } = this;
    if (rejections === undefined) clients?.forgetLoss();
    else rejections.clients = clients;
    const [action, released] = rejections?.advance(answers, sinceRise) ?? ['learn', answers];
    if (action === 'learn') this.learn(released);
    if (action === 'accept') usual.restart(released);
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
