/**
 * This file feeds the baselines, which describe how each service usually behaves. Heartbeats carry totals since the
 * start of a process, so each heartbeat is subtracted from the next, and the difference goes to the baselines of the
 * service. The numbers of processes and series are limited, so that memory is bounded.
 */
import type { Beat, Histogram, Results } from '@muster/contracts';
import type { Refuse } from '@muster/explain';
import { releaseIn } from '@muster/membership';
import { WINDOW_MS } from '../ledger/window.js';
import type { StoredErrorSeries } from '../ledger/caught-errors/error-series.js';
import type { StoredFlows } from '../ledger/flows/service-flows.js';
import type { StoredJob } from '../jobs/job.js';
import type { ServicePrograms, StoredPrograms } from '../jobs/service-programs.js';
import { type Ended, Ledger, type StoredLedger } from '../ledger/ledger.js';
import { OTHER_TARGETS, ServiceLedger, type StoredServiceLedger } from '../ledger/service-ledger.js';
import { CLEAR_SHARE, HISTOGRAM_ROUND_MS } from '../policy/index.js';
import { computeAgeMs } from '../releases/starts.js';
import { Series } from './series.js';
import { findReplaced, WaitingSeries } from './series-limit.js';
import { ServiceBaselines, SLOWDOWNS_TAG } from './service-baselines.js';
import { TimedWork } from './timed-work.js';
import {
  computeIncrease,
  countEnded,
  hasBegunAgain,
  type HistogramSums,
  isUnchanged,
  subtractHistograms,
  sumTotals,
  type Totals,
} from './totals.js';
import { takeUsage, type UsageSource } from './usage.js';

/** Holds the baselines of one service in the form that is saved, so that they survive a restart of the coordinator. */
export interface StoredBaselines {
  readonly service: string;
  readonly learnedMs: number;
  readonly load: Totals;
  readonly series: readonly {
    readonly name: string;
    readonly idleMs: number;
    readonly usual: Totals;
    readonly outcomes?: StoredLedger | undefined;
  }[];
  /** This field is optional, because releases up to 1.2 neither write nor read outcomes. */
  readonly outcomes?: StoredServiceLedger | undefined;
  /** The following fields are optional, because releases up to 1.3 neither write nor read them. */
  readonly errors?: readonly StoredErrorSeries[] | undefined;
  readonly flows?: StoredFlows | undefined;
  /** The following fields are optional, because releases up to 1.4 neither write nor read them. */
  readonly jobs?: readonly StoredJob[] | undefined;
  readonly programs?: StoredPrograms | undefined;
}

export type BaselinesView = Pick<
  ServiceBaselines,
  | 'slow'
  | 'isOff'
  | 'acceptedAtMs'
  | 'load'
  | 'series'
  | 'ledger'
  | 'errors'
  | 'flows'
  | 'jobs'
  | 'programs'
  | 'isExternal'
>;

/**
 * An increment holds the requests, messages, jobs or calls that a process has added to one of its histograms since it
 * last sent that histogram.
 */
export interface Increment extends Omit<Ended, 'count'> {
  readonly name: string;
  readonly isTarget: boolean;
  readonly totals: Totals;
  readonly untimed: number;
}

/**
 * Holds the last histogram that one process sent for one series. The object is flat and omits the name of the series to
 * save memory, because there can be 200,000 such objects.
 */
interface LastHistogram extends Omit<Histogram, 'of'>, HistogramSums {
  readonly atMs: number;
}

interface Process extends UsageSource {
  readonly incarnation: number;
  readonly firstSeenMs: number;
  /** These results come from the last heartbeat that the process sent while it was not blocked. */
  results: Results | undefined;
  readonly histograms: Map<Series, LastHistogram>;
  /** This is made when the process first reports a series for which its service has no place. */
  waiting?: WaitingSeries;
  /** Holds the age that the process had at its latest report of errors, and of flows. */
  readonly reportedUpMs: Record<'errors' | 'flows', number>;
}

/**
 * Processes and series beyond these limits are not measured. A series is one route, handler, job or call
 * target. `ofService` limits the series of one service. At that limit, a new series replaces one that has long
 * been unused, or one that is far less busy.
 */
export const BASELINE_LIMITS = { processes: 3000, series: 50_000, ofService: 400, ofAllProcesses: 200_000 };
/** An unused series is kept for eight days, so that a weekly job keeps its baseline. */
const KEPT_MS = 8 * 86_400_000;
/**
 * A service without series may still have learned its flows and errors, so it is kept as long as a series. The limit on
 * series does not cover such services, so only this many are kept while they do not run.
 */
export const STOPPED_WITHOUT_SERIES_MAX = 1000;
const SWEEP_EVERY_MS = 60_000;

export class Baselines {
  readonly services = new Map<string, ServiceBaselines>();
  readonly listeners: ((increment: Increment, beat: Beat) => void)[] = [];
  private readonly processes = new Map<string, Process>();
  /**
   * Maps node ids to the incarnations of processes that were dropped after a long silence. If such a process returns,
   * it must not be taken for a new process, or its totals would be counted a second time.
   */
  private readonly sweptIncarnations = new Map<string, number>();
  private counts = { series: 0, ofAllProcesses: 0 };
  private sweptAtMs = -Infinity;

  constructor(private readonly refuse: Refuse = () => undefined) {}

  /**
   * Returns what the histograms of a heartbeat have added. This coordinator has known its process for `knownMs`.
   */
  take(beat: Beat, knownMs: number, nowMs: number): Increment[] {
    if (nowMs - this.sweptAtMs >= SWEEP_EVERY_MS) this.sweep(nowMs);
    const source = this.findOrAddProcess(beat, knownMs, nowMs);
    if (source === undefined) return [];
    source.lastSeenMs = nowMs;
    source.baselines.ranAtMs = nowMs;
    takeUsage(source, beat, nowMs);
    const increments = (beat.results?.durations ?? []).flatMap((next) => this.takeHistogram(source, next, nowMs) ?? []);
    for (const increment of increments) {
      if (!increment.isTarget) source.timedWork?.add(increment.totals);
      for (const listener of this.listeners) listener(increment, beat);
    }
    takeOutcomes(source, beat, nowMs);
    takeIntervals(source, beat, nowMs);
    source.baselines.reviewHosts(nowMs);
    source.baselines.review(nowMs, beat.intervalMs);
    return increments;
  }

  /** Takes the scheduled jobs of a heartbeat that `take` has had. A blocked process only repeats its old reports. */
  takeJobs(beat: Beat, nowUnixMs: number): void {
    const { service, results, state, mainLagMs } = beat;
    const baselines = this.services.get(service);
    if (baselines === undefined || mainLagMs > 0) return;
    baselines.jobs.takeBeat(results?.jobs ?? [], state === 'running', nowUnixMs);
    baselines.programs.takeBeat(beat, nowUnixMs);
  }

  /** Returns the programs of a service of which a process has just reported. The service needs no member. */
  touchPrograms(service: string, nowMs: number): ServicePrograms {
    const baselines = this.findOrAddService(service);
    baselines.ranAtMs = nowMs;
    return baselines.programs;
  }

  forget(nodeIds: readonly string[]): void {
    for (const nodeId of nodeIds) {
      this.processes.delete(nodeId);
      this.sweptIncarnations.delete(nodeId);
    }
  }

  /** Returns the share of each memory limit that is in use. A share above 1 means that some data was refused. */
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
    for (const [service, baselines] of this.services) {
      yield {
        service,
        learnedMs: baselines.learnedMs,
        load: baselines.load.sumUsualBefore(nowMs),
        series: Array.from(baselines.series.values(), ({ name, usedAtMs, usual, ledger }) => ({
          name,
          idleMs: Math.max(0, nowMs - usedAtMs),
          usual,
          outcomes: ledger.stored,
        })),
        outcomes: baselines.ledger.stored,
        errors: baselines.errors.stored,
        flows: baselines.flows.stored,
        jobs: baselines.jobs.stored,
        programs: baselines.programs.stored,
      };
    }
  }

  restore(stored: StoredBaselines, nowMs: number): void {
    const baselines = this.findOrAddService(stored.service);
    baselines.ranAtMs = nowMs;
    baselines.learnedMs = stored.learnedMs;
    baselines.load.usual = sumTotals([stored.load]);
    baselines.ledger = new ServiceLedger(baselines.series, stored.outcomes);
    baselines.errors.restore(stored.errors ?? [], nowMs);
    if (stored.flows !== undefined) baselines.flows.restore(stored.flows);
    baselines.jobs.restore(stored.jobs ?? []);
    if (stored.programs !== undefined) baselines.programs.restore(stored.programs);
    for (const { name, idleMs, usual, outcomes } of stored.series) {
      const series = this.findOrAddSeries(baselines, name, nowMs - idleMs);
      if (series === undefined) continue;
      series.usual = sumTotals([usual]);
      series.ledger = new Ledger(name, outcomes);
    }
  }

  private takeHistogram(source: Process, histogram: Histogram, nowMs: number): Increment | undefined {
    const { baselines } = source;
    const isFull = baselines.series.size >= BASELINE_LIMITS.ofService;
    const perMs = isFull && !baselines.series.has(histogram.of) ? this.measureWaiting(source, histogram, nowMs) : 0;
    const series = this.findOrAddSeries(baselines, histogram.of, nowMs, perMs);
    if (series === undefined) {
      if (isFull) baselines.refuse('baseline-series-of-service');
      else baselines.refuse(baselines.series.size === 0 ? 'baseline-services' : 'baseline-series');
      return undefined;
    }
    const last = source.histograms.get(series);
    if (last === undefined) {
      this.counts.ofAllProcesses += 1;
      if (this.counts.ofAllProcesses > BASELINE_LIMITS.ofAllProcesses) {
        baselines.refuse('baseline-histograms');
        return undefined;
      }
    }
    // An unchanged histogram is ignored, because a blocked process repeats its last report.
    if (last !== undefined && isUnchanged(histogram, last)) return undefined;
    const { from, n, ms, busyMs, failed, unknown, retried, redirected, refused, untimed, uses } = histogram;
    const endedCount = countEnded(histogram);
    const current = {
      from,
      n,
      ms,
      busyMs,
      failed,
      unknown,
      retried,
      redirected,
      refused,
      untimed,
      uses,
      endedCount,
      atMs: nowMs,
    };
    source.histograms.set(series, current);
    // A first histogram is not counted if it covers an unknown time. That is so if the start of the process was not
    // seen, and if the series may have waited for its place.
    if (last === undefined && (source.firstWorkMs === -Infinity || isFull || source.waiting)) return undefined;
    // An agent begins a histogram again when a route gets its place back. The old one cannot be subtracted from it.
    if (last !== undefined && hasBegunAgain(current, last)) return undefined;

    const elapsedMs = nowMs - (last?.atMs ?? source.firstSeenMs);
    const increment = buildIncrement(series, histogram, last, Math.min(HISTOGRAM_ROUND_MS, Math.max(1000, elapsedMs)));
    applyIncrement(source, series, increment, histogram, nowMs);
    series.ledger.calls?.noteRetried(computeIncrease(retried, last?.retried));
    return increment;
  }

  private measureWaiting(source: Process, histogram: Histogram, nowMs: number): number {
    const waiting = (source.waiting ??= new WaitingSeries());
    if (this.counts.ofAllProcesses >= BASELINE_LIMITS.ofAllProcesses) return 0;
    const { size } = waiting;
    const perMs = waiting.measure(histogram, nowMs);
    this.counts.ofAllProcesses += waiting.size - size;
    return perMs;
  }

  /**
   * Returns the record of the sending process. A process gets a record only once it reports its usage or durations, and
   * only if the limit on processes leaves room.
   */
  private findOrAddProcess(beat: Beat, knownMs: number, nowMs: number): Process | undefined {
    const { nodeId, incarnation, service, tags } = beat;
    const known = this.processes.get(nodeId);
    if (known?.incarnation === incarnation) return known;
    const hasRoom = known !== undefined || this.processes.size < BASELINE_LIMITS.processes;
    if (!hasMeasurements(beat)) return undefined;
    if (!hasRoom) {
      const hasMeasuredProcess = nowMs - (this.services.get(service)?.ranAtMs ?? -Infinity) <= HISTOGRAM_ROUND_MS;
      this.refuse(hasMeasuredProcess ? 'baseline-processes' : 'baseline-services', service);
      return undefined;
    }
    const wasSwept = this.sweptIncarnations.get(nodeId) === incarnation;
    const isSeenFromStart = !wasSwept && computeAgeMs(beat) < knownMs + WINDOW_MS;
    // One heartbeat is allowed for, because heartbeats do not arrive at exact intervals.
    const hasMissedBeats = beat.seq - 1 > Math.ceil(knownMs / beat.intervalMs) + 1;
    const observesOwnTime = beat.observes?.includes('own-time') ?? true;
    const source: Process = {
      nodeId,
      incarnation,
      baselines: this.findOrAddService(service),
      firstWorkMs: isSeenFromStart ? nowMs : -Infinity,
      unheardFromMs: hasMissedBeats ? nowMs - computeAgeMs(beat) : undefined,
      firstSeenMs: nowMs,
      lastSeenMs: nowMs,
      usage: undefined,
      timedWork: observesOwnTime ? undefined : new TimedWork(),
      results: undefined,
      histograms: new Map(),
      reportedUpMs: { errors: -1, flows: -1 },
    };
    if (isSeenFromStart) source.baselines.ledger.noteStart(nowMs);
    source.baselines.configure(incarnation, tags[SLOWDOWNS_TAG], observesOwnTime);
    source.baselines.flows.noteProcess(incarnation, [tags['version'], releaseIn(tags)].join());
    this.processes.set(nodeId, source);
    return source;
  }

  private findOrAddService(service: string): ServiceBaselines {
    const baselines = this.services.get(service) ?? new ServiceBaselines((limit) => this.refuse(limit, service));
    this.services.set(service, baselines);
    return baselines;
  }

  /** `perMs` says how busy a new series is, where that is known. */
  private findOrAddSeries(
    { series: seriesByName }: ServiceBaselines,
    name: string,
    nowMs: number,
    perMs = 0,
  ): Series | undefined {
    const known = seriesByName.get(name);
    if (known !== undefined) return known;
    if (seriesByName.size >= BASELINE_LIMITS.ofService) {
      const replaced = findReplaced([...seriesByName.values()], perMs, nowMs);
      if (replaced === undefined) return undefined;
      seriesByName.delete(replaced.name);
    } else {
      this.counts.series += 1;
      if (this.counts.series > BASELINE_LIMITS.series) return undefined;
    }
    const series = new Series(name, nowMs);
    seriesByName.set(name, series);
    return series;
  }

  /** Drops silent processes, unused series and stopped services, and counts again how much of the limits is in use. */
  private sweep(nowMs: number): void {
    this.counts = { series: 0, ofAllProcesses: 0 };
    this.sweptAtMs = nowMs;
    const runningServices = new Set<ServiceBaselines>();
    for (const [nodeId, source] of this.processes) {
      if (nowMs - source.lastSeenMs > 2 * HISTOGRAM_ROUND_MS) {
        this.processes.delete(nodeId);
        this.sweptIncarnations.set(nodeId, source.incarnation);
      } else {
        runningServices.add(source.baselines);
      }
      forgetDroppedSeries(source);
      source.waiting?.expire(nowMs);
      this.counts.ofAllProcesses += source.histograms.size + (source.waiting?.size ?? 0);
    }
    const stoppedWithoutSeries: [string, ServiceBaselines][] = [];
    for (const [service, baselines] of this.services) {
      const { series } = baselines;
      for (const { name, usedAtMs } of series.values()) {
        if (nowMs - usedAtMs > KEPT_MS) series.delete(name);
      }
      this.counts.series += series.size;
      baselines.errors.expire(nowMs);
      if (runningServices.has(baselines)) continue;
      baselines.review(nowMs, 0);
      if (series.size === 0) stoppedWithoutSeries.push([service, baselines]);
    }
    const latestFirst = stoppedWithoutSeries.sort(([, a], [, b]) => b.ranAtMs - a.ranAtMs);
    for (const [rank, [service, { ranAtMs, programs }]] of latestFirst.entries()) {
      // A program that is meant to end may pause for longer, and is forgotten by a rule of its own.
      const isGone = nowMs - ranAtMs > KEPT_MS && programs.size === 0;
      if (rank >= STOPPED_WITHOUT_SERIES_MAX || isGone) this.services.delete(service);
    }
  }
}

/**
 * Forgets the histograms of a process for series that its service has dropped. The process then counts as not seen from
 * its start, so that its totals are not counted a second time if such a series returns.
 */
function forgetDroppedSeries(source: Process): void {
  for (const series of source.histograms.keys()) {
    if (source.baselines.series.get(series.name) === series) continue;
    source.histograms.delete(series);
    source.firstWorkMs = -Infinity;
  }
}

/** Each interval counts once, although a process may repeat its last report while it is blocked. */
function takeIntervals({ nodeId, baselines, reportedUpMs }: Process, { results }: Beat, nowMs: number): void {
  const { errors, flows } = results ?? {};
  if (errors !== undefined && errors.upMs > reportedUpMs.errors) {
    reportedUpMs.errors = errors.upMs;
    baselines.errors.take(nodeId, errors, nowMs);
    baselines.flows.takeErrors(errors);
  }
  if (flows !== undefined && flows.upMs > reportedUpMs.flows) {
    reportedUpMs.flows = flows.upMs;
    baselines.flows.take(flows, nowMs);
  }
}

function buildIncrement(
  series: Series,
  histogram: Histogram,
  last: LastHistogram | undefined,
  spanMs: number,
): Increment {
  return {
    name: series.name,
    isTarget: series.isTarget,
    totals: subtractHistograms(histogram, last, spanMs),
    failed: computeIncrease(histogram.failed, last?.failed),
    unknown: computeIncrease(histogram.unknown, last?.unknown),
    redirected: computeIncrease(histogram.redirected, last?.redirected),
    refused: computeIncrease(histogram.refused, last?.refused),
    untimed: computeIncrease(histogram.untimed, last?.untimed),
  };
}

function applyIncrement(
  source: Process,
  series: Series,
  { totals, failed, unknown, redirected, refused, untimed }: Increment,
  histogram: Histogram,
  nowMs: number,
): void {
  const { baselines } = source;
  const mayBeLearned = failed <= CLEAR_SHARE * totals.n;
  if (totals.n > 0) baselines.take(series, { source, atMs: nowMs, totals, isPending: mayBeLearned });
  series.usedAtMs = nowMs;
  const { ledger, isExternal } = baselines;
  const ended: Ended = { count: totals.n + untimed, failed, unknown, redirected, refused };
  ledger.takeHistogram(series, ended, histogram);
  const isExternalHost = isExternal !== undefined && (series.name === OTHER_TARGETS || isExternal(series.name));
  if (isExternalHost) ledger.takeExternal(series.name, ended);
}

function takeOutcomes(source: Process, { results, state, mainLagMs, intervalMs }: Beat, nowMs: number): void {
  // The figures of a blocked process are ignored, because such a process repeats old figures or sends none.
  if (results === undefined || mainLagMs > 0) return;
  const { ledger } = source.baselines;
  const last = source.results ?? results;
  source.results = results;
  const ended: Ended = {
    count: computeIncrease(results.count, last.count),
    failed: computeIncrease(results.failed, last.failed),
    unknown: computeIncrease(results.unknown, last.unknown),
    redirected: computeIncrease(results.redirected, last.redirected),
    refused: computeIncrease(results.refused, last.refused),
  };
  ledger.takeTotals(ended, computeIncrease(results.unmatched, last.unmatched));
  ledger.takeErrors(source.nodeId, results);
  if (state === 'running') ledger.advance(nowMs, intervalMs);
}

function hasMeasurements({ results }: Beat): boolean {
  const { usage, durations, errors, flows, backlogs, jobs } = results ?? {};
  return (usage ?? durations ?? errors ?? flows ?? backlogs ?? jobs) !== undefined;
}
