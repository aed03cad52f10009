/** Callers give up on work that is only slow. The baselines then tell whose fault that is. */
import { type Calls, GROWN_TIMES, SLOW_FROM, SLOW_WINDOW, WINDOW_MS } from '@muster/reports';
import { type Facts, type Finding, freshReportOf } from '../find/facts.js';
import { meanMsOf, per } from './added-time.js';

/** The calls mostly wait for their pool, while the server answers more of them than usual, or about as quickly. */
export function isOwnQueue({ from, to, n, ms, old, poolMs = 0, failures }: Calls, { reports }: Facts): boolean {
  if (reports === undefined || old || failures || poolMs <= ms) return false;
  const usual = reports.baselines.get(from.service)?.load.before(reports.nowMs - SLOW_WINDOW.ms / 2);
  const use = usual?.uses?.find((one) => one.to === to);
  if (usual === undefined || use === undefined) return false;
  const times = per(n / WINDOW_MS, per(use.n, usual.spanMs));
  return times >= GROWN_TIMES || (times >= 1 && ms < SLOW_FROM.lax.times * meanMsOf(use));
}

/** A service whose routes fail only by timeouts, for no known cause. */
export function isOfTimeouts({ kind, cause, service }: Finding, facts: Facts): boolean {
  if (kind !== 'failing' || cause?.kind !== 'unknown' || cause.name !== service) return false;
  const routes = facts.members.flatMap((one) =>
    one.service === service ? (freshReportOf(one, facts)?.routes ?? []) : [],
  );
  return routes.length > 0 && routes.every(({ failures }) => failures.class === 'timeout');
}
