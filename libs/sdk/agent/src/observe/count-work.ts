/** Hands work that has ended to the counting core, together with the evidence that only this process has. */
import { type Evidence, type Failure, findOrigin, type RouteTable, UNKNOWN } from '@muster/counting';
import { safely } from '../hooks/guards.js';
import { CallTable } from './call-table.js';
import { handledBy, withFileError } from './handled-errors.js';
import { originOf, quotedOriginOf } from './origins.js';
import { blameThrottling } from './throttling.js';
import type { Work } from './work.js';

export function countSuccess(routes: RouteTable, name: string, nowMs: number, work: Work, status?: number): void {
  work.measure(nowMs);
  routes.count(name, nowMs, work, { is: 'succeeded', status });
}

export function countFailure(routes: RouteTable, name: string, nowMs: number, work: Work, given: Failure): void {
  const failure = withFileError(given, work);
  work.measure(nowMs);
  routes.count(name, nowMs, work, { is: 'failed', failure, evidence: gatherEvidence(work, failure, nowMs) });
}

export function countUnknown(routes: RouteTable, name: string, nowMs: number, work: Work): void {
  work.measure(nowMs);
  routes.count(name, nowMs, work, UNKNOWN);
}

/** Returns the URL of the target on which a health check has failed. A check is work too, but is not counted. */
export function findFailedTarget(check: Work, failure: Failure, nowMs: number): string | undefined {
  const thrown = originOf(failure.error) ?? quotedOriginOf(failure.error, nowMs);
  return findOrigin(check, failure, { thrown }, () => false, nowMs)?.target.url;
}

/** Every look into the application's error is guarded, because a getter of that error may throw. */
function gatherEvidence(work: Work, failure: Failure, nowMs: number): Evidence {
  const { error } = failure;
  const ofError = safely(() => originOf(error));
  return {
    thrown: safely(() => blameThrottling(error, nowMs) ?? ofError ?? quotedOriginOf(error, nowMs)),
    hasErrorOfCall: ofError !== undefined,
    isStarved: work.isStarved(nowMs),
    blameSilentServer: () => CallTable.current?.blameSilent(nowMs),
    findHandled: () => safely(() => handledBy(work, failure, nowMs)),
  };
}
