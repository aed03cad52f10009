/** How often some work or some calls usually fail, with which errors, and whether that has risen for minutes. */
import type { Failures } from '@muster/contracts';
import { fnv1a } from '@muster/membership';
import { type Figures, sumOf, WINDOW_MS } from '../failing.js';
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
import { compareShares, exceedsShare, grownShareOf } from './chance.js';
import { LeadingError } from './leading-error.js';
import { failedShareOf, noPeriod, type Period, Plateau, totalOf } from './plateau.js';

/** What outlives a restart. */
export interface FailureState {
  usual: Period;
  /** From the first high period on, the oldest first. They are learned only once no rise has followed. */
  held: Period[];
  /** For how long the rise has lasted. */
  risenMs: number;
  /** The fingerprints of the errors in `usual`, the newest last. */
  errors: number[];
  /** The highest share of a rise that was told. It fades within weeks. */
  toldShare: number;
}

/** The periods since the first high one, together. */
export interface Rise extends Readonly<Period> {
  readonly usualShare: number;
  /** The share without the worst burst, so that one outage among them does not count, and recurring failures do. */
  readonly steadyShare: number;
  /** The lowest share of the last few periods. */
  readonly latestShare: number;
  /** It has never been seen to fail less. */
  readonly isFromStart: boolean;
  readonly isLasting: boolean;
}

const ERRORS_MAX = 8;
/** A share that was measured on little work may be too low by so many failures. */
const UNSEEN_FAILURES = 2;

/** Without the line, which the next version moves. */
const fingerprintOf = ({ class: known, code, at = '' }: Failures): number =>
  fnv1a([known, code, at.replace(/:\d+/, '')].join());

/** A burst is a run of periods that fail clearly more than `share`. */
function omitWorstBurst(periods: readonly Period[], share: number): Period[] {
  let [worst, run]: [Period[], Period[]] = [[], []];
  for (const period of periods) {
    run = failedShareOf(period) >= grownShareOf(share) ? [...run, period] : [];
    if (totalOf(run).failed > totalOf(worst).failed) worst = run;
  }
  return periods.filter((period) => !worst.includes(period));
}

export class FailureShare {
  private sinceFailureMs = 0;
  private sinceFailureCount = 0;
  private readonly ofStep = new LeadingError();
  private readonly ofCurrent = new LeadingError();
  private readonly ofHeld = new LeadingError();
  /** Each of the last steps with failures has one vote, so that a single other error does not take the lead. */
  private readonly ofLate = new LeadingError();
  private latest: Failures | undefined;
  /** The failures since a member has last reported the error of the held periods. */
  private failedOtherwise = 0;
  /** The error of the last learned period. It may be the start of an incident, until another period is learned. */
  private unconfirmed: number | undefined;
  private current = noPeriod();
  /** During a rise: what has passed since its failures last kept their pace. */
  private lull = noPeriod();
  /** The pace that a lull is measured against. The periods of the lull itself would lower it, and delay the end. */
  private shareBeforeLull = 0;
  private readonly plateau = new Plateau();

  /** `firstShareMax`: up to this share, the first failures that are seen count as usual. */
  constructor(
    readonly state: FailureState = { usual: noPeriod(), held: [], risenMs: 0, errors: [], toldShare: 0 },
    private readonly firstShareMax = ORDINARY_SHARE,
  ) {}

  get usualShare(): number {
    return failedShareOf(this.state.usual);
  }

  /** The commonest error of late. In a rise each period has one vote, so that a short outage is not taken for its cause. */
  get leading(): Failures | undefined {
    const ofHeld = this.state.held.length >= RISE.until ? this.ofHeld.error : undefined;
    // An error has been replaced once many failures of the present share have had another.
    const isReplaced = Math.min(this.failedOtherwise, this.plateau.total.failed) >= STOPPED.missing;
    return ofHeld !== undefined && isReplaced ? this.ofLate.error : (ofHeld ?? this.ofLate.error ?? this.latest);
  }

  /** The error that a member has last reported. */
  get latestError(): Failures | undefined {
    return this.latest;
  }

  /** The work that is not learned yet. */
  get recent(): Period {
    return totalOf([...this.state.held, this.current]);
  }

  get rise(): Rise | undefined {
    const { held, risenMs, usual } = this.state;
    if (held.length < RISE.until || this.sinceFailureMs > LAST_FAILURE_MS.until) return undefined;
    if (held.filter((one) => this.isHigh(one)).length < RISE.until) return undefined;
    const [total, shares] = [totalOf(held), held.map(failedShareOf)];
    const median = shares.toSorted((a, b) => a - b)[shares.length >> 1] ?? 0;
    const presentShare = Math.max(shares.at(-1) ?? 0, failedShareOf(this.plateau.total));
    return {
      ...total,
      usualShare: this.usualShare,
      steadyShare: failedShareOf(totalOf(omitWorstBurst(held, Math.min(median, presentShare)))),
      latestShare: Math.min(...shares.slice(-RISE.until)),
      isFromStart: usual.count === 0,
      isLasting: risenMs > 0,
    };
  }

  /** The work since the share last changed, if that share is high. It shows that failures go on before a rise can. */
  get ongoing(): Rise | undefined {
    const { level } = this;
    // It takes half as much to stay high as to become so.
    const total = this.plateau.findExcess((level + grownShareOf(level)) / 2);
    // Single failures with a usual error happen at any time.
    const failedMin = this.latest !== undefined && this.isKnown(this.latest) ? FAILURES_MIN : 1;
    if (total.failed < failedMin || this.sinceFailureMs > LAST_FAILURE_MS.until) return undefined;
    const share = failedShareOf(total);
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

  /** Whether nothing has failed since the share last fell. */
  get isCalm(): boolean {
    return this.plateau.findExcess(0).failed === 0;
  }

  /** The share since it last changed, unless that is too short a time or the members' last seconds contradict it. */
  estimateShare(window: Tally = noPeriod()): number | undefined {
    const { total } = this.plateau;
    const isMeasured = total.ms >= PERIOD.ms && total.count >= PERIOD.count;
    return isMeasured && compareShares(total, window) < SHARE_CHANGED_FROM ? failedShareOf(total) : undefined;
  }

  /** Whether users suffer from a share that has clearly grown beyond this one. One window may be too short to show it. */
  hasOutgrown(share: number): boolean {
    const { total } = this.plateau;
    return failedShareOf(total) >= ORDINARY_SHARE && exceedsShare(total, share);
  }

  /** Whether it has failed within that time, and too little has succeeded since to show that this is over. */
  isFailingWithin(ms: number): boolean {
    const { count, failed } = this.recent;
    const shareBefore = failed / Math.max(1, count - this.sinceFailureCount);
    return this.sinceFailureMs < ms && shareBefore * this.sinceFailureCount < STOPPED.missing;
  }

  /** Takes the commonest error of a member's last seconds. */
  note(failures: Failures): void {
    this.ofCurrent.vote(failures, failures.failed);
    this.ofStep.vote(failures, failures.failed);
    this.latest = failures;
    if (this.ofHeld.isLeading(failures)) this.failedOtherwise = 0;
  }

  isKnown(failure: Failures): boolean {
    return this.state.errors.includes(fingerprintOf(failure));
  }

  /** Whether the members' last seconds show only known errors, and no more of them than chance brings about. */
  isUsual(all: readonly Figures[]): boolean {
    const { rise } = this;
    // A small rise is told as such, and must not page for its worst ten seconds.
    const risenShare = rise?.isLasting && rise.steadyShare < ORDINARY_SHARE ? rise.steadyShare : 0;
    if (this.hasOutgrown(risenShare || this.level)) return false;
    const exceeds = (failed: number, count: number): boolean =>
      exceedsShare({ failed, count }, risenShare || this.level);
    const isChance = (failures: Failures, n: number): boolean =>
      (risenShare > 0 || this.isKnown(failures)) &&
      !exceeds(failures.failed, n) &&
      !exceeds(failures.streak, failures.streak);
    const streak = all.every(({ n, failures }) => n === (failures?.failed ?? 0))
      ? sumOf(all, ({ failures }) => failures?.streak)
      : 0;
    return (
      all.every(({ n, overdue, failures }) => !overdue && (failures === undefined || isChance(failures, n))) &&
      !exceeds(
        sumOf(all, ({ failures }) => failures?.failed),
        sumOf(all, ({ n }) => n),
      ) &&
      !exceeds(streak, streak)
    );
  }

  private isHigh(period: Period): boolean {
    const { count, failed } = this.state.usual;
    const inDoubt = Math.min(this.firstShareMax, grownShareOf((failed + UNSEEN_FAILURES) / count));
    return failedShareOf(period) >= Math.min(OUTAGE_SHARE, Math.max(grownShareOf(this.level), inDoubt));
  }

  /** Adds the work of the last `ms`. Returns whether a rise has become the usual. */
  advance(count: number, failed: number, ms: number): boolean {
    const { current, state } = this;
    current.count += count;
    current.failed += failed;
    current.ms += ms;
    this.plateau.advance({ count, failed, ms });
    this.sinceFailureMs = failed > 0 ? 0 : this.sinceFailureMs + ms;
    this.sinceFailureCount = failed > 0 ? 0 : this.sinceFailureCount + count;
    this.followErrors(failed);
    this.ofStep.decay(0);
    if (state.held.length > 0 && this.hasStopped({ count, failed, ms })) this.endTrouble();
    if (this.current.count < PERIOD.count || this.current.ms < PERIOD.ms) return false;
    this.current = noPeriod();
    this.ofHeld.decay(state.held.length === 0 ? 0 : 1 - 1 / RISE.of);
    if (current.failed > 0 && this.ofCurrent.error) this.ofHeld.vote(this.ofCurrent.error, 1);
    this.ofCurrent.decay(0);
    if (state.held.length === 0) this.lull = noPeriod();
    state.held.push(current);
    if (state.risenMs > 0) return this.followRise(current);
    for (
      let [first] = state.held;
      first && (state.held.length > RISE.of || !this.isHigh(first));
      [first] = state.held
    ) {
      state.held.shift();
      // Not even a short outage is learned.
      if (!this.isHigh(first) || failedShareOf(first) < MANY_FAILURES.from.share) this.learn(first);
    }
    if (state.held.filter((one) => this.isHigh(one)).length >= RISE.from) state.risenMs = totalOf(state.held).ms;
    return false;
  }

  private followErrors(failed: number): void {
    const { ofLate, ofStep } = this;
    this.failedOtherwise += failed;
    if (failed === 0 || ofStep.error === undefined) return;
    const isFirstOfPlateau = this.plateau.total.failed <= failed;
    ofLate.decay(isFirstOfPlateau ? 0 : 1 - 1 / STOPPED.missing);
    ofLate.vote(ofStep.error, 1);
  }

  /** A chronic error comes and goes. It is news again only beyond what was told, unless it has been mended meanwhile. */
  private get level(): number {
    const { usualShare, leading, state } = this;
    if (state.toldShare <= usualShare || leading === undefined || !this.isKnown(leading)) return usualShare;
    // What was told may have been an outage, and excuses no such loss of successes.
    return Math.min(state.toldShare, RISE.times * usualShare, usualShare + ORDINARY_SHARE * (1 - usualShare));
  }

  private followRise({ ms }: Period): boolean {
    const { state } = this;
    state.held = state.held.slice(-RISE.of);
    state.risenMs += ms;
    const total = totalOf(state.held);
    const isHarm = failedShareOf(total) >= ORDINARY_SHARE && state.usual.count > 0;
    const isAccepted =
      state.risenMs >= (isHarm ? HARM_ACCEPTED_AFTER_MS : ACCEPTED_AFTER_MS) &&
      state.held.every((one) => failedShareOf(one) < OUTAGE_SHARE);
    if (!isAccepted && state.held.filter((one) => this.isHigh(one)).length >= RISE.until) return false;
    if (isAccepted) {
      state.usual = noPeriod();
      const times = state.risenMs / total.ms;
      this.learn({ count: times * total.count, failed: times * total.failed, ms: state.risenMs });
      this.confirmError();
    }
    this.endRise();
    return isAccepted;
  }

  /** Periods are too long to show the end of a large rise in time. */
  private hasStopped(step: Period): boolean {
    if (this.lull.count === 0) this.shareBeforeLull = failedShareOf(totalOf(this.state.held));
    const lull = totalOf([this.lull, step]);
    const missing = CLEAR_SHARE * this.shareBeforeLull * lull.count - lull.failed;
    this.lull = missing > 0 ? lull : noPeriod();
    return missing >= STOPPED.missing && lull.ms >= WINDOW_MS;
  }

  /** An outage that is over is no part of a later rise, so that it is not blamed for that one. */
  private endTrouble(): void {
    const { state } = this;
    if (state.risenMs > 0) return this.endRise();
    if (failedShareOf(totalOf(state.held)) < MANY_FAILURES.from.share) return;
    [state.held, this.current, this.lull] = [[], noPeriod(), noPeriod()];
  }

  private endRise(): void {
    this.state.toldShare = Math.max(this.state.toldShare, failedShareOf(totalOf(this.state.held)));
    [this.state.held, this.state.risenMs, this.current, this.lull] = [[], 0, noPeriod(), noPeriod()];
  }

  private learn({ count, failed, ms }: Period): void {
    const { state, latest } = this;
    const { usual } = state;
    const kept = 0.5 ** (ms / HALF_LIFE_MS.durations);
    state.usual = { count: kept * usual.count + count, failed: kept * usual.failed + failed, ms: kept * usual.ms + ms };
    state.toldShare *= 0.5 ** (ms / HALF_LIFE_MS.rises);
    this.confirmError();
    this.unconfirmed = failed === 0 || latest === undefined ? undefined : fingerprintOf(latest);
  }

  private confirmError(): void {
    const { state, unconfirmed } = this;
    if (unconfirmed !== undefined)
      state.errors = [...state.errors.filter((one) => one !== unconfirmed), unconfirmed].slice(-ERRORS_MAX);
  }
}
