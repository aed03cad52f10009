/**
 * Finds routes, handlers and jobs that take much longer than their baselines, unless a recent failure explains that.
 */
import { LEVELS, RECOVERY_MS, SLOW_INTERVALS, SLOW_WINDOW, type SlowWork } from '@muster/reports';
import { type Facts, convertToUnixMs } from '../input/facts.js';
import type { Context, Service } from '../topology/topology.js';
import type { SlowSymptom } from './symptom.js';

/** At most this many slow routes of a service get a symptom, because each costs CPU time and a few show the cause. */
const ROUTES_MAX = 8;

export const listSlowWork = ({ name }: Service, { reports }: Facts): readonly SlowWork[] =>
  reports?.baselines.get(name)?.slow ?? [];

/** True if at least half of the route's requests are slow, and not only its slowest few. */
export const isMedianSlow = ({ level }: SlowWork): boolean => level === LEVELS[0];

const computeAgeMs = (atMs: number, { reports }: Facts): number => (reports?.nowMs ?? atMs) - atMs;

export function findSlowSymptoms(service: Service, context: Context): SlowSymptom[] {
  const slowWork = listSlowWork(service, context.facts);
  if (slowWork.length === 0 || isAfterFailure(service, context)) return [];
  const isExternal = context.facts.reports?.baselines.get(service.name)?.isExternal;
  // A route that calls external hosts counts only if its median is slow, because some external hosts are always slow.
  const isRelevant = (work: SlowWork): boolean =>
    isMedianSlow(work) || !work.usual.uses?.some(({ to }) => isExternal?.(to));
  return slowWork
    .filter(isRelevant)
    .toSorted((a, b) => b.now.ms - a.now.ms)
    .slice(0, ROUTES_MAX)
    .map((work) => ({ ...buildSlowSymptom(service, work.sinceMs, context), work, isMaterial: true }));
}

/**
 * Builds a symptom for all routes of a service together. If the slowdown follows a failure, the symptom begins only
 * when the time allowed for recovery from that failure has passed.
 */
export function buildSlowSymptom(service: Service, sinceMs: number, { facts, past }: Context): SlowSymptom {
  const recoveredUnixMs = (past.heldUp.get(service.key)?.atUnixMs ?? -Infinity) + RECOVERY_MS;
  const beganUnixMs = convertToUnixMs(computeAgeMs(sinceMs, facts), facts);
  const sinceUnixMs = recoveredUnixMs <= facts.nowUnixMs ? Math.max(beganUnixMs, recoveredUnixMs) : beganUnixMs;
  return { kind: 'slow', key: service.key, service, sinceMs, sinceUnixMs, isMaterial: false };
}

/**
 * True if the service's slow figures come from a recent failure that kept its requests waiting. The slow samples remain
 * for a while after the failure, and must not open a separate problem about a slowdown.
 */
export function isAfterFailure(service: Service, { facts, past }: Context): boolean {
  const heldUp = past.heldUp.get(service.key);
  if (heldUp === undefined) return false;
  const hasSlowdownOutlastedFailure = past.slow.has(service.key) && !past.open.has(heldUp.by);
  if (hasSlowdownOutlastedFailure) return false;

  const slowWork = listSlowWork(service, facts);
  const failureAgoMs = past.agoMs(heldUp.atUnixMs);
  const lastSlowAgoMs =
    slowWork.length === 0 ? 0 : Math.min(...slowWork.map(({ lastMs }) => computeAgeMs(lastMs, facts)));
  const wasLastSlowNearFailure = failureAgoMs - lastSlowAgoMs < 2 * RECOVERY_MS;
  // The failure is treated as having ended one interval later, because a request is reported some
  // seconds after it ends.
  const reportedAgoMs = failureAgoMs - SLOW_INTERVALS.ms;
  const beganBeforeFailureEnded = slowWork.some(({ sinceMs }) => computeAgeMs(sinceMs, facts) > reportedAgoMs);
  return wasLastSlowNearFailure || (reportedAgoMs < SLOW_WINDOW.ms && beganBeforeFailureEnded);
}
