/** This file finds the calls to a dependency that fail too slowly for any window, from the accounts of their callers. */
import type { LostCalls } from '../ledger/flows/call-outcomes.js';
import { isTarget } from '../ledger/routes.js';
import type { ServiceLedger } from '../ledger/service-ledger.js';
import { sumBy } from '../ledger/window.js';
import type { ReportsView } from '../view.js';
import type { Calls, Target } from './target.js';

/** True if some service has lost a tenth of its calls to some target. */
export const hasLostCalls = ({ baselines }: ReportsView): boolean =>
  [...baselines.values()].some(({ ledger }) =>
    ledger.unusual.some((series) => isTarget(series.name) && series.ledger.failures.isWidespread),
  );

/**
 * Adds the losses since their onset to the reports of a dependency's callers. Returns the reports that count as failing
 * only for such a loss. A service of the cluster is left out, because its own routes have accounts.
 */
export function addLostCalls(target: Target, { baselines }: ReportsView): Calls[] {
  if (target.service !== null || target.isExternal) return [];
  const findSeries = ({ from, to }: Calls) => baselines.get(from.service)?.series.get(to);
  const troubled = target.calls.filter((report) => findSeries(report)?.ledger.failures.isWidespread);
  return [...Map.groupBy(troubled, findSeries)].flatMap(([series, reports]) => {
    const ofService = baselines.get(reports[0]?.from.service ?? '');
    if (series === undefined || ofService === undefined || hasMoved(reports, target)) return [];
    const loss = series.ledger.calls?.findLoss(reports, ofService.ledger.all.failures.clients?.served ?? 0);
    if (loss === undefined) return [];
    for (const report of reports) report.sinceOnset = loss;
    if (reports.some((report) => target.failing.includes(report)) || hasFailedWork(series.name, loss, ofService.ledger))
      return [];
    for (const report of reports) {
      report.isGradual = true;
      report.failures ??= { ...loss.failures, failed: 0, streak: 0, streakMs: 0 };
    }
    return reports;
  });
}

/** True if the service now calls the server under another name, so that no success can end the loss of the old one. */
const hasMoved = (reports: readonly Calls[], { calls }: Target): boolean =>
  reports.every(({ n }) => n === 0) &&
  calls.some(({ from, to, n }) => n > 0 && from.service === reports[0]?.from.service && to !== reports[0].to);

/** Work that fails on the calls has its own account, which also knows who is hurt. */
function hasFailedWork(url: string, { failed }: LostCalls, { unusual }: ServiceLedger): boolean {
  const failedWork = sumBy(unusual, ({ name, ledger: { failures } }) =>
    !isTarget(name) && failures.leading?.failures.via === url ? failures.held?.failed : 0,
  );
  return failedWork > failed / 2;
}
