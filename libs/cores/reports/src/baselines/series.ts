/**
 * This file decides whether one series is slow. A series is one route, handler, job or call target of a service.
 *
 * When a sample looks slow, the series starts to keep its samples. Each review then looks for a slow period in the kept
 * samples (`detect`), and describes that period (`conclude`). The series only says what it finds. The life cycle says
 * what becomes of the samples, and `advance` carries that out.
 */
import { computeKeptShare } from '../learning/fading-sum.js';
import { type Action, type Finding, LifeCycle } from '../learning/life-cycle.js';
import { Ledger } from '../ledger/ledger.js';
import {
  ACCEPTED_AFTER_MS,
  ALONE_FROM,
  COLD_START,
  HALF_LIFE_MS,
  IDLE_AFTER_MS,
  LEVELS,
  OUTLIER_TIMES,
  SLOW_COUNT,
  SLOW_INTERVALS,
  SLOW_LASTING_MS,
  SLOW_WINDOW,
  OPENING_MS,
  WARM_MS,
} from '../policy/index.js';
import { isJob, isRequest, isTarget } from '../ledger/routes.js';
import {
  addMargins,
  areMostQuickAgain,
  computeLimitMs,
  countSlowWork,
  countWork,
  findSlowPeriod,
  groupBySource,
  type IsPresent,
  type Source,
  isSlowPart,
  judge,
  type Judged,
  keepSinceEasing,
  type Level,
  type Margins,
  MEDIAN,
  type Sample,
} from './slow-periods.js';
import { countAbove, exceededMs, learn, noTotals, sumTotals, type Totals } from './totals.js';

/** Describes the current slowdown of one route, handler or job. */
export interface SlowWork {
  readonly name: string;
  readonly level: Level;
  readonly sinceMs: number;
  /** This is the time at which a slow request, message or job was last reported. */
  readonly lastMs: number;
  /** True if the latest reports of most slow members are no longer slow. */
  readonly hasEnded: boolean;
  /**
   * This is how long the route has been slow at its current level (median, slowest 10% or slowest 1%), up to the latest
   * slow sample. The value is capped at the age of the oldest slow process, so that the cold starts of several
   * processes do not add up.
   */
  readonly lastedMs: number;
  /** True if the slow members have been slow since their first request, message or job. */
  readonly isSinceStart: boolean;
  readonly now: Totals;
  readonly usual: Totals;
  /**
   * True if `usual` holds the current durations of the faster members instead of the learned baseline. That comparison
   * is needed when the baseline has already learned the durations of the slow members.
   */
  readonly isAgainstPeers: boolean;
  readonly nodeIds: readonly string[];
  /** These members handle the same route as the slow members, but are not slow. */
  readonly peerIds: readonly string[];
}

/**
 * A detection says when a slow period began, whether the median or only the slowest requests are slow, and which usual
 * durations the requests were compared with.
 */
export interface Detection {
  readonly level: Level;
  readonly usual: Totals;
  readonly fromMs: number;
}

const TAILS = LEVELS.slice(1);
const NONE: readonly never[] = [];

const isOpening = ({ firstWorkMs, unheardFromMs = Infinity }: Source, atMs: number): boolean =>
  atMs - Math.min(firstWorkMs, unheardFromMs) < OPENING_MS;

export class Series {
  /** These samples are kept while some of the requests look slow. The oldest sample comes first. */
  samples: Sample[] = [];
  slow: SlowWork | null = null;
  ledger: Ledger;
  /** The life cycle exists only while it holds samples back, because most series are never slow. */
  private lifeCycle: LifeCycle | undefined;
  private suspectAtMs = -Infinity;
  private levelSinceMs = 0;
  private learnedAtMs = -Infinity;
  /** These members have been slower than their peers for so long that the difference is accepted as usual. */
  private acceptedIds: readonly string[] = NONE;

  constructor(
    readonly name: string,
    public usedAtMs: number,
    public usual = noTotals(),
  ) {
    this.ledger = new Ledger(name);
  }

  get isTarget(): boolean {
    return isTarget(this.name);
  }

  /**
   * True if the slowdown has lasted long enough to be a problem. From then on, lower thresholds
   * keep the slowdown going.
   */
  get isEstablished(): boolean {
    const { slow } = this;
    return slow !== null && slow.lastedMs >= Math.max(SLOW_LASTING_MS.own, slow.level.lastingMs);
  }

  /**
   * Takes a new sample. Returns true if the sample counts as ordinary traffic, which means neither slow nor failing.
   */
  take(sample: Sample, margins: Margins, hasPeers: boolean): boolean {
    const { totals, atMs, source } = sample;
    const hasLongWork = countAbove(totals, margins.moreMs) > 0;
    const isSlow = hasLongWork && this.isSlowAtAnyLevel(sample, margins);
    const mayBeOutlier = hasLongWork && hasPeers && this.mayLagBehindPeers(totals, margins);
    const isDuringSlowdown = this.slow !== null;
    this.usedAtMs = atMs;
    if (isSlow || mayBeOutlier || isDuringSlowdown) this.suspectAtMs = atMs;
    if (this.suspectAtMs === atMs || this.samples.length > 0) this.samples.push(sample);

    const finding = this.judgeLooks(isSlow);
    const isOrdinary = finding === 'usual' && sample.isPending;
    // The start of a process says nothing about its usual durations.
    const isSlowWarmUp = isSlow && atMs - source.firstWorkMs < WARM_MS;
    if (isSlowWarmUp || (isColdStart(sample) && !isJob(this.name))) sample.isPending = false;
    this.advance(finding, [sample]);
    return isOrdinary;
  }

  /**
   * Removes old samples, which count as usual if no slowdown has followed them. `countMax` is the highest
   * number of samples to keep. `oldCountMax` is the highest number of latest samples that may stay beyond the usual
   * minute, so that a quiet route can still be judged.
   */
  expire(nowMs: number, countMax: number, oldCountMax: number): void {
    const { samples } = this;
    const oldCount = Math.min(SLOW_WINDOW.samples, oldCountMax);
    const firstKept = samples.findIndex(({ atMs, source }, index) => {
      const countFromHere = samples.length - index;
      const ageMaxMs = countFromHere > oldCount ? SLOW_WINDOW.ms : SLOW_WINDOW.quietMs;
      const isSourceRecent = nowMs - source.lastSeenMs < SLOW_WINDOW.ms + SLOW_INTERVALS.ms;
      return isSourceRecent && countFromHere <= countMax && nowMs - atMs < ageMaxMs;
    });
    const isSuspicionOver = (samples[firstKept]?.atMs ?? Infinity) > this.suspectAtMs;
    const expired = samples.splice(0, isSuspicionOver ? samples.length : firstKept);
    if (expired.length > 0) this.advance(this.judgeLooks(false), expired);
  }

  /** Tells a call target that its service is slow, so that the kept calls belong to the trouble of that service. */
  explainBySlowService(): void {
    this.advance('explained', this.samples);
  }

  judgeSamples(level: Level, margins: Margins, usual = this.usual): Judged[] {
    return judge(this.samples, computeLimitMs(usual, level, margins, this.isEstablished));
  }

  /**
   * Looks for a slowdown, and returns the first that is found. The tests are, in order: the median of all members, the
   * median of each member, a comparison between members, and the slowest 10% and 1% of the requests.
   */
  detect(margins: Margins, isPresent: IsPresent): Detection | null {
    if (this.usual.n < ALONE_FROM || this.isTarget) return null;
    const judged = this.judgeSamples(MEDIAN, margins);
    return (
      this.detectInGroups([judged], MEDIAN) ??
      this.detectInGroups(groupBySource(judged, isPresent), MEDIAN) ??
      this.detectAgainstPeers(margins, isPresent) ??
      this.detectInTails(margins)
    );
  }

  /**
   * Updates the field `slow` from the detection. The field becomes null if nothing was detected or no slow request has
   * been reported for a while. Returns true if the slowdown has lasted so long that it has just been accepted as usual.
   */
  conclude(detection: Detection | null, margins: Margins, nowMs: number): boolean {
    const slow = detection && this.followSlowdown(detection, margins, nowMs);
    this.slow = slow;
    if (slow !== null) return this.advance('trouble', this.samples, nowMs - slow.sinceMs) === 'accept';
    if (this.isInTrouble) this.advance('usual', this.samples);
    return false;
  }

  private get isInTrouble(): boolean {
    return this.lifeCycle?.isOpen === true;
  }

  /** Samples that look ordinary are still doubtful during a slowdown, because only a review can end the slowdown. */
  private judgeLooks(isSlow: boolean): Finding {
    return isSlow || this.isInTrouble ? 'doubtful' : 'usual';
  }

  /**
   * Gives the life cycle a finding about some samples, and does with those samples what it answers. Nothing else
   * changes the usual durations. `troubleMs` is the age of the slowdown, if the finding is trouble.
   */
  private advance(finding: Finding, samples: readonly Sample[], troubleMs?: number): Action {
    const lifeCycle = this.lifeCycle ?? new LifeCycle();
    const elapsedMs = troubleMs === undefined ? 0 : troubleMs - lifeCycle.lastedMs;
    const action = lifeCycle.advance(finding, elapsedMs, ACCEPTED_AFTER_MS);
    this.lifeCycle = action === 'hold' ? lifeCycle : undefined;
    if (action === 'hold') return action;
    for (const sample of samples) {
      if (action === 'learn' && sample.isPending) this.learnSample(sample);
      sample.isPending = false;
    }
    if (action === 'accept' && this.slow !== null) this.accept(this.slow);
    return action;
  }

  /** Makes the durations of the slowdown the usual ones. */
  private accept(slow: SlowWork): void {
    this.acceptedIds = slow.peerIds.length > 0 ? slow.nodeIds : NONE;
    // The new baseline is built only from the slow members. If it included the faster members too, the slow members
    // would exceed the baseline again at once.
    this.usual = sumTotals([slow.now]);
    this.samples = [];
    this.slow = null;
  }

  /**
   * True if members may be compared with each other on this route. That holds only for requests, which a load balancer
   * spreads evenly. With messages and jobs, each member may get different partitions or tasks.
   */
  private get isComparable(): boolean {
    return isRequest(this.name);
  }

  private isSlowAtAnyLevel(sample: Sample, margins: Margins): boolean {
    return LEVELS.some((level) => isSlowPart(judge([sample], computeLimitMs(this.usual, level, margins)), level));
  }

  /**
   * True if most of the member's requests are slow compared with the fastest 10% of the baseline. The member may then
   * be slower than the other members of its service.
   */
  private mayLagBehindPeers(totals: Totals, margins: Margins): boolean {
    if (!this.isComparable) return false;
    const fastMs = exceededMs(this.usual, 1 - MEDIAN.usualShare);
    return countAbove(totals, addMargins(fastMs, margins)) > totals.n / 2;
  }

  private detectInGroups(groups: readonly Judged[][], level: Level, usual = this.usual): Detection | null {
    const isEstablished = this.isEstablished && level === this.slow?.level;
    const periods = groups.flatMap((group) => findSlowPeriod(group, level, isEstablished) ?? []);
    // A period with a slow median is a burst or the start of a slowdown, so it is not usual even if it is short.
    const hasNewSlowMedian = level === MEDIAN && periods.length > 0 && !this.isInTrouble;
    if (hasNewSlowMedian) this.advance('explained', listSamples(periods.map(({ judged }) => judged)));
    const startsMs = periods.filter(({ isLasting }) => isLasting).flatMap(({ judged }) => judged[0]?.sample.atMs ?? []);
    return startsMs.length === 0 ? null : { level, usual, fromMs: Math.min(...startsMs) };
  }

  private detectAgainstPeers(margins: Margins, isPresent: IsPresent): Detection | null {
    const peers = this.sumFasterHalf();
    if (peers.n < ALONE_FROM) return null;
    const judged = this.judgeSamples(MEDIAN, margins, peers).filter(
      ({ sample }) => !this.acceptedIds.includes(sample.source.nodeId),
    );
    return this.detectInGroups(groupBySource(judged, isPresent), MEDIAN, peers);
  }

  private detectInTails(margins: Margins): Detection | null {
    for (const level of TAILS) {
      const detection = this.detectInGroups([this.judgeSamples(level, margins)], level);
      if (detection !== null) return detection;
    }
    return null;
  }

  private sumFasterHalf(): Totals {
    const samplesBySource = Map.groupBy(this.isComparable ? this.samples : NONE, ({ source }) => source);
    const fastestFirst = Array.from(samplesBySource.values(), sumSamples).sort((a, b) => a.ms / a.n - b.ms / b.n);
    return sumTotals(fastestFirst.slice(0, fastestFirst.length / 2));
  }

  private followSlowdown(detection: Detection, margins: Margins, nowMs: number): SlowWork | null {
    const { level, usual, fromMs } = detection;
    const judged = this.judgeSamples(level, margins, usual).filter(({ sample }) => sample.atMs >= fromMs);
    const slowSamples = judged.filter((entry) => isSlowPart([entry], level)).map(({ sample }) => sample);
    const lastMs = slowSamples.at(-1)?.atMs ?? -Infinity;
    if (nowMs - lastMs > IDLE_AFTER_MS) return null;
    // The first samples are left out of the figures, because they also contain requests from before the slowdown began.
    const settledMs = Math.min(fromMs + SLOW_INTERVALS.ms, lastMs - SLOW_INTERVALS.ms);
    const settled = judged.filter(({ sample }) => sample.atMs >= settledMs && sample.atMs <= lastMs);
    const { ofSlowMembers, ofPeers } = separatePeers(level === MEDIAN ? keepSinceEasing(settled) : settled);
    const nodeIds = listNodeIds(ofSlowMembers);
    const previous = this.slow;
    const sinceMs = previous?.sinceMs ?? fromMs;
    return {
      name: this.name,
      level,
      sinceMs,
      lastMs,
      hasEnded: areMostQuickAgain(judged, new Set(nodeIds), level),
      lastedMs: this.updateLastedMs(detection, slowSamples, lastMs),
      isSinceStart: previous?.isSinceStart ?? ofSlowMembers.every(({ source }) => isOpening(source, sinceMs)),
      now: sumSamples(ofSlowMembers),
      usual,
      isAgainstPeers: usual !== this.usual,
      nodeIds,
      peerIds: listNodeIds(ofPeers),
    };
  }

  /**
   * Returns how long the route has been slow at the detected level. The time starts again when a larger share of the
   * requests becomes slow. Otherwise, after the slowest 1% had been slow for long, one short burst would look like a
   * long slowdown of the median.
   */
  private updateLastedMs({ level, fromMs }: Detection, slowSamples: readonly Sample[], lastMs: number): number {
    const previous = this.slow;
    const continuesLevel = previous !== null && previous.level.share >= level.share;
    const keepsStart = continuesLevel && (level !== MEDIAN || this.isEstablished);
    this.levelSinceMs = keepsStart ? Math.min(fromMs, this.levelSinceMs) : fromMs;
    const oldestAgeMs = slowSamples.reduce((most, { atMs, source }) => Math.max(most, atMs - source.firstWorkMs), 0);
    const lastedMs = Math.min(lastMs - this.levelSinceMs, oldestAgeMs);
    return Math.max(continuesLevel ? previous.lastedMs : 0, lastedMs);
  }

  private learnSample({ totals, atMs }: Sample): void {
    const trafficMs = Math.min(totals.spanMs, Math.max(0, atMs - this.learnedAtMs));
    learn(this.usual, totals, computeKeptShare(trafficMs, HALF_LIFE_MS.durations));
    this.learnedAtMs = Math.max(this.learnedAtMs, atMs);
  }
}

/**
 * True if the sample holds the first requests of a process, and those requests took long. First requests load code and
 * open connections, so they must not be learned, even while there is no baseline yet to show that they are slow.
 */
const isColdStart = ({ atMs, source, totals }: Sample): boolean =>
  atMs - source.firstWorkMs < COLD_START.withinMs && totals.ms > COLD_START.meanMs * totals.n;

const sumSamples = (samples: readonly Sample[]): Totals => sumTotals(samples.map(({ totals }) => totals));

const listNodeIds = (samples: readonly Sample[]): string[] =>
  [...new Set(samples.map(({ source }) => source.nodeId))].sort();

const computeSlowShare = (judged: readonly Judged[]): number => countSlowWork(judged) / countWork(judged);

const listSamples = (groups: readonly (readonly Judged[])[]): Sample[] => groups.flat().map(({ sample }) => sample);

/**
 * Separates the samples of the slow members from those of the healthy members (peers). A member is healthy if its share
 * of slow requests is far lower than that of the worst member. If the healthy members have had too few requests to
 * prove that difference, all members count as slow.
 */
function separatePeers(judged: readonly Judged[]): Record<'ofSlowMembers' | 'ofPeers', Sample[]> {
  const members = groupBySource(judged);
  const highestShare = Math.max(...members.map(computeSlowShare));
  const { slow = [], peers = [] } = Object.groupBy(members, (member) =>
    OUTLIER_TIMES * computeSlowShare(member) < highestShare ? 'peers' : 'slow',
  );
  const expectedSlowCount = countWork(peers.flat()) * computeSlowShare(slow.flat());
  if (expectedSlowCount >= SLOW_COUNT.from / 2)
    return { ofSlowMembers: listSamples(slow), ofPeers: listSamples(peers) };
  return { ofSlowMembers: listSamples(members), ofPeers: [] };
}
