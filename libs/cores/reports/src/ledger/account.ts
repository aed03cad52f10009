/**
 * This file follows one form of loss in one series, from its onset until it is usual, over or accepted. An account
 * holds work back from learning while more of it is lost than usual, and asks the table whether that is a loss. Each
 * form only says what it counts as lost, what is usual, and which evidence it has.
 */
import { WINDOW_MS } from './window.js';
import { computeTallyShare, exceedsCount, exceedsHistory, type Tally } from '../learning/chance.js';
import { addFading } from '../learning/fading-sum.js';
import { type Action, type Finding, LifeCycle } from '../learning/life-cycle.js';
import {
  ACCEPTED_AFTER_MS,
  FAILURES_MIN,
  HANDFUL,
  HARM_ACCEPTED_AFTER_MS,
  LAST_FAILURE_MS,
  ORDINARY_SHARE,
  OUTAGE_SHARE,
  PERIOD,
  PLATEAU,
  REPLACED,
  SHARE_CHANGED_FROM,
  STOPPED,
  WIDESPREAD,
} from '../policy/index.js';
import type { HurtClients } from './hurt-clients.js';
import type { Form, Loss, Toll } from './loss.js';
import { Plateau, type Step } from './plateau.js';
import { findLeast, isLoss, type Measure } from './table.js';

/** Evidence is measured on the held work, unless it brings figures of its own. */
export type Weighed = Finding | readonly (Pick<Measure, 'evidence'> & Partial<Measure>)[];

const WIDESPREAD_SHARE = findLeast('failed', 'hurt').share;

export abstract class Account<S extends Step> {
  /** This work has ended since the onset, and is not learned yet. */
  held: S | undefined;
  /** This share of the good work is being lost at present. A pause in the loss does not change it. */
  share = 0;
  isWidespread = false;
  clients: HurtClients<S> | undefined;
  toll: Toll | undefined;
  /** True if the loss has seemed to be over, and has come back. */
  protected isInBursts = false;
  protected cycle = new LifeCycle();
  protected readonly plateau: Plateau<S>;
  /** The loss had this share when it was opened. A smaller loss takes more work to show its end. */
  protected openingShare = Infinity;
  /** The loss is over only after a pause of this length, if that is longer than usual. */
  private endingPauseMs = 0;

  constructor(
    readonly form: Form,
    empty: S,
  ) {
    this.plateau = new Plateau(empty, this);
  }

  get isOpen(): boolean {
    return this.cycle.isOpen;
  }

  /** Sums up the latest work, but none from before the share last changed. */
  get latest(): S {
    const { plateau, held } = this;
    return held !== undefined && plateau.total.ms > held.ms ? held : plateau.sumLatest(PERIOD.ms, PLATEAU.count);
  }

  abstract get isLearned(): boolean;

  abstract get usualShare(): number;

  /** Counts the work from before the onset, and how much of it was lost in this form. */
  protected get history(): Tally {
    return { count: 0, failed: 0 };
  }

  /** Work is held back while at least this share of the good work is lost. */
  protected abstract get leastShare(): number;

  /** In the result, `failed` counts the work that is lost in this form. */
  abstract tally(step: S): Tally;

  /** True if the held work has lost more than chance explains. Its onset then no longer moves. */
  protected abstract isBeyondChance(held: S): boolean;

  protected abstract weigh(held: S): Weighed;

  /** Says how many of those who have asked for the `lost` pieces of that work are known to be hurt. */
  protected countHurt(_work: S, _lost: number): number {
    return 0;
  }

  /** Returns the share of the good work that is lost, beyond the usual share. */
  protected measureShare(step: S): number {
    const { usualShare } = this;
    return usualShare === 1 ? 0 : Math.max(0, (computeTallyShare(this.tally(step)) - usualShare) / (1 - usualShare));
  }

  protected measurePresentShare(latest: S): number {
    return this.measureShare(latest);
  }

  protected describe(held: S): Loss {
    const { count, failed } = this.tally(held);
    const lost = Math.round(Math.max(0, failed - this.usualShare * count));
    const figures = { sinceMs: held.ms, good: Math.round(count - failed), lost, share: this.share };
    const { toll, isOpen: isLasting, isWidespread } = this;
    return { ...figures, toll, isLasting, isWidespread, clients: this.clients?.describe(failed, count) };
  }

  /** After this long without lost work, a loss is no longer reported. Rare work may pause for several of its gaps. */
  protected get silenceMsMax(): number {
    const { toll } = this;
    const gapMs = this.isWidespread && toll ? toll.ms / Math.max(1, toll.lost) : 0;
    return Math.max(LAST_FAILURE_MS.until, HANDFUL * gapMs);
  }

  /** Returns what must become of the work that was held, including this step. */
  protected take(step: S, pauseMs: number): readonly [Action, S] {
    const isEstablished = this.isOpen || (this.held !== undefined && this.isBeyondChance(this.held));
    const [wasPaused, beforeMs] = [this.held !== undefined && this.isPaused, this.plateau.total.ms];
    const change = this.plateau.add(step, this.held && !isEstablished ? REPLACED.onsetFrom : SHARE_CHANGED_FROM);
    if (change === 'rise' && wasPaused && isEstablished) this.noteBurst(beforeMs);
    if (this.held === undefined) this.held = { ...step };
    // Ordinary errors may have been held by chance before the loss began. The onset is then the later change.
    else if (change === 'rise' && !isEstablished) this.held = { ...this.plateau.total };
    else addFading(this.held, step);
    this.isWidespread = this.judgeSpread(this.held, step);
    const finding = this.isOpen ? this.judgeEnd(this.held) : this.judge(this.held, pauseMs);
    const { held } = this;
    if (!isEstablished) this.toll &&= Object.assign(this.toll, { lost: 0, count: 0 });
    this.countToll(held);
    const action = this.cycle.advance(finding, step.ms, this.acceptedAfterMs(held));
    if (action !== 'hold') this.release();
    return [action, held];
  }

  /** Opens the loss that distinct clients have shown, with all work since their number began to rise. */
  protected openFor(sinceRise: S): void {
    this.held = { ...sinceRise };
    // A short plateau may be a single visit, or the pause after one. But a loss that goes on at a lower share has fallen.
    const hasFallen = !this.isPaused && this.measureShare(this.plateau.total) < this.measureShare(sinceRise);
    if (sinceRise.ms > this.plateau.total.ms && !hasFallen) this.plateau.restart(sinceRise);
    // Clients come in visits, so the loss is over only once several of them would have come.
    this.endingPauseMs = (STOPPED.missing * sinceRise.ms) / (this.clients?.takeRiseAsLoss() ?? Infinity);
    this.share = this.measureShare(hasFallen ? this.plateau.total : sinceRise);
    this.countToll(this.held);
    this.open(this.held);
  }

  protected open(held: S, lastedMs = held.ms): void {
    this.held = held;
    this.cycle = new LifeCycle('open', lastedMs);
    this.openingShare = this.measureShare(held);
  }

  protected judgeEnd(_held: S): Finding {
    return this.hasStopped(WINDOW_MS) ? 'usual' : 'trouble';
  }

  /** A small loss must fall far, so that it does not come and go. After an outage, a few ordinary errors are no loss. */
  protected get isPaused(): boolean {
    const wasOutage = this.isOpen && this.openingShare > 1 / 2;
    return this.measureShare(this.latest) <= Math.min(this.openingShare / 3, this.leastShare / (wasOutage ? 1 : 2));
  }

  private judge(held: S, pauseMs: number): Finding {
    const heldShare = this.measureShare(held);
    if (heldShare < this.leastShare) return this.judgeSmall(held);
    // A burst that has harmed users is trouble all the same, and must not be learned.
    if (this.hasStopped(pauseMs)) return heldShare >= ORDINARY_SHARE ? 'explained' : 'usual';
    const weighed = this.weigh(held);
    if (typeof weighed === 'string') return weighed;
    const { lost: count, share } = this.describe(held);
    const measure = { count, share, ms: held.ms };
    if (this.isPaused || !weighed.some((own) => isLoss(this.form, { ...measure, ...own }))) return 'doubtful';
    this.openingShare = share;
    return 'trouble';
  }

  protected judgeSmall(_held: S): Finding {
    return 'usual';
  }

  /** Only a step that loses work can make a loss widespread, so that nothing becomes worse after its repair. */
  private judgeSpread(held: S, step: S): boolean {
    if (!this.isWidespread && this.tally(step).failed === 0) return false;
    const { latest } = this;
    if (this.measureShare(latest) < WIDESPREAD.leastShare) return false;
    if (this.isWidespread || this.hurtsMany(held)) return true;
    // A small loss may have grown. Its latest work is tested again and again, so chance must not explain the share.
    const { count } = this.tally(latest);
    return exceedsCount(this.measureShare(latest) * count, WIDESPREAD_SHARE * count) && this.hurtsMany(latest);
  }

  private hurtsMany(work: S): boolean {
    const tally = this.tally(work);
    const share = this.measureShare(work);
    if (share < WIDESPREAD_SHARE || !exceedsHistory(tally, this.history)) return false;
    const count = this.countHurt(work, Math.round(tally.failed - this.usualShare * tally.count));
    return isLoss(this.form, { evidence: 'hurt', count, share, ms: work.ms });
  }

  /** Usual errors go on after a repair, so later work counts only once it has lost more than they explain. */
  private countToll(held: S): void {
    const { count, failed } = this.tally(held);
    if (failed === 0) return;
    const toll = (this.toll ??= { lost: 0, count: 0, ms: 0, agoMs: 0 });
    const [lost, added] = [failed - this.usualShare * count, Math.max(0, count - toll.count)];
    const byChance = FAILURES_MIN * (1 + Math.sqrt(this.usualShare * added));
    const least = toll.count === 0 ? 0 : Math.min(byChance, (added * toll.lost) / toll.count / 4);
    if (lost > toll.lost + least) Object.assign(toll, { lost, count, ms: held.ms });
    toll.agoMs = Math.max(0, held.ms - toll.ms);
  }

  private noteBurst(pauseMs: number): void {
    this.endingPauseMs = Math.max(this.endingPauseMs, 2 * pauseMs);
    this.isInBursts = true;
  }

  /** Also updates the share. */
  private hasStopped(pauseMs: number): boolean {
    const { latest } = this;
    if (!this.isPaused) this.share = this.measurePresentShare(latest);
    const { total } = this.plateau;
    const { count, failed } = this.tally(total);
    const goodMin = Math.max(FAILURES_MIN, Math.min(PLATEAU.count / 2, FAILURES_MIN / this.openingShare));
    const leastMs = Math.max(pauseMs, Math.min(PLATEAU.ms, this.endingPauseMs));
    return this.isPaused && total.ms >= leastMs && count - failed >= goodMin;
  }

  /** An outage is never accepted as usual, and a loss that harms users only after a day. */
  protected acceptedAfterMs(held: S): number {
    if (!this.isOpen || this.share >= OUTAGE_SHARE) return Infinity;
    const harmsUsers = Math.max(this.share, this.measureShare(held)) >= ORDINARY_SHARE;
    return harmsUsers && this.isLearned ? HARM_ACCEPTED_AFTER_MS : ACCEPTED_AFTER_MS;
  }

  private release(): void {
    this.held = this.toll = undefined;
    this.openingShare = Infinity;
    this.share = this.endingPauseMs = 0;
    this.isInBursts = this.isWidespread = false;
    this.clients?.forgetLoss();
  }
}
