/**
 * Counts the errors that are logged outside of all counted work, because they may be the only sign of work that fails
 * unseen. Nobody knows how much such work there is, so time stands for it: each second of an interval counts as one piece
 * of work, which has met the errors that were logged in that interval.
 */
import type { ErrorCount } from '@muster/contracts';
import type { ErrorReader, MetError } from '../failure.js';
import { ErrorTally } from './error-tally.js';

export const UNCOUNTED_WORK = 'uncounted work';

/** Time without errors is reported once the process has settled, and then rarely, so that an idle process stays quiet. */
const CLEAN_AFTER_MS = { first: 30_000, later: 600_000 };
/** Intervals without errors are reported for this long after an error, so that coordinators hear that it has ended. */
const AFTER_ERROR_MS = 60_000;
/** Only the first errors of an interval are read, so that a storm of them costs little. */
const ERRORS_MAX = 32;
/** A logged error is compared with the errors of this many latest pieces of lost work. */
const COUNTED_MAX = 4;

interface Logged {
  readonly met: MetError;
  /** Holds the errors of the work that was lost just before. */
  readonly counted: readonly unknown[];
}

export class UncountedErrors {
  private readonly tally = new ErrorTally(UNCOUNTED_WORK);
  private readonly logged: Logged[] = [];
  private counted: readonly unknown[] = [];
  private errorAtMs = -Infinity;
  private dueAtMs: number | undefined;

  constructor(private readonly reader: ErrorReader) {}

  add(met: MetError): void {
    const { logged, counted } = this;
    if (met.source === 'log' && !met.isWarning && logged.length < ERRORS_MAX) logged.push({ met, counted });
  }

  /** Notes the error of work that has failed or was refused, because a framework may log it outside of that work. */
  addCounted(error: unknown): void {
    if (error !== undefined) this.counted = [error, ...this.counted.slice(0, COUNTED_MAX - 1)];
  }

  /**
   * Ends an interval, and returns its count if that is due. `isExplained` says that a call is failing. The errors are then
   * left out, because a client logs each attempt to reconnect, and the report of the call says more.
   */
  take(spanMs: number, nowMs: number, isExplained: boolean): ErrorCount | undefined {
    const { tally } = this;
    const errors = this.takeUncounted();
    const seconds = Math.round(spanMs / 1000);
    this.dueAtMs ??= nowMs - spanMs + CLEAN_AFTER_MS.first;
    tally.n = seconds;
    if (errors.length > 0 && !isExplained) {
      tally.addErrors(errors, undefined, this.reader, nowMs);
      this.errorAtMs = nowMs;
    }
    if (nowMs < this.dueAtMs && nowMs - this.errorAtMs > AFTER_ERROR_MS) {
      tally.skip();
      return undefined;
    }
    this.dueAtMs = nowMs + CLEAN_AFTER_MS.later;
    const count = tally.take(UNCOUNTED_WORK, nowMs);
    return { ...count, ...(count.errors && { errors: count.errors.map((error) => ({ ...error, n: seconds })) }) };
  }

  /** Errors are compared by their place, or else by their words, because a log line may hold only the text of one. */
  private takeUncounted(): MetError[] {
    const { reader, counted: latest } = this;
    const identify = (error: unknown): string =>
      reader.findPlace(error) ?? (reader.readMessage(error) || reader.identify(error).name);
    this.counted = [];
    return this.logged.splice(0).flatMap(({ met, counted }) => {
      const id = identify(met.error);
      return [...new Set([...counted, ...latest])].some((error) => identify(error) === id) ? [] : met;
    });
  }
}
