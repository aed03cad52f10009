/**
 * Counts the errors that fail no work, for each route and for each operation that writes to a database. Coordinators
 * learn from the counts which errors are usual. Its memory is bounded.
 */
import type { ErrorCounts } from '@muster/contracts';
import type { ErrorReader, MetError } from '../failure.js';
import { ERROR_COUNTS_MAX } from '../limits.js';
import type { Sight } from '../sight.js';
import type { CountedWork } from './counted-work.js';
import { ErrorTally } from './error-tally.js';
import { UncountedErrors } from './uncounted-errors.js';

const EVERY_MS = 5000;
/** Counts without errors are sent this rarely. A new route's are sent sooner, so that a short-lived process reports too. */
const CLEAN_EVERY_MS = 30_000;
/** At most this many routes and operations wait to be sent. Further ones are counted once those have been sent. */
const LISTED_MAX = 1024;
const OPERATIONS_MAX = 256;
/** Only the first this many errors of one request, message or job are counted. */
const ERRORS_OF_WORK_MAX = 6;
/** Without a context, an error counts for the work that ends this soon after it. */
export const JUST_BEFORE_MS = 50;
/** Parallel branches of failed or refused work may still log errors for this long after its end. */
const AFTER_LOSS_MS = 5000;
/** The weight of one request, message or job in the learned share of a route's work that writes to a database. */
const WRITE_WEIGHT = 0.1;

export class ErrorTable {
  private readonly reader: ErrorReader;
  /** Lists the tallies that have counts which no heartbeat has carried yet. */
  private listed: ErrorTally[] = [];
  /** Maps the URL of a database, and then the name of an operation, to its tally. */
  private readonly operations = new Map<string, Map<string, ErrorTally>>();
  private operationCount = 0;
  /** Holds the latest errors until work claims them. It is used only if the shell has no context. */
  private unowned: MetError[] = [];
  private unownedAtMs = -Infinity;
  private readonly uncounted: UncountedErrors | undefined;
  private takenAtMs: number | undefined;

  constructor(private readonly sight: Sight) {
    this.reader = sight.errors;
    this.uncounted = sight.seesLogs ? new UncountedErrors(sight.errors) : undefined;
  }

  /**
   * `work` has started the code that has met the error, and may be over. An error soon after a failure or a refusal is
   * dropped, because that loss is counted already. Other errors after the end are outside of all work.
   */
  addError(met: MetError, work: CountedWork | undefined, nowMs: number): void {
    if (work?.isOver) {
      if (nowMs - (work.lostAtMs ?? -Infinity) > AFTER_LOSS_MS) this.addError(met, undefined, nowMs);
      return;
    }
    if (work === undefined && this.sight.hasContext()) return this.countOutsideWork([met], nowMs);
    if (work === undefined) this.releaseUnowned(nowMs);
    else work.hasMetError = true;
    const errors = work === undefined ? this.unowned : (work.errors ??= []);
    if (errors.length >= ERRORS_OF_WORK_MAX || this.isRepetition(met, errors)) return;
    errors.push(met);
    if (work === undefined) this.unownedAtMs = nowMs;
  }

  /** Counts a successful write, and forgets the failed attempts at that write which the same work has made before. */
  addWrite(to: string, operation: string, work: CountedWork | undefined, nowMs: number): void {
    const tally = this.findOperation(to, operation);
    if (tally !== undefined) this.list(tally, nowMs).n += 1;
    if (work === undefined) return;
    work.writesTo = to;
    work.errors &&= work.errors.filter((met) => met.via !== to || (met.operation ?? operation) !== operation);
  }

  /** Counts work that has ended without a failure. With a status of 4xx, its errors count as reasons of a refusal. */
  addWork(tally: ErrorTally, work: CountedWork, status: number, nowMs: number): void {
    const errors = this.takeErrorsOf(work, nowMs);
    if (status >= 400 && status < 500) {
      work.lostAtMs = nowMs;
      this.uncounted?.addCounted(errors?.at(-1)?.error);
      if (errors !== undefined) this.list(tally, nowMs).addErrors(errors, Math.trunc(status), this.reader, nowMs);
      return;
    }
    this.list(tally, nowMs).n += 1;
    if (errors === undefined) return learnWrites(tally, work);
    // Work that has met a duplicate key counts as free of errors, because a consumer that gets a record twice meets
    // that error, and whatever it logs then is about the key.
    if (errors.some(({ error }) => this.reader.isDuplicateKey(error))) return;
    this.countFailedWrites(errors, nowMs);
    tally.addErrors(selectUnreported(errors, tally, work), undefined, this.reader, nowMs);
  }

  /** Drops the errors of work that has failed, because its failure is reported instead. */
  addFailedWork(work: CountedWork, error: unknown, nowMs: number): void {
    this.uncounted?.addCounted(error);
    this.takeErrorsOf(work, nowMs);
    work.hasMetError = true;
    work.lostAtMs = nowMs;
  }

  /** Drops the errors of work whose outcome is not known, because the counts tell of work that has ended well. */
  addUnknownWork(work: CountedWork, nowMs: number): void {
    this.takeErrorsOf(work, nowMs);
  }

  /** True just after an error that belongs to no work. Without a context, only this shows that a send follows an error. */
  hasJustMetError(nowMs: number): boolean {
    return nowMs - this.unownedAtMs <= JUST_BEFORE_MS;
  }

  /** Ends the interval if it is due, and returns its counts. `show` gives the name under which a route may leave. */
  take(nowMs: number, show: (route: string) => string, hasFailingCalls = false): ErrorCounts | undefined {
    const spanMs = Math.round(nowMs - (this.takenAtMs ??= nowMs));
    if (spanMs < EVERY_MS) return undefined;
    this.takenAtMs = nowMs;
    this.releaseUnowned(nowMs);
    const uncounted = this.uncounted?.take(spanMs, nowMs, hasFailingCalls);
    const sent = this.listed
      .filter((tally) => rankOf(tally) > 0 || isDue(tally, nowMs))
      .sort((a, b) => rankOf(b) - rankOf(a) || a.sentAtMs - b.sentAtMs || 0)
      .slice(0, ERROR_COUNTS_MAX - Number(uncounted !== undefined));
    const counts = sent.map((tally) => tally.take(tally.to === undefined ? show(tally.of) : tally.of, nowMs));
    if (uncounted !== undefined) counts.push(uncounted);
    for (const tally of sent) tally.isListed = false;
    this.listed = this.listed.filter(({ isListed }) => isListed);
    for (const tally of this.listed) tally.skip();
    if (this.operationCount >= OPERATIONS_MAX) this.forgetIdleOperations();
    return counts.length === 0 ? undefined : { upMs: Math.round(nowMs), spanMs, counts };
  }

  /** An error that is logged or wrapped after its call has failed is still the same error, so it counts once. */
  private isRepetition({ error }: MetError, earlier: readonly MetError[]): boolean {
    const causes = this.reader.listCauses(error);
    return earlier.some((met) => causes.includes(met.error));
  }

  private takeErrorsOf(work: CountedWork, nowMs: number): MetError[] | undefined {
    if (this.unowned.length === 0) return work.errors?.length ? work.errors : undefined;
    this.releaseUnowned(nowMs);
    const own = work.errors ?? [];
    const near = this.unownedAtMs >= work.startedMs ? this.unowned.splice(0) : [];
    work.hasMetError ||= near.length > 0;
    const errors = [...near, ...own.filter((met) => !this.isRepetition(met, near))];
    return errors.length === 0 ? undefined : errors;
  }

  /** Treats the errors that no work has claimed in time as errors outside of any work. */
  private releaseUnowned(nowMs: number): void {
    if (nowMs - this.unownedAtMs > JUST_BEFORE_MS) this.countOutsideWork(this.unowned.splice(0), nowMs);
  }

  private countOutsideWork(errors: readonly MetError[], nowMs: number): void {
    this.countFailedWrites(errors, nowMs);
    for (const met of errors) this.uncounted?.add(met);
  }

  private countFailedWrites(errors: readonly MetError[], nowMs: number): void {
    for (const met of errors) {
      const { via, operation } = met;
      if (!met.isWrite || via === undefined || operation === undefined) continue;
      if (this.reader.isDuplicateKey(met.error)) continue;
      const tally = this.findOperation(via, operation);
      if (tally === undefined) continue;
      this.list(tally, nowMs).n += 1;
      tally.addErrors([met], undefined, this.reader, nowMs);
    }
  }

  private list(tally: ErrorTally, nowMs: number): ErrorTally {
    if (tally.isListed) return tally;
    // The counts that a tally has made while the list was full are not sent, because they cover an unknown time.
    if (tally.n > 0 || tally.hasErrors) tally.skip();
    if (this.listed.length >= LISTED_MAX) return tally;
    tally.isListed = true;
    tally.firstAtMs = Math.min(tally.firstAtMs, nowMs);
    this.listed.push(tally);
    return tally;
  }

  private findOperation(to: string, operation: string): ErrorTally | undefined {
    const known = this.operations.get(to)?.get(operation);
    if (known !== undefined || this.operationCount >= OPERATIONS_MAX) return known;
    const tally = new ErrorTally(operation, to);
    this.operations.set(to, (this.operations.get(to) ?? new Map<string, ErrorTally>()).set(operation, tally));
    this.operationCount += 1;
    return tally;
  }

  private forgetIdleOperations(): void {
    this.operationCount = 0;
    for (const [to, byOperation] of this.operations) {
      for (const [operation, { isListed }] of byOperation) if (!isListed) byOperation.delete(operation);
      if (byOperation.size === 0) this.operations.delete(to);
      this.operationCount += byOperation.size;
    }
  }
}

/** Errors in work that ends well come first, because scanners can cause refusals on any number of paths. */
const rankOf = ({ n, hasErrors, hadErrors }: ErrorTally): number =>
  n > 0 && (hasErrors || hadErrors) ? 2 : Number(hasErrors);

const isDue = ({ sentAtMs, firstAtMs }: ErrorTally, nowMs: number): boolean =>
  nowMs - sentAtMs >= Math.min(CLEAN_EVERY_MS, sentAtMs - firstAtMs);

function learnWrites(tally: ErrorTally, { writesTo }: CountedWork): void {
  if (writesTo !== undefined) (tally.writes ??= { to: writesTo, share: 1 }).to = writesTo;
  if (tally.writes) tally.writes.share += WRITE_WEIGHT * (Number(writesTo !== undefined) - tally.writes.share);
}

/**
 * Leaves out the failed calls, which the report of their target shows already, and what the work has logged about them.
 * A failed call stays if it has cost a write, because the report of the target does not show that loss.
 */
function selectUnreported(
  errors: readonly MetError[],
  { writes }: ErrorTally,
  { uses, writesTo }: CountedWork,
): MetError[] {
  const hasFailedCall =
    errors.some(({ isCallFailure }) => isCallFailure) ||
    uses.some(({ failure }) => failure !== undefined && failure.class !== 'schema');
  const unwritten = writes !== undefined && writes.share > 1 / 2 && writesTo !== writes.to ? writes.to : undefined;
  return errors.flatMap((met) => {
    if (!met.isCallFailure) return hasFailedCall && met.source !== 'call' && met.source !== 'file' ? [] : met;
    return met.isWrite || (unwritten !== undefined && met.via === unwritten) ? { ...met, isWrite: true } : [];
  });
}
