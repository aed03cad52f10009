/** Decides whether a route's recent failures are normal for that route, or may be only the retries of one client. */
import type { RouteReport } from '@muster/contracts';
import { type Clients, type Figures, isInTotals, ORDINARY_SHARE, RETRIES } from '@muster/reports';
import { isBug } from '../input/errors.js';
import type { Context, Service } from '../topology/topology.js';

interface UsualComparison {
  /** True if the route's failures are no reason for a problem, at least for now. */
  readonly isUsual: boolean;
  /** True if only one of many clients fails, or else only requests beyond the usual ones. */
  readonly isOnTop: boolean;
  readonly clients?: Clients | undefined;
}

const isAtStandstill = ({ isStuck, failures }: RouteReport): boolean =>
  isStuck === true && ['hung', 'unsubscribed'].includes(failures.code);

/**
 * True if the route's own code threw the error. Where clients are not told apart, only such errors may be put down to one, because bad input can
 * make a route throw, but cannot cause an outage.
 */
const isThrownByRoute = ({ failures }: RouteReport): boolean =>
  isBug(failures) || (failures.class === 'other' && !failures.via);

/** Compares a route with its baseline. `reports` covers the members with failures, and `figures` covers all members. */
export function compareWithUsual(
  { name, key }: Service,
  reports: readonly RouteReport[],
  figures: readonly Figures[],
  { facts, past }: Context,
): UsualComparison {
  const route = reports[0]?.route ?? '';
  const baselines = facts.reports?.baselines.get(name);
  const ledger = baselines?.series.get(route)?.ledger;
  if (baselines === undefined || ledger === undefined || reports.some(isAtStandstill))
    return { isUsual: false, isOnTop: false };

  const lastFailureAgoMs = Math.min(...reports.map(({ failures }) => failures.lastMs));
  const lastedMs = past.measureLastingMs(`failing/${key}/${route}`) - lastFailureAgoMs;
  const isBrief = lastedMs < RETRIES.briefMs;
  const clients = ledger.findClients(figures);
  const isOnTop =
    clients?.ofMany === 1 ||
    (reports.every(isThrownByRoute) && ledger.isOnTop(figures, isBrief, baselines.ledger.workedMs));
  // Extra failures are tolerated for a while, because a retrying client soon gives up. A known error is tolerated for
  // longer than a new error, and nothing is tolerated while the service has an open problem.
  const isKnownError = reports.every(({ failures }) => ledger.failures.isKnown(failures));
  const isWithinTolerance = isKnownError ? lastedMs < RETRIES.lastingMs : isBrief;
  const mayBeRetries = isOnTop && !past.open.has(key) && isWithinTolerance;
  // The failures of a route also count as usual if the whole service fails no more than usual. This does not
  // apply once the route's own failure share has clearly grown, because a rarely used route hardly changes the
  // share of the whole service.
  const isUsualForService =
    isInTotals(route) && baselines.ledger.all.failures.isUsual(figures) && !ledger.failures.hasOutgrown(ORDINARY_SHARE);
  return { isUsual: mayBeRetries || isUsualForService || ledger.failures.isUsual(figures), isOnTop, clients };
}
