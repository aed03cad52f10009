/** The baselines of one service, and which of its work is slow. Every coordinator keeps them, so a new leader has them. */
import {
  CLEAR_SHARE,
  DRASTIC,
  HELD_BACK,
  LEARNED_MS,
  LEVELS,
  REPORT_FRESH_MS,
  SLOW_FROM,
  SLOW_INTERVALS,
  SLOW_WINDOW,
} from '../policy.js';
import { ServiceOutcomes } from '../outcomes/service-outcomes.js';
import { externalHostsOf, type IsExternal } from './external-hosts.js';
import { Load } from './load.js';
import { waitsForEvents } from './long-polls.js';
import { bySource, type Detection, type Series, type SlowWork } from './series.js';
import {
  isSlowPart,
  type Judged,
  type Margins,
  type Sample,
  slowCountOf,
  slowPeriodOf,
  type Source,
} from './slow-periods.js';
import type { Totals } from './totals.js';

/** The tag with which a service chooses `strict`, `lax` or `off`. */
export const SLOWDOWNS_TAG = 'slowdowns';
const REVIEW_EVERY_MS = 2500;
/** For each service. Beyond it the window is shorter. Quiet routes keep `old` ones from before the window. */
const SAMPLES_MAX = { all: 20_000, old: 120 };
const NEVER: Margins = { times: 1, moreMs: Infinity };
const [MEDIAN] = LEVELS;

export class ServiceBaselines {
  readonly series = new Map<string, Series>();
  readonly load = new Load();
  outcomes = new ServiceOutcomes(this.series);
  /** Undefined for a service without external hosts. */
  isExternal: IsExternal | undefined;
  /** For how long it has had traffic that was learned. */
  learnedMs = 0;
  slow: readonly SlowWork[] = [];
  acceptedAtMs = -Infinity;
  private setting = { incarnation: 0, value: '' };
  /** Those that hold samples. */
  private readonly suspects = new Set<Series>();
  private learnedAtMs = Infinity;
  private reviewedAtMs = -Infinity;
  private hostsReview = { atMs: -Infinity, seriesCount: 0 };
  private lastSource: Source | undefined;
  private hasPeers = false;

  get isOff(): boolean {
    return this.setting.value === 'off';
  }

  /** The newest process decides, so that a rollout can change it. */
  configure(incarnation: number, tag = ''): void {
    if (incarnation >= this.setting.incarnation) this.setting = { incarnation, value: tag.trim().toLowerCase() };
  }

  take(series: Series, sample: Sample): void {
    this.hasPeers ||= (this.lastSource ??= sample.source) !== sample.source;
    if (this.slow.length > 0 && series.isTarget) return;
    if (series.take(sample, series.isTarget ? HELD_BACK : this.margins, this.hasPeers)) {
      this.learnedMs += Math.min(SLOW_INTERVALS.ms, Math.max(0, sample.atMs - this.learnedAtMs));
      this.learnedAtMs = sample.atMs;
    }
    if (series.samples.length > 0) this.suspects.add(series);
  }

  reviewHosts(nowMs: number): void {
    const { series, hostsReview: last } = this;
    if (nowMs - last.atMs < (series.size === last.seriesCount ? SLOW_WINDOW.ms : REVIEW_EVERY_MS)) return;
    this.hostsReview = { atMs: nowMs, seriesCount: series.size };
    this.isExternal = externalHostsOf([...series.values()], nowMs);
  }

  review(nowMs: number, intervalMs: number): void {
    const { suspects } = this;
    if (suspects.size === 0 || nowMs - this.reviewedAtMs < REVIEW_EVERY_MS) return;
    this.reviewedAtMs = nowMs;
    const { margins } = this;
    const isPresent = ({ lastSeenMs }: Source): boolean => nowMs - lastSeenMs < intervalMs + REPORT_FRESH_MS;
    for (const series of suspects)
      series.expire(nowMs, SAMPLES_MAX.all / suspects.size, SAMPLES_MAX.old / suspects.size);
    const together = this.detectTogether(nowMs, isPresent);
    for (const series of suspects) {
      series.conclude(together.get(series) ?? series.detect(margins, isPresent), margins, nowMs);
      if (series.accept(nowMs)) [this.acceptedAtMs, this.load.usual] = [nowMs, this.load.since(-Infinity)];
      if (series.samples.length === 0) suspects.delete(series);
    }
    let load: Totals | undefined;
    this.slow = [...suspects].flatMap(({ slow }) =>
      slow === null || waitsForEvents(slow, (load ??= this.load.before(nowMs))) ? [] : slow,
    );
    if (this.slow.length === 0) return;
    this.load.exclude(Math.min(...this.slow.map(({ sinceMs }) => sinceMs)));
    for (const series of suspects) if (series.isTarget) for (const sample of series.samples) sample.isPending = false;
  }

  private get margins(): Margins {
    const { value } = this.setting;
    const chosen = SLOW_FROM[value === 'strict' || value === 'lax' ? value : 'normal'];
    if (this.isOff || this.learnedMs < LEARNED_MS.drastic) return NEVER;
    return this.learnedMs < LEARNED_MS.usable
      ? { ...DRASTIC, moreMs: Math.max(DRASTIC.moreMs, chosen.moreMs) }
      : chosen;
  }

  /** Traffic that is spread over many routes is too little on each. Each request is still measured against its own. */
  private detectTogether(nowMs: number, isPresent: (source: Source) => boolean): Map<Series, Detection> {
    const found = new Map<Series, Detection>();
    const work = [...this.suspects].filter(({ isTarget }) => !isTarget);
    if (work.length < 2) return found;
    const all = work
      .flatMap((series) =>
        series.judged(MEDIAN, this.margins).map(({ sample, slowCount }) => ({ sample, slowCount, series })),
      )
      .filter(({ sample }) => nowMs - sample.atMs < SLOW_WINDOW.ms)
      .sort((a, b) => a.sample.atMs - b.sample.atMs);
    const isOpen = work.some((one) => one.isOpen && one.slow?.level === MEDIAN);
    for (const scope of [all, ...bySource(all.filter(({ sample }) => isPresent(sample.source)))]) {
      const { judged = [], isLasting } = slowPeriodOf(scope, MEDIAN, isOpen) ?? {};
      const first = judged[0]?.sample;
      if (first === undefined || !isLasting) continue;
      const { n } = this.load.since(first.atMs, scope === all ? undefined : new Set([first.source.nodeId]));
      if (slowCountOf(judged) < CLEAR_SHARE * n) continue;
      const bySeries = Map.groupBy(judged, (one) => one.series);
      const fromMs = Math.max(first.atMs, earliestStartMsOf([...bySeries.values()]));
      for (const [series, own] of bySeries)
        if (slowCountOf(own) > 1 && isSlowPart(own, MEDIAN) && isSlowPart(own.slice(-3), MEDIAN))
          found.set(series, {
            level: MEDIAN,
            usual: series.usual,
            fromMs: series.isOpen
              ? fromMs
              : Math.max(fromMs, own.findLast((one) => !isSlowPart([one], MEDIAN))?.sample.atMs ?? startMsOf(own)),
          });
      if (scope === all) break;
    }
    return found;
  }
}

const startMsOf = ([first]: readonly Judged[]): number => (first ? first.sample.atMs - first.sample.totals.spanMs : 0);

/** Until when the routes with most of the slow work were still quick. A few large requests may precede a burst. */
function earliestStartMsOf(routes: readonly (readonly Judged[])[]): number {
  let rest = slowCountOf(routes.flat()) / 2;
  return startMsOf(
    routes.toSorted((a, b) => startMsOf(a) - startMsOf(b)).find((one) => (rest -= slowCountOf(one)) <= 0) ?? [],
  );
}
