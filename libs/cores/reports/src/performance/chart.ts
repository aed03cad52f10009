/** Adds cells up to the lines of a chart. */
import type { Performance } from '@muster/contracts';
import { sumOf, WINDOW_MS } from '../failing.js';
import { addSamples, addSums, type Cell, mergeSamples, NO_SAMPLE, noSums, type Sample, type Sums } from './cells.js';
import { figuresOf, partsOf, rounded } from './figures.js';
import { floorTo, type Range, STEP_MS } from './time-series.js';

interface Point {
  readonly sums: Sums;
  /** The work that was done in this step, whenever it was reported. */
  doneCount: number;
  uptimeMs: number;
  /** By route or caller. */
  readonly samples: Map<string, Sample>;
}

const STEPS_MS = [STEP_MS, 60_000, 120_000, 600_000];
/** A step of which the coordinator has seen less has no rate. */
const UPTIME_SHARE = 0.85;
const POINTS_MAX = 150;
/** Agents send a busy route this often. */
const REPORT_MS = 5000;

const ratioOf = (part: number, whole: number): number | null => (whole > 0 ? rounded(part / whole) : null);

export class Chart implements Range {
  readonly stepMs: number;
  readonly fromUnixMs: number;
  readonly untilUnixMs: number;
  private readonly points: Point[];
  /** How far reports reach back before their step, weighted by their work. That is half of their interval. */
  private readonly reach = { ms: 0, count: 0 };

  /** `slotMs`: the step of the coarsest slot. */
  constructor({ fromUnixMs, untilUnixMs }: Range, slotMs: number) {
    const leastMs = Math.max(slotMs, (untilUnixMs - fromUnixMs) / POINTS_MAX);
    this.stepMs = STEPS_MS.find((ms) => ms >= leastMs) ?? leastMs;
    [this.fromUnixMs, this.untilUnixMs] = [floorTo(fromUnixMs, this.stepMs), untilUnixMs];
    const length = Math.max(0, Math.ceil((untilUnixMs - this.fromUnixMs) / this.stepMs));
    this.points = Array.from({ length }, () => ({ sums: noSums(), doneCount: 0, uptimeMs: 0, samples: new Map() }));
  }

  addUptime({ count }: Cell, atUnixMs: number): void {
    const point = this.points[Math.floor(this.placeOf(atUnixMs))];
    if (point !== undefined) point.uptimeMs += count;
  }

  /** Reports come less often than the finest steps, so each is spread over the time that it covers. */
  add(cell: Cell, atUnixMs: number): void {
    if (cell.sample !== undefined) return this.addSample(cell.name, cell.sample, atUnixMs);
    const [from, until] = [this.placeOf(cell.fromUnixMs), this.placeOf(cell.untilUnixMs)];
    const isFinest = this.stepMs === STEP_MS;
    for (let at = Math.floor(from); at < until; at++) {
      const [point, share] = [this.points[at], (Math.min(until, at + 1) - Math.max(from, at)) / (until - from)];
      if (point === undefined) continue;
      point.doneCount += share * cell.count;
      if (isFinest) addSums(point.sums, cell, share);
    }
    const point = this.points[Math.floor(this.placeOf(atUnixMs))];
    if (!isFinest && point !== undefined) addSums(point.sums, cell);
    this.reach.ms += cell.count * Math.max(0, atUnixMs - cell.fromUnixMs);
    this.reach.count += cell.count;
  }

  /** The observed time since then. */
  secondsSince(unixMs: number): number {
    const [from, until] = [this.placeOf(unixMs), this.placeOf(this.untilUnixMs)];
    const restMsOf = (at: number): number => this.stepMs * Math.max(0, Math.min(until, at + 1) - from);
    return this.points.reduce((sum, { uptimeMs }, at) => sum + Math.min(uptimeMs, restMsOf(at)), 0) / 1000;
  }

  /** `isOfCalls`: the samples count its calls, and are more exact in time than the histograms. */
  lines(nowUnixMs: number, isOfCalls: boolean): Performance['lines'] {
    const { points, reach, stepMs } = this;
    const reported = this.placeOf(nowUnixMs - Math.max(REPORT_MS, (2 * reach.ms) / Math.max(1, reach.count)));
    // Routes report in turn, so a step that has just begun has the durations of only some.
    const timed = points.map(({ sums }, at) => (at + STEP_MS / 2 / stepMs > reported ? noSums() : sums));
    const samples = points.map((point) => [...point.samples.values()].reduce(addSamples, NO_SAMPLE));
    const sampleAt = (at: number): Sample => samples[at] ?? NO_SAMPLE;
    const durations = timed.map(figuresOf);
    const parts = timed.map((sums) => partsOf(sums.totals, () => ({ name: '' })));
    const lineOf = (wanted: string): (number | null)[] =>
      parts.map((own) => (own.length === 0 ? null : sumOf(own, ({ kind, ms }) => (kind === wanted ? ms : 0))));
    const isSampled = (at: number): boolean => isOfCalls && sampleAt(at).times > 0;
    // A step that has just begun may have had no sample yet.
    const waitsOf = (field: 'waiting' | 'waitingMs'): (number | null)[] =>
      points.map(({ uptimeMs }, at) => sampleAt(at)[field] || (uptimeMs > STEP_MS / 2 ? 0 : null));
    const sparse = {
      redirectedShare: points.map(({ sums }) => ratioOf(sums.redirected, sums.count)),
      refusedShare: points.map(({ sums }) => ratioOf(sums.refused, sums.count)),
      waiting: waitsOf('waiting'),
      waitingMs: waitsOf('waitingMs'),
    };
    return {
      perSecond: points.map(({ doneCount, uptimeMs }, at) => {
        const [{ count, times, waiting }, isLate] = [sampleAt(at), at + 1 > reported];
        if (isSampled(at) && stepMs === STEP_MS && (isLate || waiting > 0))
          return ratioOf(1000 * count, times * WINDOW_MS);
        return isLate || uptimeMs < UPTIME_SHARE * stepMs ? null : rounded((1000 * doneCount) / stepMs);
      }),
      failedShare: points
        .map(({ sums }, at) => (isSampled(at) ? sampleAt(at) : sums))
        .map(({ failed, count }) => ratioOf(failed, count)),
      p50Ms: durations.map(({ p50Ms }) => p50Ms),
      p95Ms: durations.map(({ p95Ms }) => p95Ms),
      meanMs: durations.map(({ meanMs }, at) =>
        isSampled(at) ? ratioOf(sampleAt(at).ms, sampleAt(at).count) : meanMs,
      ),
      callsMs: lineOf('calls'),
      poolMs: lineOf('pool'),
      eventLoopMs: lineOf('event-loop'),
      otherMs: lineOf('other'),
      ...Object.fromEntries(Object.entries(sparse).filter(([, line]) => line.some(Boolean))),
    };
  }

  private addSample(name: string, sample: Sample, atUnixMs: number): void {
    const samples = this.points[Math.floor(this.placeOf(atUnixMs))]?.samples;
    samples?.set(name, mergeSamples(sample, samples.get(name)));
  }

  private placeOf(unixMs: number): number {
    return (unixMs - this.fromUnixMs) / this.stepMs;
  }
}
