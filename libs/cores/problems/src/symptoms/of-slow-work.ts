/** Routes, handlers and jobs that take much longer than their baselines say. */
import { LEVELS, RECOVERY_MS, SLOW_INTERVALS, SLOW_WINDOW, type SlowWork } from '@muster/reports';
import { type Facts, timeOf } from '../input/facts.js';
import type { Context, Service } from '../topology/topology.js';
import type { SlowSymptom } from './symptom.js';

/** Explaining costs time, and a few routes show the cause. */
const ROUTES_MAX = 8;

export const slowWorkOf = ({ name }: Service, { reports }: Facts): readonly SlowWork[] =>
  reports?.baselines.get(name)?.slow ?? [];

const agoMsOf = (atMs: number, { reports }: Facts): number => (reports?.nowMs ?? atMs) - atMs;

export function ofSlowWork(service: Service, context: Context): SlowSymptom[] {
  const all = slowWorkOf(service, context.facts);
  if (all.length === 0 || isAfterFailure(service, context)) return [];
  const isExternal = context.facts.reports?.baselines.get(service.name)?.isExternal;
  return (
    all
      // Some external hosts are always slow.
      .filter(({ level, usual }) => level === LEVELS[0] || !usual.uses?.some(({ to }) => isExternal?.(to)))
      .toSorted((a, b) => b.now.ms - a.now.ms)
      .slice(0, ROUTES_MAX)
      .map((work) => ({ ...slowSince(service, work.sinceMs, context), work, isMaterial: true }))
  );
}

/** For all work of the service. A slowdown that follows a failure is dated from the recovery. */
export function slowSince(service: Service, sinceMs: number, { facts, past }: Context): SlowSymptom {
  const recoveredUnixMs = (past.heldUp.get(service.key)?.atUnixMs ?? -Infinity) + RECOVERY_MS;
  const beganUnixMs = timeOf(agoMsOf(sinceMs, facts), facts);
  const sinceUnixMs = recoveredUnixMs <= facts.nowUnixMs ? Math.max(beganUnixMs, recoveredUnixMs) : beganUnixMs;
  return { kind: 'slow', key: service.key, service, sinceMs, sinceUnixMs, isMaterial: false };
}

/** Whether the figures of its work are those of a failure. Its slow samples outlast it, and must open no slowdown. */
export function isAfterFailure(service: Service, { facts, past }: Context): boolean {
  const { atUnixMs, by } = past.heldUp.get(service.key) ?? {};
  if (atUnixMs === undefined || (past.slow.has(service.key) && !past.open.has(by ?? ''))) return false;
  const slow = slowWorkOf(service, facts);
  const lastSlowAgoMs = slow.length === 0 ? 0 : Math.min(...slow.map(({ lastMs }) => agoMsOf(lastMs, facts)));
  // Work is reported some seconds after its end.
  const reportedAgoMs = past.agoMs(atUnixMs) - SLOW_INTERVALS.ms;
  return (
    past.agoMs(atUnixMs) - lastSlowAgoMs < 2 * RECOVERY_MS ||
    (reportedAgoMs < SLOW_WINDOW.ms && slow.some(({ sinceMs }) => agoMsOf(sinceMs, facts) > reportedAgoMs))
  );
}
