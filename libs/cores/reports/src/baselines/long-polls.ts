/** This file recognizes routes that wait for events on purpose, so that such long polls are not reported as slow. */
import { sumBy } from '../ledger/window.js';
import { NOTICEABLE_MS } from '../policy/index.js';
import { isHandler, isJob } from '../ledger/routes.js';
import { computeConcurrency } from './load.js';
import type { SlowWork } from './series.js';
import type { Totals } from './totals.js';

/**
 * True if a route has always taken long, and spends most of its time neither computing nor waiting for calls, both
 * usually and now. If the agent cannot trace calls to the route, the usual load of the whole process is used instead.
 */
export function isLongPoll({ name, now, usual }: SlowWork, usualLoad: Totals): boolean {
  if (isHandler(name) || isJob(name)) return false;
  const isUsuallyLong = usual.ms >= NOTICEABLE_MS * usual.n;
  const usualActivity = measureActivity(usual.uses === undefined ? usualLoad : usual);
  const isUsuallyIdle = usualActivity < computeConcurrency(usual) / 2;
  const isIdleNow = measureActivity(now) < computeConcurrency(now) / 2;
  return isUsuallyLong && isUsuallyIdle && isIdleNow;
}

/** Computes the time that requests spent computing or waiting for calls, divided by the time that has elapsed. */
const measureActivity = ({ busyMs, uses = [], spanMs }: Totals): number =>
  (busyMs + sumBy(uses, ({ waitMs }) => waitMs)) / Math.max(1, spanMs);
