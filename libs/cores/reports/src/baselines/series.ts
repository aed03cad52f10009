/** One route, handler, job or target of a service: its baseline, and its recent samples while some look slow. */
import { Outcomes } from '../outcomes/outcomes.js';
import { isJob, isRequest, isTarget } from '../routes.js';
import {
  ACCEPTED_AFTER_MS,
  ALONE_FROM,
  HALF_LIFE_MS,
  LEARNED_MS,
  LEVELS,
  OUTLIER_TIMES,
  SLOW_COUNT,
  SLOW_FROM,
  SLOW_IDLE_MS,
  SLOW_INTERVALS,
  SLOW_LASTING_MS,
  SLOW_WINDOW,
  WARM_MS,
} from '../policy.js';
import {
  beyond,
  isSlowPart,
  judge,
  type Judged,
  type Level,
  limitMsOf,
  type Margins,
  type Sample,
  slowCountOf,
  slowPeriodOf,
  type Source,
  workCountOf,
} from './slow-periods.js';
import { countAbove, exceededMs, learn, noTotals, totalOf, type Totals } from './totals.js';

export interface SlowWork {
  readonly name: string;
  readonly level: Level;
  readonly sinceMs: number;
  /** When slow work was last reported. */
  readonly lastMs: number;
  /** At this level, up to its latest slow work. The cold starts of several processes do not add up. */
  readonly lastedMs: number;
  /** It began with the first work of its members. */
  readonly isSinceStart: boolean;
  readonly now: Totals;
  readonly usual: Totals;
  /** `usual` is what the peers take now, because the baseline has the slow members in it. */
  readonly isAgainstPeers: boolean;
  readonly nodeIds: readonly string[];
  /** The members that do the same work, and are not slow. */
  readonly peerIds: readonly string[];
}

/** A slow period, and the durations that it is measured against. */
export interface Detection {
  readonly level: Level;
  readonly usual: Totals;
  readonly fromMs: number;
}

const [MEDIAN] = LEVELS;
const NONE: readonly never[] = [];

/** The first requests load code and open connections. Before there is a baseline, nothing shows that they are slow. */
const isCold = ({ atMs, source, totals }: Sample): boolean =>
  atMs - source.firstWorkMs < LEARNED_MS.drastic && totals.ms > SLOW_FROM.normal.moreMs * totals.n;

export const bySource = <T extends Judged>(all: readonly T[]): T[][] => [
  ...Map.groupBy(all, ({ sample }) => sample.source).values(),
];

export class Series {
  /** The oldest first. */
  samples: Sample[] = [];
  slow: SlowWork | null = null;
  outcomes: Outcomes;
  private suspectAtMs = -Infinity;
  private levelSinceMs = 0;
  private learnedAtMs = -Infinity;
  /** Members whose difference from their peers has been accepted. */
  private acceptedIds: readonly string[] = NONE;

  constructor(
    readonly name: string,
    public usedAtMs: number,
    public usual = noTotals(),
  ) {
    this.outcomes = new Outcomes(name);
  }

  get isTarget(): boolean {
    return isTarget(this.name);
  }

  /** Returns whether it counts as ordinary traffic. */
  take(sample: Sample, margins: Margins, hasPeers: boolean): boolean {
    const { usual } = this;
    const { totals, atMs, source } = sample;
    const isLong = countAbove(totals, margins.moreMs) > 0;
    const isSlow =
      isLong && LEVELS.some((level) => isSlowPart(judge([sample], limitMsOf(usual, level, margins)), level));
    const mayBeOutlier =
      isLong &&
      hasPeers &&
      this.isComparable &&
      countAbove(totals, beyond(exceededMs(usual, 1 - MEDIAN.usualShare), margins)) > totals.n / 2;
    this.usedAtMs = atMs;
    if (isSlow || mayBeOutlier || this.slow !== null) this.suspectAtMs = atMs;
    if (this.suspectAtMs === atMs || this.samples.length > 0) this.samples.push(sample);
    if (this.slow !== null || (isSlow && atMs - source.firstWorkMs < WARM_MS)) sample.isPending = false;
    const isOrdinary = !isSlow && sample.isPending;
    if (isCold(sample) && !isJob(this.name)) sample.isPending = false;
    if (isOrdinary) this.learn(sample);
    return isOrdinary;
  }

  /** Drops the samples that have left the window, and the oldest beyond `countMax`. */
  expire(nowMs: number, countMax: number, oldCountMax: number): void {
    const { samples } = this;
    const oldCount = Math.min(SLOW_WINDOW.samples, oldCountMax);
    const isKept = ({ atMs, source }: Sample, at: number): boolean =>
      nowMs - source.lastSeenMs < SLOW_WINDOW.ms + SLOW_INTERVALS.ms &&
      samples.length - at <= countMax &&
      nowMs - atMs < (samples.length - at > oldCount ? SLOW_WINDOW.ms : SLOW_WINDOW.quietMs);
    const first = samples.findIndex(isKept);
    const isOver = (samples[first]?.atMs ?? Infinity) > this.suspectAtMs;
    for (const sample of samples.splice(0, isOver ? samples.length : first)) this.learn(sample);
  }

  get isOpen(): boolean {
    return (this.slow?.lastedMs ?? 0) >= Math.max(SLOW_LASTING_MS.own, this.slow?.level.lastingMs ?? 0);
  }

  judged(level: Level, margins: Margins, usual = this.usual): Judged[] {
    return judge(this.samples, limitMsOf(usual, level, margins, this.isOpen));
  }

  /** By the median of all members or of one, then by a comparison of members, then by the tails. */
  detect(margins: Margins, isPresent: (source: Source) => boolean): Detection | null {
    if (this.usual.n < ALONE_FROM || this.isTarget) return null;
    const first = (scopes: readonly Judged[][], level: Level, usual = this.usual): Detection | null => {
      const periods = scopes.flatMap(
        (scope) => slowPeriodOf(scope, level, this.isOpen && level === this.slow?.level) ?? [],
      );
      // Not even a short incident is learned.
      if (level === MEDIAN) for (const { sample } of periods.flatMap(({ judged }) => judged)) sample.isPending = false;
      const starts = periods.flatMap(({ judged, isLasting }) => (isLasting ? (judged[0]?.sample.atMs ?? []) : []));
      return starts.length === 0 ? null : { level, usual, fromMs: Math.min(...starts) };
    };
    const ofEach = (all: readonly Judged[]): Judged[][] =>
      bySource(all.filter(({ sample }) => isPresent(sample.source)));
    const againstPeers = (): Detection | null => {
      const peers = this.quickerHalf();
      if (peers.n < ALONE_FROM) return null;
      const judged = this.judged(MEDIAN, margins, peers).filter(
        ({ sample }) => !this.acceptedIds.includes(sample.source.nodeId),
      );
      return first(ofEach(judged), MEDIAN, peers);
    };
    const all = this.judged(MEDIAN, margins);
    return LEVELS.slice(1).reduce(
      (found, level) => found ?? first([this.judged(level, margins)], level),
      first([all], MEDIAN) ?? first(ofEach(all), MEDIAN) ?? againstPeers(),
    );
  }

  /** Sets `slow`. */
  conclude(detection: Detection | null, margins: Margins, nowMs: number): void {
    if (detection === null) return void (this.slow = null);
    const { level, usual, fromMs } = detection;
    const judged = this.judged(level, margins, usual).filter(({ sample }) => sample.atMs >= fromMs);
    const slowOnes = judged.filter((one) => isSlowPart([one], level)).map(({ sample }) => sample);
    const lastMs = slowOnes.at(-1)?.atMs ?? -Infinity;
    if (nowMs - lastMs > SLOW_IDLE_MS) return void (this.slow = null);
    for (const { sample } of judged) sample.isPending = false;
    // The first samples reach back to before it began.
    const settledMs = Math.min(fromMs + SLOW_INTERVALS.ms, lastMs - SLOW_INTERVALS.ms);
    const { own, peers } = split(judged.filter(({ sample: { atMs } }) => atMs >= settledMs && atMs <= lastMs));
    const before = this.slow;
    // A burst during a slow tail has not lasted as long as that tail.
    const isAsBefore = before !== null && before.level.share >= level.share;
    this.levelSinceMs = isAsBefore && (level !== MEDIAN || this.isOpen) ? Math.min(fromMs, this.levelSinceMs) : fromMs;
    const sinceMs = before?.sinceMs ?? fromMs;
    const oldestMs = slowOnes.reduce((most, { atMs, source }) => Math.max(most, atMs - source.firstWorkMs), 0);
    this.slow = {
      name: this.name,
      level,
      sinceMs,
      lastMs,
      lastedMs: Math.max(isAsBefore ? before.lastedMs : 0, Math.min(lastMs - this.levelSinceMs, oldestMs)),
      isSinceStart: before?.isSinceStart ?? own.every(({ source }) => sinceMs - source.firstWorkMs < WARM_MS / 2),
      now: totalOf(own.map(({ totals }) => totals)),
      usual,
      isAgainstPeers: usual !== this.usual,
      nodeIds: nodeIdsOf(own),
      peerIds: nodeIdsOf(peers),
    };
  }

  /** Makes a level that has lasted the usual one, and returns whether it has. */
  accept(nowMs: number): boolean {
    if (this.slow === null || nowMs - this.slow.sinceMs < ACCEPTED_AFTER_MS) return false;
    this.acceptedIds = this.slow.peerIds.length > 0 ? this.slow.nodeIds : NONE;
    // The peers must not outweigh a slow member, or it would be slow again at once.
    this.usual = totalOf([this.slow.now]);
    [this.samples, this.slow] = [[], null];
    return true;
  }

  /** A load balancer gives all members the same requests. Partitions and jobs may differ. */
  private get isComparable(): boolean {
    return isRequest(this.name);
  }

  private quickerHalf(): Totals {
    const groups = Map.groupBy(this.isComparable ? this.samples : NONE, ({ source }) => source);
    const members = Array.from(groups.values(), (own) => totalOf(own.map(({ totals }) => totals)));
    return totalOf(members.sort((a, b) => a.ms / a.n - b.ms / b.n).slice(0, members.length / 2));
  }

  private learn(sample: Sample): void {
    if (!sample.isPending) return;
    const { totals, atMs } = sample;
    sample.isPending = false;
    learn(this.usual, totals, Math.min(totals.spanMs, Math.max(0, atMs - this.learnedAtMs)) / HALF_LIFE_MS.durations);
    this.learnedAtMs = Math.max(this.learnedAtMs, atMs);
  }
}

const nodeIdsOf = (samples: readonly Sample[]): string[] =>
  [...new Set(samples.map(({ source }) => source.nodeId))].sort();

/** Members count as not slow if, at the rate of the others, they would have had far more slow work. */
function split(judged: readonly Judged[]): Record<'own' | 'peers', Sample[]> {
  const shareOf = (some: readonly Judged[]): number => slowCountOf(some) / workCountOf(some);
  const members = bySource(judged);
  const highest = Math.max(...members.map(shareOf));
  const { own = [], peers = [] } = Object.groupBy(members, (one) =>
    OUTLIER_TIMES * shareOf(one) < highest ? 'peers' : 'own',
  );
  const isClear = workCountOf(peers.flat()) * shareOf(own.flat()) >= SLOW_COUNT.from / 2;
  const samplesOf = (some: readonly Judged[][]): Sample[] => some.flat().map(({ sample }) => sample);
  return { own: samplesOf(isClear ? own : members), peers: isClear ? samplesOf(peers) : [] };
}
