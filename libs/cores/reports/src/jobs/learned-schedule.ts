/**
 * This file learns when a job without a declared schedule runs, and says by when its next run should have started. It
 * errs on the late side, and expects nothing of a job whose runs follow no pattern.
 */
import { JOB_CALENDAR, JOB_FITTING_SHARE, JOB_RHYTHM } from '../policy/index.js';

const WEEK_MS = 7 * 86_400_000;
/** A run may come this much earlier or later than in another week. */
const DRIFT_MS = JOB_CALENDAR.shiftMs + JOB_CALENDAR.jitterMs;

/** Holds the first and the last start of runs that have followed each other at least hourly. */
type Stretch = [fromUnixMs: number, untilUnixMs: number];

export interface StoredSchedule {
  readonly stretches: readonly Readonly<Stretch>[];
  /** These are the latest pauses inside stretches. */
  readonly pausesMs: readonly number[];
}

const isMost = <T>(values: readonly T[], fits: (value: T) => boolean): boolean =>
  values.filter(fits).length >= JOB_FITTING_SHARE * values.length;

function areAlike(pausesMs: readonly number[], share: number, slackMs: number): boolean {
  const medianMs = pausesMs.toSorted((a, b) => a - b)[pausesMs.length >> 1] ?? 0;
  return isMost(pausesMs, (ms) => Math.abs(ms - medianMs) <= share * medianMs + slackMs);
}

export class LearnedSchedule {
  private stretches: Stretch[];
  private pausesMs: number[];

  constructor(stored?: StoredSchedule) {
    this.stretches = stored?.stretches.map(([from, until]) => [from, until]) ?? [];
    this.pausesMs = [...(stored?.pausesMs ?? [])];
  }

  get stored(): StoredSchedule {
    return { stretches: this.stretches.map(([from, until]) => [from, until]), pausesMs: [...this.pausesMs] };
  }

  /** Takes the starts of runs in their order. */
  take(startUnixMs: number): void {
    const last = this.stretches.at(-1);
    if (last !== undefined && startUnixMs - last[1] <= JOB_RHYTHM.pauseMs) {
      this.pausesMs = [...this.pausesMs, startUnixMs - last[1]].slice(-JOB_RHYTHM.count);
      last[1] = startUnixMs;
      return;
    }
    this.stretches = this.stretches.filter(([, until]) => startUnixMs - until <= JOB_CALENDAR.keptMs);
    this.stretches.push([startUnixMs, startUnixMs]);
  }

  /** Returns the time by which a run should follow one at `afterUnixMs`, or undefined if no run can be expected. */
  expectAfter(afterUnixMs: number): number | undefined {
    const { stretches, pausesMs } = this;
    const isFrequent = pausesMs.length === JOB_RHYTHM.count;
    if (isFrequent && !areAlike(pausesMs, JOB_RHYTHM.share, JOB_RHYTHM.slackMs)) return undefined;
    const watchedMs = (stretches.at(-1)?.[1] ?? 0) - (stretches[0]?.[0] ?? 0);
    const pauseMs = isFrequent ? Math.max(...pausesMs) : JOB_RHYTHM.pauseMs;
    if (stretches.length === 1)
      return isFrequent && watchedMs >= JOB_RHYTHM.lastedMs ? afterUnixMs + pauseMs : undefined;
    if (watchedMs < JOB_CALENDAR.learnedMs - DRIFT_MS) return undefined;
    const activeMs = stretches.reduce((sum, [from, until]) => sum + until - from, 0);
    const isMostlyActive = isFrequent && activeMs >= JOB_FITTING_SHARE * watchedMs;
    if (isMostlyActive || this.repeatsWeekly()) return this.expectAsInEarlierWeeks(afterUnixMs, pauseMs);
    return this.expectByPeriod(afterUnixMs);
  }

  private repeatsWeekly(): boolean {
    const { jitterMs, shiftMs } = JOB_CALENDAR;
    const starts = this.stretches.map(([from]) => from);
    const isWeekApart = (earlier: number, later: number): boolean => {
      const offMs = Math.abs(later - earlier - WEEK_MS);
      return offMs <= jitterMs || Math.abs(offMs - shiftMs) <= jitterMs;
    };
    const comparable = starts.filter((start) => start - (starts[0] ?? 0) >= WEEK_MS - DRIFT_MS);
    return comparable.length > 1 && isMost(comparable, (start) => starts.some((other) => isWeekApart(other, start)));
  }

  /** The later of the last two weeks counts, so that one extra run in one of them demands nothing. */
  private expectAsInEarlierWeeks(afterUnixMs: number, pauseMs: number): number | undefined {
    const times = [WEEK_MS, 2 * WEEK_MS].flatMap((backMs) => {
      const thenUnixMs = afterUnixMs - backMs;
      // A stretch that ended about then may be the one that has just ended again, so it promises no further run.
      const [from] = this.stretches.find(([, until]) => until > thenUnixMs + DRIFT_MS) ?? [];
      if (from === undefined) return [];
      const wasUnderWay = from < thenUnixMs - DRIFT_MS;
      return wasUnderWay ? afterUnixMs + pauseMs : Math.max(afterUnixMs + pauseMs, from + backMs + DRIFT_MS);
    });
    return times.length === 0 ? undefined : Math.max(...times);
  }

  private expectByPeriod(afterUnixMs: number): number | undefined {
    const { stretches } = this;
    const pausesMs = stretches.slice(1).map(([from], index) => from - (stretches[index]?.[1] ?? from));
    // The jitter of two runs goes into each pause.
    const isPeriodic = pausesMs.length >= JOB_CALENDAR.pauses && areAlike(pausesMs, 0, 2 * JOB_CALENDAR.jitterMs);
    return isPeriodic ? afterUnixMs + Math.max(...pausesMs) : undefined;
  }
}
