/**
 * This file is the account of redirects, refusals and error replies. They are a loss only if they have replaced good
 * work, which `replacement.ts` weighs, or if they hurt many clients. Otherwise they are those of additional requests.
 */
import { WINDOW_MS } from './window.js';
import { computeDriftVariance, computeTallyShare, isFarBelow, type Tally } from '../learning/chance.js';
import type { Action, Finding } from '../learning/life-cycle.js';
import { GROWN_TIMES, OUTAGE_SHARE, PERIOD, PLATEAU, REPLACED, RETRIES, RISE, UNUSED } from '../policy/index.js';
import { Account, type Weighed } from './account.js';
import type { Loss } from './loss.js';
import { countAddedRejections, type Replacement, weighReplacement } from './replacement.js';
import { findLeast } from './table.js';
import { type Answers, countEnded, createAnswers, tallyRefusals, type UsualAnswers } from './usual-answers.js';

export interface Rejection extends Loss {
  /** This much work would usually have ended well. It is less than the good and the lost work if clients retry. */
  readonly expected: number;
  /** True if the agent counts the answers under no route or under another route, not under this one. */
  readonly isStray: boolean;
  readonly isRedirect: boolean;
  /** True if the good work has fallen by about as much. Otherwise only the number of hurt clients shows the loss. */
  readonly isReplaced: boolean;
}

/** Holds what only the owner of an account knows. */
export interface RejectionRules {
  readonly isWholeService: boolean;
  /** True if another route has taken over the work that is redirected at the given rate. */
  hasMoved(lostPerMs: number): boolean;
  /** True if rejections at the given rate are known to be those of additional requests. */
  areAdditional(rejectedPerMs: number): boolean;
}

export const REJECTED_FROM = findLeast('rejected', 'replaced');
const OF_NEARLY_ALL = findLeast('rejected', 'vanished');
const OF_CLIENTS = findLeast('rejected', 'clients');

export class RejectedWork extends Account<Answers> {
  private replacement: Replacement | undefined;
  private sinceRejectionMs = 0;
  /** Counts the steps since the onset in which members have reported the series. */
  private reportCount = 0;
  /** This is the time for which the rejections have been those of additional requests. */
  private additionalMs = 0;
  /** These were their rate and their share when they were first found to be so. */
  private additional = { perMs: 0, share: 0 };
  /** These stay true until the loss ends, because the usual rate that they rest on grows stale. */
  private wasTotal = false;
  private wasReplaced = false;
  private isCertain = false;
  /** True if the clients of refusals have shown the loss. Redirects then count as good work. */
  private isOfClients = false;

  constructor(
    private readonly usual: UsualAnswers,
    private readonly rules: RejectionRules,
  ) {
    super('rejected', createAnswers());
  }

  get isLearned(): boolean {
    return this.usual.isLearned;
  }

  get usualShare(): number {
    return this.usual.findUsualShare((counts) => this.tally(counts));
  }

  get areAdditional(): boolean {
    return this.additionalMs > 0 && !this.isOpen;
  }

  /** True once nothing is held or remembered, so that the caller can drop this object. */
  get isCalm(): boolean {
    return this.held === undefined && this.additionalMs === 0;
  }

  /** While no requests arrive, as at night, an open loss is remembered but not reported. */
  get loss(): Rejection | undefined {
    const { held, replacement, isOpen, isRedirect } = this;
    if (held === undefined || replacement === undefined) return undefined;
    const { hasGrown, isTotal, isRetried, evidence } = replacement;
    const isLikely = hasGrown && (isTotal || isRetried || evidence > 0) && !this.hurtsFew(held);
    if (this.sinceRejectionMs >= this.silenceMsMax || (!isOpen && !isLikely && !this.isWidespread)) return undefined;
    const loss = { ...this.describe(held), good: Math.round(this.usual.countGood(held)) };
    const expected = Math.max(loss.good, Math.min(replacement.expected, loss.good + loss.lost));
    const isReplaced = this.wasReplaced || !this.isOfClients;
    return { ...loss, expected, isReplaced, isStray: false, isRedirect, isDoubtful: !this.isCertain };
  }

  tally(answers: Omit<Answers, 'ofService' | 'onOwnPath'>): Tally {
    return this.isOfClients ? tallyRefusals(answers) : this.usual.tallyRejections(answers);
  }

  /** Returns what must become of the answers that were held. `sinceRise` is given if clients show a loss. */
  advance(answers: Answers, sinceRise: Answers | undefined): readonly [Action, Answers] {
    if (this.held === undefined) this.reset();
    if (countEnded(answers) > 0) this.reportCount += 1;
    this.sinceRejectionMs = this.tally(answers).failed > 0 ? 0 : this.sinceRejectionMs + answers.ms;
    const outcome = this.take(answers, WINDOW_MS);
    const isOpenedByClients = sinceRise !== undefined && !this.isOpen;
    if (isOpenedByClients) {
      this.isOfClients = true;
      this.openFor(sinceRise);
    }
    if (this.held === undefined) return outcome;
    this.replacement = weighReplacement(this.held, this.usual);
    this.noteCertainty(this.held, this.replacement);
    return isOpenedByClients ? ['hold', this.held] : outcome;
  }

  /** The usual answers fade within minutes, so on a rare route only those that were counted with clients go back far. */
  protected override get history(): Tally {
    const count = Math.max(countEnded(this.usual.counts), this.clients?.usual.count ?? 0);
    return { count, failed: this.usualShare * count };
  }

  /** Where clients are not known, it takes more refusals, and a sign that they are not the retries of one client. */
  protected override countHurt(work: Answers, lost: number): number {
    const { count, failed } = this.tally(this.held ?? work);
    const hurt = this.clients?.estimateHurt(failed, count);
    if (this.isRedirect) return 0;
    if (hurt !== undefined) return Math.min(hurt, lost);
    const mayBeRetries = work.ms < RETRIES.lastingMs && (this.replacement?.evidence ?? 0) <= 0;
    return lost < REJECTED_FROM.count || mayBeRetries ? 0 : lost;
  }

  protected get leastShare(): number {
    return REJECTED_FROM.share;
  }

  /** With retries, the rejections overstate the loss, so the good work that is left gives its share. */
  protected override measurePresentShare(latest: Answers): number {
    const byRejections = this.measureShare(latest);
    if (this.isOfClients || !this.replacement?.isRetried) return byRejections;
    return Math.min(byRejections, Math.max(0, 1 - this.usual.countGood(latest) / this.usual.expectGood(latest.ms)));
  }

  protected isBeyondChance(): boolean {
    return this.replacement?.hasGrown === true;
  }

  /** A short pause ends no scanner, but the time of its rejections runs down again. */
  protected override judgeSmall(held: Answers): Finding {
    this.additionalMs = Math.max(0, Math.min(this.additionalMs, PLATEAU.ms) - held.ms);
    return 'usual';
  }

  protected weigh(held: Answers): Weighed {
    if (this.refusesNearlyAll(held)) return [{ evidence: 'hurt' }];
    const replacement = weighReplacement(held, this.usual);
    const { hasGrown, rejected } = replacement;
    if (held.ms >= REPLACED.heldMs && !hasGrown && !this.isWidespread) return this.judgeSmall(held);
    // This is asked from the start, because the answer takes some time.
    if (hasGrown && this.isRedirect && this.rules.hasMoved(rejected / held.ms))
      return held.ms >= UNUSED.movedMs ? 'usual' : 'doubtful';
    return held.ms < OF_NEARLY_ALL.ms ? 'doubtful' : this.weighAsAdditional(held, replacement);
  }

  /** A scanner may go on after the repair of an outage. The good work is then back, although the share is still high. */
  protected override judgeEnd(held: Answers): Finding {
    const { usual } = this;
    const latest = this.plateau.sumLatest(PERIOD.ms, REJECTED_FROM.count);
    const isGoodWorkBack = usual.countGood(latest) >= Math.max(REJECTED_FROM.count, usual.expectGood(latest.ms));
    return this.wasTotal && latest.ms >= WINDOW_MS && isGoodWorkBack ? 'usual' : super.judgeEnd(held);
  }

  private get isRedirect(): boolean {
    const { held, usual } = this;
    if (held === undefined || this.isOfClients) return false;
    const countAdded = (field: 'redirected' | 'refused'): number =>
      held[field] - (usual.counts[field] * held.ms) / usual.counts.ms;
    return usual.countRejected({ ...held, refused: 0 }) > 0 && countAdded('redirected') > countAdded('refused');
  }

  /**
   * True if those who are refused come about as often as the usual clients, and nearly nobody succeeds any more. A swarm
   * comes far more often, so it is not mistaken for them while the usual clients pause.
   */
  private refusesNearlyAll(work: Answers): boolean {
    const { usual } = this;
    const hurt = this.isWidespread && !this.rules.isWholeService ? this.describe(work).clients?.hurt : undefined;
    if (hurt === undefined) return false;
    const expected = usual.expectGood(work.ms);
    const isUsualDemand = Math.min(this.tally(work).failed, hurt * usual.visits.size) <= RISE.times * expected;
    const isGone = this.measureShare(work) >= OUTAGE_SHARE && isFarBelow(usual.countGood(work), expected);
    return isUsualDemand && isGone && countAddedRejections(work, usual) >= expected / 2;
  }

  /** Only missing visits make a loss certain. If nothing at all has ended well, less evidence is enough. */
  private noteCertainty(held: Answers, { isTotal, evidence, expected }: Replacement): void {
    const { usual } = this;
    const good = usual.countGood(held);
    // The evidence allows for the drift of the traffic already, which is all that varies on a busy route.
    const variance = Math.max(1, usual.visits.size / computeDriftVariance(expected));
    const isProven = evidence >= (good === 0 ? 1 : 2 * variance) * REPLACED.evidence;
    const isNearlyAll = this.refusesNearlyAll(held);
    this.wasTotal ||= isTotal;
    this.wasReplaced ||= isTotal || isNearlyAll || evidence >= REPLACED.evidence;
    this.isCertain ||= isProven || isNearlyAll || (isTotal && (good === 0 || usual.haveVisitsVanished(good, expected)));
  }

  private reset(): void {
    this.plateau.restart(createAnswers());
    this.replacement = undefined;
    this.reportCount = 0;
    this.wasTotal = this.wasReplaced = this.isCertain = this.isOfClients = false;
  }

  private hurtsFew(held: Answers): boolean {
    const { count, failed } = this.tally(held);
    return (this.clients?.describe(failed, count)?.ofMany ?? Infinity) < OF_CLIENTS.count;
  }

  /** This share includes the usual rejections, so it does not change while those of a scanner are being learned. */
  private measureWhole(held: Answers): number {
    return computeTallyShare(this.tally(held));
  }

  private findEvidenceMin(held: Answers): number {
    // Rejections that have risen and fallen with a burst belong to the usual requests, so the counts need only agree.
    if (this.hasSameShare(held) && (GROWN_TIMES * this.tally(held).failed) / held.ms <= this.additional.perMs) return 0;
    // Each new start of the test is a further chance for a false alarm, so each takes more evidence.
    return REPLACED.evidence + Math.log(1 + this.additionalMs / PERIOD.ms);
  }

  private hasSameShare(held: Answers): boolean {
    const change = Math.abs(this.measureWhole(held) / this.additional.share - 1);
    return this.additionalMs > 0 && change <= REPLACED.sameRate / 2;
  }

  private hasSameRate(held: Answers): boolean {
    const expected = this.additional.perMs * held.ms;
    return this.additionalMs > 0 && Math.abs(this.tally(held).failed - expected) <= REPLACED.sameRate * expected;
  }

  /** The end of a burst also lowers the good work, but the latest answers then show additional requests. */
  private isStillReplaced(held: Answers): boolean {
    const latest = this.plateau.sumLatest(Math.max(WINDOW_MS / 2, held.ms / 4), PLATEAU.least);
    const { isTotal, isRetried, evidence, rejected } = weighReplacement(latest, this.usual);
    return rejected > 0 && (isTotal || isRetried || evidence > 0 || this.usual.countGood(latest) === 0);
  }

  private weighAsAdditional(held: Answers, replacement: Replacement): Weighed {
    const { hasGrown, isTotal, isRetried, evidence, rejected } = replacement;
    // Rejections that replace good work keep their share when the traffic changes. Those of a scanner keep their rate.
    const isInDip =
      this.hasSameRate(held) && this.measureWhole(held) >= (1 + REPLACED.sameRate) * this.additional.share;
    if ((isInDip || this.rules.areAdditional(rejected / held.ms)) && !isTotal) return this.restartTest(held);
    const isReplaced = isTotal || isRetried || evidence >= this.findEvidenceMin(held);
    if (this.hurtsFew(held) && isTotal) return [{ evidence: 'few-clients' }];
    if (isReplaced && hasGrown && !this.hurtsFew(held) && this.isStillReplaced(held))
      return this.weighReplaced(held, replacement);
    const isUndecidedForLong = held.ms >= PLATEAU.ms && countEnded(held) >= PLATEAU.count;
    return (evidence <= -REPLACED.evidence && !isTotal) || isUndecidedForLong ? this.restartTest(held) : 'doubtful';
  }

  private weighReplaced(held: Answers, { isTotal, variation }: Replacement): Weighed {
    // Traffic that has lately varied may dip as far by itself, so a small loss must then outlast such a dip.
    if (this.share < Math.min(REPLACED.familiarShare, 2 * variation) && held.ms < PLATEAU.ms) return 'doubtful';
    // The first answers may be from before the onset, so those since the last change may show a total loss sooner.
    const latest = this.plateau.sumLatest(OF_NEARLY_ALL.ms, 0);
    if (isTotal || (latest.ms >= OF_NEARLY_ALL.ms && weighReplacement(latest, this.usual).isTotal))
      return [{ evidence: 'vanished', share: 1 }];
    // Members report in turns, so one step may lack some of them.
    if (this.reportCount < REPLACED.reports) return 'doubtful';
    // Rejections that have kept their share through a burst have been this same loss all along.
    const ms = held.ms + (this.hasSameShare(held) ? this.additionalMs : 0);
    return [{ evidence: this.rules.isWholeService ? 'spread' : 'replaced', ms }];
  }

  /** The test starts again, because a burst of traffic at the onset makes a real loss look like additional requests. */
  private restartTest(held: Answers): Finding {
    if (!this.hasSameRate(held))
      this.additional = { perMs: this.tally(held).failed / held.ms, share: this.measureWhole(held) };
    this.additionalMs += held.ms;
    return this.additionalMs < PLATEAU.ms ? 'explained' : 'usual';
  }
}
