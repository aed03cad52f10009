/**
 * Errors that the application has caught: those that it logs, and those of its calls. One of them may be unrelated to
 * the failure that follows, so it is only quoted, and gives that failure neither a class nor a link. If no failure
 * follows, the `ErrorTable` counts it.
 */
import { errorClassOf } from '@muster/base';
import type { HandledError } from '@muster/contracts';
import { fieldsOf, safely } from '../hooks/guards.js';
import { quoteError } from '../redaction/error-texts.js';
import { originOf } from '../runtime/frames.js';
import { currentWork, hasContext } from './context.js';
import { ErrorTable, JUST_BEFORE_MS } from './error-table.js';
import { causesOf, classOf, type Failure, type Handled } from './failure.js';
import { readLoggedTexts } from './logged-line.js';
import type { Work } from './work.js';

const latest: Partial<Record<'log' | 'warning' | 'call', Handled & { atMs: number; work: Work | undefined }>> = {};

/** What a framework makes of a status. It says no more than that status. */
const isOfStatus = (error: unknown): boolean => {
  const { status, statusCode = status } = fieldsOf(error);
  return Number(statusCode) >= 500;
};

/** Within one work, a warning replaces no error, and the error of a status none of its own level. */
export function noteLogged(error: unknown, isWarning: boolean): void {
  const work = currentWork();
  latest[isWarning ? 'warning' : 'log'] = { source: 'log', error, atMs: performance.now(), work };
  ErrorTable.current?.addError({ source: 'log', error }, work, performance.now());
  if (work === undefined) return;
  const isBetter = isWarning === work.isWarning ? !isOfStatus(error) : work.isWarning;
  if (work.loggedError === undefined || isBetter) [work.loggedError, work.isWarning] = [error, isWarning];
}

export function noteCallError(error: unknown, work: Work | undefined): void {
  latest.call = { source: 'call', error, atMs: performance.now(), work };
  if (work?.isOver !== false) return;
  work.callError = error;
  // The work has gone on after that one.
  work.loggedError = undefined;
}

/** A line without an error object is only counted, because it does not say which failure it is about. */
export function noteLoggedLine(texts: readonly string[]): void {
  ErrorTable.current?.addError({ source: 'log', error: readLoggedTexts(texts) }, currentWork(), performance.now());
}

/** For an error of a library that calls no server. */
export function noteLibraryError(source: 'call' | 'file', error: unknown, work: Work | undefined): void {
  noteCallError(error, work);
  if (!work?.isOver) ErrorTable.current?.addError({ source, error }, work, performance.now());
}

/** The error has reached the error handler of a framework, which has answered without a 5xx. */
export function noteThrown(error: unknown, work: Work, nowMs: number): void {
  if (error !== undefined) ErrorTable.current?.addError({ source: 'thrown', error }, work, nowMs);
}

/** Work that has found its disk full, and then fails with no error of a known class, has failed for that reason. */
export function withFileError(failure: Failure, { errors }: Work): Failure {
  if (failure.class !== 'other') return failure;
  const full = errors?.find(({ source, error }) => source === 'file' && classOf(error) === 'disk');
  return full === undefined ? failure : { ...failure, class: 'disk', error: full.error };
}

/** The latest logged error, or else warning, or else error of a call. The process has outlived those of work that is over. */
export const handledSince = (sinceMs: number, besides?: unknown): Handled | undefined =>
  [latest.log, latest.warning, latest.call].find(
    (one) => one && one.atMs >= sinceMs && !one.work?.isOver && one.error !== besides,
  );

/** For work whose own error may not say why it has failed. */
export function handledBy(work: Work, { error, code, class: known }: Failure, nowMs: number): Handled | undefined {
  if (code === 'hung' || code === 'abandoned') return undefined;
  const causes: unknown[] = causesOf(error);
  // A framework may replace the error of a call by one of its own.
  if (error !== undefined && !isOfStatus(error))
    return known !== 'other' || work.callError === undefined || causes.includes(work.callError)
      ? undefined
      : { source: 'call', error: work.callError };
  if (causes[1] instanceof Error) return { source: 'cause', error: causes[1] };
  if (!hasContext()) {
    const near = handledSince(Math.max(work.startedMs, nowMs - JUST_BEFORE_MS), error);
    return near && { ...near, isByTime: true };
  }
  const own: Handled[] = [
    { source: 'log', error: work.loggedError },
    { source: 'call', error: work.callError },
  ];
  return own.find((one) => one.error !== undefined && one.error !== error);
}

export function describeHandled({ source, error, isByTime }: Handled, hasMessages: boolean): HandledError {
  const at = safely(() => originOf(error));
  return {
    source,
    error: hasMessages ? quoteError(error) : errorClassOf(error),
    ...(at && { at }),
    ...(isByTime && { isByTime }),
  };
}
