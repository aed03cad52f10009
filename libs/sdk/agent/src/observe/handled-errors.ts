/**
 * Notes the errors that the application has caught: those that it logs, and those of its calls. Such an error may be
 * unrelated to a failure that follows, so it is only quoted, and gives that failure neither a class nor a link. If no
 * failure follows, the counting core counts the error.
 */
import { JUST_BEFORE_MS, type Failure, type Handled } from '@muster/counting';
import { fieldsOf } from '../hooks/guards.js';
import { currentWork, hasContext, startingWork } from './context.js';
import { causesOf, classOf } from './failure.js';
import { isErrorOfCall } from './faults.js';
import { readLoggedTexts } from './logged-line.js';
import { hookedErrors } from './process-counter.js';
import type { Work } from './work.js';

const latest: Partial<Record<'log' | 'warning' | 'call', Handled & { atMs: number; work: Work | undefined }>> = {};

/** True for an error that a framework has made from a status of 5xx. Such an error says no more than its status. */
const isOfStatus = (error: unknown): boolean => {
  const { status, statusCode = status } = fieldsOf(error);
  return Number(statusCode) >= 500;
};

/**
 * Notes a logged error. It replaces the one that the work has logged before, unless it says less: a warning replaces no
 * error, and an error that was made from a status replaces none of the same level.
 */
export function noteLogged(error: unknown, isWarning: boolean): void {
  const work = currentWork();
  latest[isWarning ? 'warning' : 'log'] = { source: 'log', error, atMs: performance.now(), work };
  hookedErrors()?.addError({ source: 'log', error, isWarning }, startingWork(), performance.now());
  if (work === undefined) return;
  const isBetter = isWarning === work.isWarning ? !isOfStatus(error) : work.isWarning;
  if (work.loggedError === undefined || isBetter) [work.loggedError, work.isWarning] = [error, isWarning];
}

export function noteCallError(error: unknown, work: Work | undefined): void {
  latest.call = { source: 'call', error, atMs: performance.now(), work };
  if (work?.isOver !== false) return;
  work.callError = error;
  // An error that was logged earlier is dropped, because the work has evidently gone on after it.
  work.loggedError = undefined;
}

/** A line without an error object is only counted, because it does not say which failure it is about. */
export function noteLoggedLine(texts: readonly string[]): void {
  hookedErrors()?.addError({ source: 'log', error: readLoggedTexts(texts) }, startingWork(), performance.now());
}

/** Notes an error of a library that calls no server, such as a failed access to a file. */
export function noteLibraryError(source: 'call' | 'file', error: unknown, work: Work | undefined): void {
  noteCallError(error, work);
  if (!work?.isOver) hookedErrors()?.addError({ source, error }, work, performance.now());
}

/** Notes an error that has reached the error handler of a framework, which has then answered without a 5xx. */
export function noteThrown(error: unknown, work: Work, nowMs: number): void {
  if (error !== undefined) hookedErrors()?.addError({ source: 'thrown', error }, work, nowMs);
}

/** Blames a full disk if the work has met that error, and then fails with an error of no known class. */
export function withFileError(failure: Failure, { errors }: Work): Failure {
  if (failure.class !== 'other') return failure;
  const full = errors?.find(({ source, error }) => source === 'file' && classOf(error) === 'disk');
  return full === undefined ? failure : { ...failure, class: 'disk', error: full.error };
}

/**
 * Returns the latest logged error, or else the latest warning, or else the latest error of a call. Errors of work that is
 * over are skipped, because the process has evidently survived them.
 */
export const handledSince = (sinceMs: number, besides?: unknown): Handled | undefined =>
  [latest.log, latest.warning, latest.call].find(
    (noted) => noted && noted.atMs >= sinceMs && !noted.work?.isOver && noted.error !== besides,
  );

/** Returns a caught error that may say why the work has failed, if the work's own error does not say so. */
export function handledBy(work: Work, { error, code, class: known }: Failure, nowMs: number): Handled | undefined {
  if (code === 'hung' || code === 'abandoned') return undefined;
  const causes: unknown[] = causesOf(error);
  // Beside an error of no known class, the last failed call is quoted, because a framework may have replaced its error.
  // That has not happened to an error which is itself that of a call.
  if (error !== undefined && !isOfStatus(error))
    return known !== 'other' || work.callError === undefined || causes.includes(work.callError) || isErrorOfCall(error)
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
  return own.find((handled) => handled.error !== undefined && handled.error !== error);
}
