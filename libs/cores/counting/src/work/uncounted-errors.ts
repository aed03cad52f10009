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

export class UncountedErrors {
  private readonly tally = new ErrorTally(UNCOUNTED_WORK);
  private readonly errors: MetError[] = [];
  private errorAtMs = -Infinity;
  private dueAtMs: number | undefined;

  constructor(private readonly reader: ErrorReader) {}

  add(met: MetError): void {
    if (met.source === 'log' && !met.isWarning && this.errors.length < ERRORS_MAX) this.errors.push(met);
  }

  /**
   * Ends an interval, and returns its count if that is due. `isExplained` says that a call is failing. The errors are then
   * left out, because a client logs each attempt to reconnect, and the report of the call says more.
   */
  take(spanMs: number, nowMs: number, isExplained: boolean): ErrorCount | undefined {
    const { tally } = this;
    const errors = this.errors.splice(0);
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
}
