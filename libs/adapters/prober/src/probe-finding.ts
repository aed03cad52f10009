/** Probe results, and how connection errors map to them. */
import type { LookupFunction } from 'node:net';
import type { ProbeResult, ProbeTarget } from '@muster/contracts';

export interface ProbeFinding {
  readonly result: ProbeResult;
  /**
   * How long the member's main loop has been stalled, according to its probe port. Milliseconds; 0 if running or
   * unknown.
   */
  readonly mainLagMs: number;
}

/** `signal` ends the attempt: what was found until then counts. */
export type ProbeAttempt = (target: ProbeTarget, signal: AbortSignal, lookup: LookupFunction) => Promise<ProbeFinding>;

export const found = (result: ProbeResult, mainLagMs = 0): ProbeFinding => ({ result, mainLagMs });

/**
 * Maps a connection error before any answer to `refused` or `silent`. Null if the connection was accepted and then
 * broke: the process may be exiting, so a retry is worthwhile.
 */
export function foundByFault(error: NodeJS.ErrnoException, isConnected: boolean): ProbeFinding | null {
  if (isRefusal(error)) return found('refused');
  return isConnected || error.code === 'ECONNRESET' ? null : found('silent');
}

/** A name may resolve to several addresses; all of them must refuse. */
export function isRefusal(error: NodeJS.ErrnoException): boolean {
  if (error instanceof AggregateError)
    return error.errors.length > 0 && error.errors.every((one: NodeJS.ErrnoException) => one.code === 'ECONNREFUSED');
  return error.code === 'ECONNREFUSED';
}

/** Retries an inconclusive attempt once, unless `signal` has aborted. */
export async function twice(attempt: () => Promise<ProbeFinding | null>, signal: AbortSignal): Promise<ProbeFinding> {
  const first = signal.aborted ? found('silent') : await attempt();
  if (first !== null) return first;
  return (signal.aborted ? null : await attempt()) ?? found('silent');
}
