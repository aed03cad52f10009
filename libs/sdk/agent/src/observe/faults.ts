/** Tells the errors that are the program's fault from those with which it refuses a caller on purpose. */
import { classOf } from './failure.js';
import { originOf } from './origins.js';
import type { Work } from './work.js';

export interface Refusal {
  /** Holds the 4xx status of the reply, or 400 if the reply has no such status. */
  readonly status: number;
  /** Holds the innermost error, because that error says best why the work was refused. */
  readonly error: unknown;
  /** True for a plain `Error`, which says nothing of whether it was meant. */
  readonly isPlain?: boolean;
}

const BAD_REQUEST = 400;

/** Returns undefined for a status of 5xx, which is no refusal. */
export function refusalWith(given: unknown, error: unknown): Refusal | undefined {
  const status = Math.trunc(Number(given));
  if (status >= 500) return undefined;
  return { status: status >= BAD_REQUEST ? status : BAD_REQUEST, error };
}

/** True for a bug or a failed call. The work's calls are checked too, because it may have replaced their error. */
export const isFault = (error: unknown, work: Work | undefined): boolean =>
  (classOf(error) ?? originOf(error)) !== undefined ||
  work?.uses.some(({ failure, hasRecovered }) => failure !== undefined && !hasRecovered) === true;

/** Remembers the errors of calls, and those that a framework treats as a 500. Neither was made for the caller. */
const sources = new WeakMap<object, 'call' | 'framework'>();

export function noteUnexpected(error: unknown, source: 'call' | 'framework'): void {
  if (typeof error === 'object' && error !== null && !sources.has(error)) sources.set(error, source);
}

export const isUnexpected = (error: object): boolean => sources.has(error);
export const isErrorOfCall = (error: unknown): boolean => sources.get(error as object) === 'call';
