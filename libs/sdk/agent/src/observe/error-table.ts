/**
 * Counts the errors that fail no work, for each route and for each operation that writes to a database. Coordinators
 * learn from the counts which errors are usual. Its memory is bounded.
 */
import { ERROR_COUNTS_MAX, type ErrorCounts } from '@muster/contracts';
import { memoized } from '../hooks/memoized.js';
import { hasContext } from './context.js';
import { ErrorTally } from './error-tally.js';
import { isDuplicateKey, isRepetition, type MetError } from './met-error.js';
import type { Work } from './work.js';

const EVERY_MS = 5000;
/** Counts without errors are sent this rarely. New ones are sent sooner, so that a short life teaches something too. */
const CLEAN_EVERY_MS = 30_000;
/** Further routes and operations are counted once others have been sent. */
const LISTED_MAX = 1024;
const OPERATIONS_MAX = 256;
/** Further errors of one request, message or job are not counted. */
const ERRORS_OF_WORK_MAX = 6;
/** Without a context, an error counts for the work that ends this soon after it. */
export const JUST_BEFORE_MS = 50;
/** The weight of one request, message or job in the share that writes. */
const WRITE_WEIGHT = 0.1;

/** The verbs of SQL, and the commands of MongoDB. What Redis stores is mostly a cache, and does not count. */
const WRITE = /^(?:(?:INSERT|UPDATE|DELETE|MERGE|REPLACE) |COMMIT$|(?:insert|update|delete|replace|findOneAnd)\w* )/;
export const isWrite = memoized((operation) => WRITE.test(operation));

export class ErrorTable {
  /** The one in which the library hooks count. */
  static current: ErrorTable | null = null;
  private listed: ErrorTally[] = [];
  /** By target, and then by operation. */
  private readonly operations = new Map<string, Map<string, ErrorTally>>();
  private operationCount = 0;
  /** Without a context: the latest errors, which belong to no work yet. */
  private unowned: MetError[] = [];
  private unownedAtMs = -Infinity;
  private takenAtMs: number | undefined;

  constructor(private readonly hasMessages: boolean) {}

  addError(met: MetError, work: Work | undefined, nowMs: number): void {
    if (work === undefined && hasContext()) return this.countFailedWrites([met], nowMs);
    if (work === undefined) this.releaseUnowned(nowMs);
    else work.hasMetError = true;
    const errors = work === undefined ? this.unowned : (work.errors ??= []);
    if (errors.length >= ERRORS_OF_WORK_MAX || isRepetition(met, errors)) return;
    errors.push(met);
    if (work === undefined) this.unownedAtMs = nowMs;
  }

  /** A write has succeeded. It makes up for the failed attempts that the same work has made before. */
  addWrite(to: string, operation: string, work: Work | undefined, nowMs: number): void {
    const tally = this.findOperation(to, operation);
    if (tally !== undefined) this.list(tally, nowMs).n += 1;
    if (work === undefined) return;
    work.writesTo = to;
    work.errors &&= work.errors.filter((met) => met.via !== to || (met.operation ?? operation) !== operation);
  }

  /** Work has ended without a failure. A status of 4xx is a refusal. */
  addWork(tally: ErrorTally, work: Work, status: number, nowMs: number): void {
    const errors = this.takeErrorsOf(work, nowMs);
    if (status >= 400 && status < 500) {
      if (errors !== undefined) this.list(tally, nowMs).addErrors(errors, Math.trunc(status), this.hasMessages, nowMs);
      return;
    }
    this.list(tally, nowMs).n += 1;
    if (errors === undefined) return learnWrites(tally, work);
    // A consumer that gets a record twice meets a duplicate key, and whatever it logs then is about that key.
    if (errors.some(isDuplicateKey)) return;
    this.countFailedWrites(errors, nowMs);
    tally.addErrors(selectUnreported(errors, tally, work), undefined, this.hasMessages, nowMs);
  }

  /** The errors of work that has failed are reported with its failure. */
  addFailedWork(work: Work, nowMs: number): void {
    this.takeErrorsOf(work, nowMs);
    work.hasMetError = true;
  }

  /** Without a context, only the time says that a send follows an error. */
  hasJustMetError(nowMs: number): boolean {
    return nowMs - this.unownedAtMs <= JUST_BEFORE_MS;
  }

  /** Nothing between two turns. `show` gives the name under which a route may leave the process. */
  take(nowMs: number, show: (route: string) => string): ErrorCounts | undefined {
    const spanMs = Math.round(nowMs - (this.takenAtMs ??= nowMs));
    if (spanMs < EVERY_MS) return undefined;
    this.takenAtMs = nowMs;
    this.releaseUnowned(nowMs);
    const sent = this.listed
      .filter((tally) => rankOf(tally) > 0 || isDue(tally, nowMs))
      .sort((a, b) => rankOf(b) - rankOf(a) || a.sentAtMs - b.sentAtMs || 0)
      .slice(0, ERROR_COUNTS_MAX);
    const counts = sent.map((tally) => tally.take(tally.to === undefined ? show(tally.of) : tally.of, nowMs));
    for (const tally of sent) tally.isListed = false;
    this.listed = this.listed.filter(({ isListed }) => isListed);
    for (const tally of this.listed) tally.skip();
    if (this.operationCount >= OPERATIONS_MAX) this.forgetIdleOperations();
    return counts.length === 0 ? undefined : { upMs: Math.round(nowMs), spanMs, counts };
  }

  private takeErrorsOf(work: Work, nowMs: number): MetError[] | undefined {
    if (this.unowned.length === 0) return work.errors?.length ? work.errors : undefined;
    this.releaseUnowned(nowMs);
    const own = work.errors ?? [];
    const near = this.unownedAtMs >= work.startedMs ? this.unowned.splice(0) : [];
    work.hasMetError ||= near.length > 0;
    const errors = [...near, ...own.filter((met) => !isRepetition(met, near))];
    return errors.length === 0 ? undefined : errors;
  }

  /** Errors that no work has claimed in time have happened outside of any work. */
  private releaseUnowned(nowMs: number): void {
    if (nowMs - this.unownedAtMs > JUST_BEFORE_MS) this.countFailedWrites(this.unowned.splice(0), nowMs);
  }

  private countFailedWrites(errors: readonly MetError[], nowMs: number): void {
    for (const met of errors) {
      const { via, operation } = met;
      if (!met.isWrite || via === undefined || operation === undefined || isDuplicateKey(met)) continue;
      const tally = this.findOperation(via, operation);
      if (tally === undefined) continue;
      this.list(tally, nowMs).n += 1;
      tally.addErrors([met], undefined, this.hasMessages, nowMs);
    }
  }

  private list(tally: ErrorTally, nowMs: number): ErrorTally {
    if (tally.isListed) return tally;
    // What it has counted while the list was full covers an unknown time.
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

function learnWrites(tally: ErrorTally, { writesTo }: Work): void {
  if (writesTo !== undefined) (tally.writes ??= { to: writesTo, share: 1 }).to = writesTo;
  if (tally.writes) tally.writes.share += WRITE_WEIGHT * (Number(writesTo !== undefined) - tally.writes.share);
}

/**
 * Leaves out what the report of a failing target says already, and what the work has logged about that. A failed call
 * stays if it has cost a write, because the report of the target does not show that.
 */
function selectUnreported(errors: readonly MetError[], { writes }: ErrorTally, { uses, writesTo }: Work): MetError[] {
  const hasFailedCall =
    errors.some(({ isCallFailure }) => isCallFailure) ||
    uses.some(({ failure }) => failure !== undefined && failure.class !== 'schema');
  const unwritten = writes !== undefined && writes.share > 1 / 2 && writesTo !== writes.to ? writes.to : undefined;
  return errors.flatMap((met) => {
    if (!met.isCallFailure) return hasFailedCall && met.source !== 'call' && met.source !== 'file' ? [] : met;
    return met.isWrite || (unwritten !== undefined && met.via === unwritten) ? { ...met, isWrite: true } : [];
  });
}
