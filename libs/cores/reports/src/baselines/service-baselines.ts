/**
 * This file holds all baselines of one service, and reviews every few seconds which of its routes, handlers and jobs
 * are slow. Every coordinator keeps these baselines, so that a new leader does not have to learn them first.
 */
import type { LimitName } from '@muster/explain';
import { WINDOW_MS } from '../ledger/window.js';
import { ServiceErrors } from '../ledger/caught-errors/service-errors.js';
import { ServiceFlows } from '../ledger/flows/service-flows.js';
import { ServiceJobs } from '../jobs/service-jobs.js';
import { ServicePrograms } from '../jobs/service-programs.js';
import { ServiceLedger } from '../ledger/service-ledger.js';
import { DRASTIC, HELD_BACK, HISTOGRAM_ROUND_MS, LEARNED_MS, SLOW_FROM, SLOW_INTERVALS } from '../policy/index.js';
import { detectExternalHosts, type IsExternal } from './external-hosts.js';
import { Load } from './load.js';
import { isLongPoll } from './long-polls.js';
import type { Series, SlowWork } from './series.js';
import type { IsPresent, Margins, Sample, Source } from './slow-periods.js';
import { detectAcrossRoutes } from './spread-slowdowns.js';

/** A service sets this tag to `strict`, `lax` or `off` to choose how readily its slowdowns are reported. */
export const SLOWDOWNS_TAG = 'slowdowns';
const REVIEW_EVERY_MS = 2500;
/**
 * These are limits on the samples that one service keeps. `all` limits the total, and beyond it the oldest samples are
 * removed early. `old` limits the samples older than a minute that all its quiet routes keep together.
 */
const SAMPLES_MAX = { all: 20_000, old: 120 };
const NEVER_SLOW: Margins = { times: 1, moreMs: Infinity };

export class ServiceBaselines {
  readonly series = new Map<string, Series>();
  readonly load = new Load();
  ledger = new ServiceLedger(this.series);
  readonly errors = new ServiceErrors(() => this.refuse('errors-of-service'));
  readonly flows = new ServiceFlows(() => this.refuse('topics-of-service'));
  readonly jobs = new ServiceJobs(() => this.refuse('jobs-of-service'));
  readonly programs = new ServicePrograms(() => this.refuse('programs-of-service'));
  /** This function tells whether a URL is an external host. It is undefined if the service has no external hosts. */
  isExternal: IsExternal | undefined;
  /** This is the total time during which the service has had ordinary traffic to learn from. */
  learnedMs = 0;
  slow: readonly SlowWork[] = [];
  acceptedAtMs = -Infinity;
  /** This is the last time at which the service is known to have been running. */
  ranAtMs = -Infinity;
  private setting = { incarnation: 0, value: '', observesOwnTime: true };
  /**
   * This set holds the routes, handlers, jobs and call targets that keep their samples because some durations have
   * looked slow. Only these series are checked for a slowdown.
   */
  private readonly suspects = new Set<Series>();
  private learnedAtMs = Infinity;
  private reviewedAtMs = -Infinity;
  private hostsReview = { atMs: -Infinity, seriesCount: 0 };
  private firstSource: Source | undefined;
  private hasPeers = false;

  /** `refuse` is told of each limit that turns something of this service away. */
  constructor(readonly refuse: (limit: LimitName) => void = () => undefined) {}

  get isOff(): boolean {
    return this.setting.value === 'off';
  }

  /**
   * Takes the tag `slowdowns` of a process, and whether it measures its own time. The newest process decides, so that
   * a rollout can change both.
   */
  configure(incarnation: number, tag = '', observesOwnTime = true): void {
    if (incarnation < this.setting.incarnation) return;
    this.setting = { incarnation, value: tag.trim().toLowerCase(), observesOwnTime };
  }

  take(series: Series, sample: Sample): void {
    this.firstSource ??= sample.source;
    this.hasPeers ||= this.firstSource !== sample.source;
    // The durations of calls are not learned during a slowdown, because slow calls may be the cause of the slowdown.
    if (this.slow.length > 0 && series.isTarget) return;
    const isOrdinary = series.take(sample, series.isTarget ? HELD_BACK : this.margins, this.hasPeers);
    if (isOrdinary) {
      this.learnedMs += Math.min(SLOW_INTERVALS.ms, Math.max(0, sample.atMs - this.learnedAtMs));
      this.learnedAtMs = sample.atMs;
    }
    if (series.samples.length > 0) this.suspects.add(series);
  }

  reviewHosts(nowMs: number): void {
    const { series, hostsReview } = this;
    const everyMs = series.size === hostsReview.seriesCount ? HISTOGRAM_ROUND_MS : REVIEW_EVERY_MS;
    if (nowMs - hostsReview.atMs < everyMs) return;
    this.hostsReview = { atMs: nowMs, seriesCount: series.size };
    this.isExternal = detectExternalHosts([...series.values()], nowMs);
  }

  review(nowMs: number, intervalMs: number): void {
    const { suspects } = this;
    if (suspects.size === 0 || nowMs - this.reviewedAtMs < REVIEW_EVERY_MS) return;
    this.reviewedAtMs = nowMs;
    for (const series of suspects)
      series.expire(nowMs, SAMPLES_MAX.all / suspects.size, SAMPLES_MAX.old / suspects.size);
    this.judgeSuspects(({ lastSeenMs }) => nowMs - lastSeenMs < intervalMs + WINDOW_MS, nowMs);
    this.slow = this.listSlowWork(nowMs);
    if (this.slow.length > 0) this.excludeSlowdownFromLearning();
  }

  private get margins(): Margins {
    if (this.isOff || this.learnedMs < LEARNED_MS.drastic) return NEVER_SLOW;
    const { value } = this.setting;
    const chosen = SLOW_FROM[value === 'strict' || value === 'lax' ? value : 'normal'];
    if (this.learnedMs < LEARNED_MS.usable) return { ...DRASTIC, moreMs: Math.max(DRASTIC.moreMs, chosen.moreMs) };
    return chosen;
  }

  private judgeSuspects(isPresent: IsPresent, nowMs: number): void {
    const { suspects, margins, load } = this;
    const routes = [...suspects].filter(({ isTarget }) => !isTarget);
    const detectedTogether = detectAcrossRoutes(routes, { margins, load, isPresent, nowMs });
    for (const series of suspects) {
      const detection = detectedTogether.get(series) ?? series.detect(margins, isPresent);
      const isAccepted = series.conclude(detection, margins, nowMs);
      if (isAccepted) {
        this.acceptedAtMs = nowMs;
        load.usual = load.sumSince(-Infinity);
      }
      if (series.samples.length === 0) suspects.delete(series);
    }
  }

  private listSlowWork(nowMs: number): SlowWork[] {
    const slowWork = [...this.suspects].flatMap(({ slow }) => slow ?? []);
    if (slowWork.length === 0) return [];
    // A route that computes looks as idle as a long poll, unless its process measures its own time.
    if (!this.setting.observesOwnTime) return slowWork;
    const usualLoad = this.load.sumUsualBefore(nowMs);
    return slowWork.filter((work) => !isLongPoll(work, usualLoad));
  }

  private excludeSlowdownFromLearning(): void {
    this.load.exclude(Math.min(...this.slow.map(({ sinceMs }) => sinceMs)));
    for (const series of this.suspects) if (series.isTarget) series.explainBySlowService();
  }
}
