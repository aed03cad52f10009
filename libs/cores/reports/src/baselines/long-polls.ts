/** Tells a long poll that does not declare itself from slow work. */
import { isHandler, isJob } from '../routes.js';
import { sumOf } from '../failing.js';
import { SLOW_FROM } from '../policy.js';
import { concurrencyOf } from './load.js';
import type { SlowWork } from './series.js';
import type { Totals } from './totals.js';

const observedShareOf = ({ busyMs, uses = [], spanMs }: Totals): number =>
  (busyMs + sumOf(uses, ({ waitMs }) => waitMs)) / Math.max(1, spanMs);

/**
 * It has always waited long, for nothing that is observed, and it still does. `load` is
 * the usual one of its process, whose calls stand in where those of a route are not followed.
 */
export const waitsForEvents = ({ name, now, usual }: SlowWork, load: Totals): boolean =>
  !isHandler(name) &&
  !isJob(name) &&
  usual.ms >= SLOW_FROM.normal.moreMs * usual.n &&
  observedShareOf(usual.uses === undefined ? load : usual) < concurrencyOf(usual) / 2 &&
  observedShareOf(now) < concurrencyOf(now) / 2;
