/** Adds cells up to the lines of a chart. */
import type { Performance } from '@muster/contracts';
import { sumOf } from '../failing.js';
import { addSums, type Cell, noSums, type Sums } from './cells.js';
import { figuresOf, partsOf, rounded } from './figures.js';
import { floorTo, type Range, STEP_MS } from './time-series.js';

interface Point {
  readonly sums: Sums;
  /** The work that was done in this step, whenever it was reported. */
  doneCount: number;
  uptimeMs: number;
}

const STEPS_MS = [STEP_MS, 60_000, 120_000, 600_000];
/** A step of which the coordinator has seen less has no rate. */
const UPTIME_SHARE = 0.85;
const POINTS_MAX = 150;
/** Agents send a busy route this often. */
const REPORT_MS = 5000;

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
    this.points = Array.from({ length }, () => ({ sums: noSums(), doneCount: 0, uptimeMs: 0 }));
  }

  addUptime({ count }: Cell, atUnixMs: number): void {
    const point = this.points[Math.floor(this.placeOf(atUnixMs))];
    if (point !== undefined) point.uptimeMs += count;
  }

  /** Reports come less often than the finest steps, so each is spread over the time that it covers. */
  add(cell: Cell, atUnixMs: number): void {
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

  lines(nowUnixMs: number): Performance['lines'] {
    const { points, reach, stepMs } = this;
    const reported = this.placeOf(nowUnixMs - Math.max(REPORT_MS, (2 * reach.ms) / Math.max(1, reach.count)));
    // Routes report in turn, so a step that has just begun has the durations of only some.
    const timed = points.map(({ sums }, at) => (at + STEP_MS / 2 / stepMs > reported ? noSums() : sums));
    const durations = timed.map(figuresOf);
    const parts = timed.map((sums) => partsOf(sums.totals, () => ({ name: '' })));
    const lineOf = (wanted: string): (number | null)[] =>
      parts.map((own) => (own.length === 0 ? null : sumOf(own, ({ kind, ms }) => (kind === wanted ? ms : 0))));
    return {
      perSecond: points.map(({ doneCount, uptimeMs }, at) =>
        at + 1 > reported || uptimeMs < UPTIME_SHARE * stepMs ? null : rounded((1000 * doneCount) / stepMs),
      ),
      failedShare: points.map(({ sums: { count, failed } }) => (count > 0 ? rounded(failed / count) : null)),
      p50Ms: durations.map(({ p50Ms }) => p50Ms),
      p95Ms: durations.map(({ p95Ms }) => p95Ms),
      meanMs: durations.map(({ meanMs }) => meanMs),
      callsMs: lineOf('calls'),
      poolMs: lineOf('pool'),
      eventLoopMs: lineOf('event-loop'),
      otherMs: lineOf('other'),
    };
  }

  private placeOf(unixMs: number): number {
    return (unixMs - this.fromUnixMs) / this.stepMs;
  }
}
