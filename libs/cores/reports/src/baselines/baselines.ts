/** Turns the totals in heartbeats into samples for the baselines of their service, in bounded memory. */
import type { Beat, Histogram, Results, Usage } from '@muster/contracts';
import { CLEAR_SHARE, REPORT_FRESH_MS, SLOW_WINDOW } from '../policy.js';
import { Outcomes, type StoredOutcomes } from '../outcomes/outcomes.js';
import { OTHER_TARGETS, ServiceOutcomes, type StoredServiceOutcomes } from '../outcomes/service-outcomes.js';
import { Series } from './series.js';
import { ServiceBaselines, SLOWDOWNS_TAG } from './service-baselines.js';
import type { Source } from './slow-periods.js';
import { betweenHistograms, betweenUsages, more, totalOf, type Totals } from './totals.js';

/** What outlives a restart of the coordinator. */
export interface StoredBaselines {
  readonly service: string;
  readonly learnedMs: number;
  readonly load: Totals;
  readonly series: readonly {
    readonly name: string;
    readonly idleMs: number;
    readonly usual: Totals;
    readonly outcomes?: StoredOutcomes | undefined;
  }[];
  /** Releases up to 1.2 neither write nor read outcomes. */
  readonly outcomes?: StoredServiceOutcomes | undefined;
}

export type BaselinesView = Pick<
  ServiceBaselines,
  'slow' | 'isOff' | 'acceptedAtMs' | 'load' | 'series' | 'outcomes' | 'isExternal'
>;

/** What a process has added to one of its histograms. */
export interface Increment {
  readonly name: string;
  readonly isTarget: boolean;
  readonly totals: Totals;
  readonly failed: number;
  readonly redirected: number;
  readonly refused: number;
  readonly untimed: number;
}

/** The last histogram of one series of a process. There may be 200,000, so it is flat and has no copy of the name. */
interface Latest extends Omit<Histogram, 'of'> {
  readonly atMs: number;
}

interface Process extends Source {
  firstWorkMs: number;
  readonly incarnation: number;
  readonly baselines: ServiceBaselines;
  readonly firstSeenMs: number;
  usage: Usage | undefined;
  /** Of its last heartbeat. */
  results: Results | undefined;
  readonly latest: Map<Series, Latest>;
}

/** Further ones are not measured. A service makes room by its series that was unused for longest. */
export const BASELINE_LIMITS = { processes: 3000, series: 50_000, ofService: 400, ofAllProcesses: 200_000 };
/** A weekly job keeps its baseline. */
const KEPT_MS = 8 * 86_400_000;
/** By then an agent has sent each histogram that has changed. */
const ROUND_MS = 60_000;

export class Baselines {
  readonly services = new Map<string, ServiceBaselines>();
  readonly listeners: ((increment: Increment, beat: Beat) => void)[] = [];
  private readonly processes = new Map<string, Process>();
  /** The incarnations of processes that were silent for long. If one returns, its totals must not count again. */
  private readonly swept = new Map<string, number>();
  private counts = { series: 0, ofAllProcesses: 0 };
  private sweptAtMs = -Infinity;

  /** `knownMs`: for how long this coordinator has had heartbeats of that process. */
  take(beat: Beat, knownMs: number, nowMs: number): void {
    if (nowMs - this.sweptAtMs >= ROUND_MS) this.sweep(nowMs);
    const source = this.processOf(beat, knownMs, nowMs);
    if (source === undefined) return;
    const { usage, durations = [], calls = [] } = beat.results ?? {};
    const { baselines } = source;
    source.lastSeenMs = nowMs;
    // A process may make calls long before its first work.
    if (source.usage === undefined && source.firstWorkMs > -Infinity) source.firstWorkMs = nowMs;
    source.usage ??= usage;
    if (usage !== undefined && source.usage !== undefined && usage.upMs > source.usage.upMs) {
      const totals = betweenUsages(source.usage, usage, calls);
      const isFailing = calls.some(({ overdue }) => overdue) || beat.vitals.errorRate > CLEAR_SHARE;
      source.usage = usage;
      baselines.load.take({ source, atMs: nowMs, totals, isPending: !isFailing && totals.spanMs < SLOW_WINDOW.ms });
    }
    for (const histogram of durations) {
      const increment = this.takeHistogram(source, histogram, nowMs);
      if (increment !== undefined) for (const listener of this.listeners) listener(increment, beat);
    }
    takeOutcomes(source, beat, nowMs);
    baselines.reviewHosts(nowMs);
    baselines.review(nowMs, beat.intervalMs);
  }

  forget(nodeIds: readonly string[]): void {
    for (const nodeId of nodeIds) for (const known of [this.processes, this.swept]) known.delete(nodeId);
  }

  /** Of each limit. Above 1, something was refused. */
  usedShares(): typeof BASELINE_LIMITS {
    const largest = [...this.services.values()].reduce((most, { series }) => Math.max(most, series.size), 0);
    return {
      processes: this.processes.size / BASELINE_LIMITS.processes,
      series: this.counts.series / BASELINE_LIMITS.series,
      ofService: largest / BASELINE_LIMITS.ofService,
      ofAllProcesses: this.counts.ofAllProcesses / BASELINE_LIMITS.ofAllProcesses,
    };
  }

  *stored(nowMs: number): Generator<StoredBaselines> {
    for (const [service, { learnedMs, load, series, outcomes }] of this.services)
      yield {
        service,
        learnedMs,
        load: load.before(nowMs),
        series: Array.from(series.values(), ({ name, usedAtMs, usual, outcomes: own }) => ({
          name,
          idleMs: Math.max(0, nowMs - usedAtMs),
          usual,
          outcomes: own.stored,
        })),
        outcomes: outcomes.stored,
      };
  }

  restore({ service, learnedMs, load, series, outcomes }: StoredBaselines, nowMs: number): void {
    const baselines = this.serviceOf(service);
    [baselines.learnedMs, baselines.load.usual] = [learnedMs, totalOf([load])];
    baselines.outcomes = new ServiceOutcomes(baselines.series, outcomes);
    for (const { name, idleMs, usual, outcomes: own } of series) {
      const one = this.seriesOf(baselines, name, nowMs - idleMs);
      if (one !== undefined) [one.usual, one.outcomes] = [totalOf([usual]), new Outcomes(name, own)];
    }
  }

  private takeHistogram(source: Process, histogram: Histogram, nowMs: number): Increment | undefined {
    const series = this.seriesOf(source.baselines, histogram.of, nowMs);
    if (series === undefined) return undefined;
    const last = source.latest.get(series);
    if (last === undefined && ++this.counts.ofAllProcesses > BASELINE_LIMITS.ofAllProcesses) return undefined;
    const { from, n, ms, busyMs, redirected, refused, untimed, uses } = histogram;
    // A blocked process repeats its last report.
    if (last?.n === n && last.untimed === untimed) return undefined;
    source.latest.set(series, {
      from,
      n,
      ms,
      busyMs,
      failed: histogram.failed,
      redirected,
      refused,
      untimed,
      uses,
      atMs: nowMs,
    });
    // The first totals of an older process cover an unknown time.
    if (last === undefined && source.firstWorkMs === -Infinity) return undefined;
    const spanMs = Math.min(SLOW_WINDOW.ms, Math.max(1000, nowMs - (last?.atMs ?? source.firstSeenMs)));
    const totals = betweenHistograms(last, histogram, spanMs);
    const failed = more(histogram.failed, last?.failed);
    if (totals.n > 0)
      source.baselines.take(series, { source, atMs: nowMs, totals, isPending: failed <= CLEAR_SHARE * totals.n });
    const increment = {
      name: series.name,
      isTarget: series.isTarget,
      totals,
      failed,
      redirected: more(redirected, last?.redirected),
      refused: more(refused, last?.refused),
      untimed: more(untimed, last?.untimed),
    };
    const { outcomes, isExternal } = source.baselines;
    const ended = {
      count: totals.n + increment.untimed,
      failed,
      redirected: increment.redirected,
      refused: increment.refused,
    };
    series.usedAtMs = nowMs;
    outcomes.takeHistogram(series, ended, histogram.status);
    if (isExternal && (series.name === OTHER_TARGETS || isExternal(series.name)))
      outcomes.takeExternal(series.name, ended);
    return increment;
  }

  /** Undefined until it reports work or calls. */
  private processOf(beat: Beat, knownMs: number, nowMs: number): Process | undefined {
    const { nodeId, incarnation, service, tags, seq, intervalMs, results } = beat;
    const known = this.processes.get(nodeId);
    if (known?.incarnation === incarnation) return known;
    if (
      (results?.usage ?? results?.durations) === undefined ||
      (!known && this.processes.size >= BASELINE_LIMITS.processes)
    )
      return undefined;
    const isFromStart = this.swept.get(nodeId) !== incarnation && (seq - 1) * intervalMs < knownMs + REPORT_FRESH_MS;
    const source: Process = {
      nodeId,
      incarnation,
      baselines: this.serviceOf(service),
      firstWorkMs: isFromStart ? nowMs : -Infinity,
      firstSeenMs: nowMs,
      lastSeenMs: nowMs,
      usage: undefined,
      results: undefined,
      latest: new Map(),
    };
    source.baselines.configure(incarnation, tags[SLOWDOWNS_TAG]);
    this.processes.set(nodeId, source);
    return source;
  }

  private serviceOf(name: string): ServiceBaselines {
    const baselines = this.services.get(name) ?? new ServiceBaselines();
    this.services.set(name, baselines);
    return baselines;
  }

  private seriesOf({ series }: ServiceBaselines, name: string, nowMs: number): Series | undefined {
    const known = series.get(name);
    if (known !== undefined) return known;
    if (series.size >= BASELINE_LIMITS.ofService) {
      const oldest = [...series.values()].reduce((a, b) => (b.usedAtMs < a.usedAtMs ? b : a));
      if (nowMs - oldest.usedAtMs < SLOW_WINDOW.quietMs) return undefined;
      series.delete(oldest.name);
    } else if (++this.counts.series > BASELINE_LIMITS.series) return undefined;
    return series.set(name, new Series(name, nowMs)).get(name);
  }

  private sweep(nowMs: number): void {
    const counts = { series: 0, ofAllProcesses: 0 };
    const running = new Set<ServiceBaselines>();
    for (const [nodeId, source] of this.processes) {
      const { baselines, latest, lastSeenMs, incarnation } = source;
      if (nowMs - lastSeenMs > 2 * ROUND_MS && this.processes.delete(nodeId)) this.swept.set(nodeId, incarnation);
      for (const one of latest.keys())
        if (baselines.series.get(one.name) !== one && latest.delete(one)) source.firstWorkMs = -Infinity;
      counts.ofAllProcesses += latest.size;
      if (this.processes.has(nodeId)) running.add(baselines);
    }
    for (const [service, baselines] of this.services) {
      const { series } = baselines;
      for (const { name, usedAtMs } of series.values()) if (nowMs - usedAtMs > KEPT_MS) series.delete(name);
      counts.series += series.size;
      if (running.has(baselines)) continue;
      baselines.review(nowMs, 0);
      if (series.size === 0) this.services.delete(service);
    }
    [this.counts, this.sweptAtMs] = [counts, nowMs];
  }
}

function takeOutcomes(source: Process, { results, state, mainLagMs, intervalMs }: Beat, nowMs: number): void {
  // A blocked process repeats old figures, or sends none.
  if (results === undefined || mainLagMs > 0) return;
  const { outcomes } = source.baselines;
  const last = source.results ?? results;
  source.results = results;
  const ended = {
    count: more(results.count, last.count),
    failed: more(results.failed, last.failed),
    redirected: more(results.redirected, last.redirected),
    refused: more(results.refused, last.refused),
  };
  outcomes.takeTotals(ended, more(results.unmatched, last.unmatched));
  outcomes.takeErrors(results);
  if (state === 'running') outcomes.advance(nowMs, intervalMs);
}
