/**
 * This file turns cells into the lines of a chart. It divides a range of time into steps, adds each cell to
 * the steps that the cell covers, and computes one point of each line per step. A point is null if nothing is
 * known about its step.
 */
import type { Performance, TimePart } from '@muster/contracts';
import { sumBy, WINDOW_MS } from '@muster/reports';
import {
  addSamples,
  addSums,
  type Cell,
  createSums,
  mergeSamples,
  NO_SAMPLE,
  type Sample,
  type Sums,
} from './cells.js';
import { computeFigures, listTimeParts, roundFigure } from './figures.js';
import { floorTo, type Range, STEP_MS } from './time-series.js';

type Line = (number | null)[];

interface Point {
  readonly sums: Sums;
  /** Counts the requests or calls that ended during this step, even if they were reported during a later step. */
  doneCount: number;
  uptimeMs: number;
  /** Maps the name of each route or caller to its sample for this step. */
  readonly samples: Map<string, Sample>;
}

/** A summary holds everything that is needed to compute the values of all lines for one step. */
interface Summary {
  readonly point: Point;
  /** This sample adds up the samples of all routes or callers in the step. */
  readonly sample: Sample;
  /**
   * This is the step's sample if the chart shows calls and the step has been sampled. Otherwise the field is undefined.
   */
  readonly callSample: Sample | undefined;
  /** Durations are computed from these sums. The sums are empty if too few reports for the step have arrived yet. */
  readonly timed: Sums;
  /** True if some of the requests or calls of the step may not have been reported yet. */
  readonly isIncomplete: boolean;
  /** True if some routes may lack figures for the step, because it has just begun or was not watched throughout. */
  readonly mayLackRoutes: boolean;
}

const STEPS_MS = [STEP_MS, 60_000, 120_000, 600_000];
/** A rate is shown for a step only if the coordinator was running for at least this share of the step. */
const UPTIME_SHARE = 0.85;
const POINTS_MAX = 150;
/** Agents send the histogram of a busy route at this interval. */
const REPORT_MS = 5000;

const divide = (part: number, whole: number): number | null => (whole > 0 ? roundFigure(part / whole) : null);

export class Chart implements Range {
  readonly stepMs: number;
  readonly fromUnixMs: number;
  readonly untilUnixMs: number;
  private readonly points: Point[];
  /**
   * These sums estimate the interval between reports. Each report covers some time before the slot in which it arrived.
   * `ms` adds up that time once for each request or call in the report, and `count` adds up those requests or calls.
   * The mean time is half of the interval between reports.
   */
  private readonly reach = { ms: 0, count: 0 };
  /** Steps that begin before this position have no rate. */
  private start = 0;

  /**
   * `slotMs` is the length of the coarsest stored slot in the range. The steps of the chart are
   * never shorter than that.
   */
  constructor({ fromUnixMs, untilUnixMs }: Range, slotMs: number) {
    const stepMinMs = Math.max(slotMs, (untilUnixMs - fromUnixMs) / POINTS_MAX);
    this.stepMs = STEPS_MS.find((ms) => ms >= stepMinMs) ?? stepMinMs;
    this.fromUnixMs = floorTo(fromUnixMs, this.stepMs);
    this.untilUnixMs = untilUnixMs;
    const length = Math.max(0, Math.ceil((untilUnixMs - this.fromUnixMs) / this.stepMs));
    this.points = Array.from({ length }, () => ({ sums: createSums(), doneCount: 0, uptimeMs: 0, samples: new Map() }));
  }

  /** Says that the subject did not exist before this time. */
  startAt(unixMs: number): void {
    this.start = this.computePosition(unixMs);
  }

  addUptime({ count }: Cell, slotUnixMs: number): void {
    const point = this.findPoint(slotUnixMs);
    if (point !== undefined) point.uptimeMs += count;
  }

  /**
   * Adds a cell, and spreads its requests or calls over the time that the cell covers, because one report
   * may cover several steps.
   */
  add(cell: Cell, slotUnixMs: number): void {
    if (cell.sample !== undefined) return this.addSample(cell.name, cell.sample, slotUnixMs);
    const from = this.computePosition(cell.fromUnixMs);
    const until = this.computePosition(cell.untilUnixMs);
    const hasFinestSteps = this.stepMs === STEP_MS;
    for (let index = Math.floor(from); index < until; index++) {
      const point = this.points[index];
      if (point === undefined) continue;
      const share = (Math.min(until, index + 1) - Math.max(from, index)) / (until - from);
      point.doneCount += share * cell.count;
      if (hasFinestSteps) addSums(point.sums, cell, share);
    }
    const arrivalPoint = this.findPoint(slotUnixMs);
    if (!hasFinestSteps && arrivalPoint !== undefined) addSums(arrivalPoint.sums, cell);
    this.reach.ms += cell.count * Math.max(0, slotUnixMs - cell.fromUnixMs);
    this.reach.count += cell.count;
  }

  /** Returns for how many seconds the coordinator was running between `unixMs` and the end of the chart. */
  countObservedSeconds(unixMs: number): number {
    const from = this.computePosition(unixMs);
    const until = this.computePosition(this.untilUnixMs);
    const observedMs = this.points.reduce((sumMs, { uptimeMs }, index) => {
      const elapsedMs = this.stepMs * Math.max(0, Math.min(until, index + 1) - from);
      return sumMs + Math.min(uptimeMs, elapsedMs);
    }, 0);
    return observedMs / 1000;
  }

  /**
   * Computes all lines. If the chart shows the calls to a dependency (`isOfCalls`), samples are preferred to
   * histograms, because samples are more exact in time.
   */
  buildLines(nowUnixMs: number, isOfCalls: boolean): Performance['lines'] {
    const summaries = this.summarize(nowUnixMs, isOfCalls);
    const figures = summaries.map(({ timed }) => computeFigures(timed));
    const timeParts = summaries.map(({ timed }) => listTimeParts(timed.totals, () => ({ name: '' })));
    const buildTimeLine = (kind: TimePart['kind']): Line => timeParts.map((parts) => sumTimeParts(parts, kind));
    return {
      perSecond: summaries.map((summary, index) => (index < this.start ? null : this.computeRate(summary))),
      failedShare: buildShareLine(summaries, 'failed').map((share, index) => {
        const callSample = summaries[index]?.callSample;
        return callSample === undefined ? share : divide(callSample.failed, callSample.count);
      }),
      p50Ms: figures.map(({ p50Ms }) => p50Ms),
      p95Ms: figures.map(({ p95Ms }) => p95Ms),
      meanMs: figures.map(({ meanMs }, index) => {
        const callSample = summaries[index]?.callSample;
        return callSample === undefined ? meanMs : divide(callSample.ms, callSample.count);
      }),
      callsMs: buildTimeLine('calls'),
      poolMs: buildTimeLine('pool'),
      eventLoopMs: buildTimeLine('event-loop'),
      otherMs: buildTimeLine('other'),
      ...buildOptionalLines(summaries),
    };
  }

  private summarize(nowUnixMs: number, isOfCalls: boolean): Summary[] {
    const { points, reach, stepMs } = this;
    const reportIntervalMs = Math.max(REPORT_MS, (2 * reach.ms) / Math.max(1, reach.count));
    const reportedUntil = this.computePosition(nowUnixMs - reportIntervalMs);
    const isUptimeKnown = points.some(({ uptimeMs }) => uptimeMs > 0);
    return points.map((point, index) => {
      const sample = [...point.samples.values()].reduce(addSamples, NO_SAMPLE);
      // A step that has just begun gets no durations, because routes report in turns, and only some
      // have reported so far.
      const hasJustBegun = index + STEP_MS / 2 / stepMs > reportedUntil;
      return {
        point,
        sample,
        callSample: isOfCalls && sample.times > 0 ? sample : undefined,
        timed: hasJustBegun ? createSums() : point.sums,
        isIncomplete: index + 1 > reportedUntil,
        mayLackRoutes: hasJustBegun || (isUptimeKnown && point.uptimeMs < UPTIME_SHARE * stepMs),
      };
    });
  }

  private computeRate({ point, callSample, isIncomplete }: Summary): number | null {
    const { stepMs } = this;
    const hasFineSample = callSample !== undefined && stepMs === STEP_MS;
    if (hasFineSample && (isIncomplete || callSample.waiting > 0)) {
      return divide(1000 * callSample.count, callSample.times * WINDOW_MS);
    }
    if (isIncomplete || point.uptimeMs < UPTIME_SHARE * stepMs) return null;
    return roundFigure((1000 * point.doneCount) / stepMs);
  }

  private addSample(name: string, sample: Sample, slotUnixMs: number): void {
    const samples = this.findPoint(slotUnixMs)?.samples;
    samples?.set(name, mergeSamples(sample, samples.get(name)));
  }

  private findPoint(unixMs: number): Point | undefined {
    return this.points[Math.floor(this.computePosition(unixMs))];
  }

  /** Converts a time to the number of steps since the start of the chart. The result may be a fraction. */
  private computePosition(unixMs: number): number {
    return (unixMs - this.fromUnixMs) / this.stepMs;
  }
}

function sumTimeParts(parts: readonly TimePart[], kind: TimePart['kind']): number | null {
  return parts.length === 0 ? null : sumBy(parts, (part) => (part.kind === kind ? part.ms : 0));
}

/**
 * Routes report in turns, so a step that has just begun, or that borders on a restart, may hold only the healthy routes.
 * While an outcome continues, such a step gets no share, because a zero would look like a recovery. The first sign of an
 * outcome is shown at once.
 */
function buildShareLine(summaries: readonly Summary[], outcome: 'failed' | 'unknown' | 'redirected' | 'refused'): Line {
  let isContinuing = false;
  return summaries.map(({ point: { sums }, mayLackRoutes }) => {
    if (mayLackRoutes && isContinuing) return null;
    // A step whose outcomes are all unknown has no share of failures, because a zero would claim that it went well.
    if (outcome === 'failed' && sums.unknown > 0 && sums.unknown >= sums.count) return null;
    isContinuing = sums[outcome] > 0;
    return divide(sums[outcome], sums.count);
  });
}

/** Builds the lines for unknown outcomes, redirects, refusals and waiting work. A line that has no value above zero is left out. */
function buildOptionalLines(summaries: readonly Summary[]): Record<string, Line> {
  // A step that has just begun shows no value rather than zero, because that step may not have been sampled yet.
  const buildWaitingLine = (field: 'waiting' | 'waitingMs'): Line =>
    summaries.map(({ point, sample }) => sample[field] || (point.uptimeMs > STEP_MS / 2 ? 0 : null));
  const lines = {
    unknownShare: buildShareLine(summaries, 'unknown'),
    redirectedShare: buildShareLine(summaries, 'redirected'),
    refusedShare: buildShareLine(summaries, 'refused'),
    waiting: buildWaitingLine('waiting'),
    waitingMs: buildWaitingLine('waitingMs'),
  };
  return Object.fromEntries(Object.entries(lines).filter(([, line]) => line.some(Boolean)));
}
