/** Whether the failures of a route in the last seconds are no news: chance, or the retries of one client. */
import type { RouteReport } from '@muster/contracts';
import { type Figures, isInTotals, ORDINARY_SHARE, PERIOD, RETRIES } from '@muster/reports';
import { isBug } from '../input/errors.js';
import type { Context, Service } from '../topology/topology.js';

const standsStill = ({ isStuck, failures }: RouteReport): boolean =>
  isStuck === true && ['hung', 'unsubscribed'].includes(failures.code);
/** One client's input may cause such a failure. It does not make work hang or a server fail. */
const isThrown = ({ failures }: RouteReport): boolean =>
  isBug(failures) || (failures.class === 'other' && !failures.via);

/** `reports`: of the members on which it fails. `figures`: of all members. */
export function comparedWithUsual(
  { name, key }: Service,
  reports: readonly RouteReport[],
  figures: readonly Figures[],
  { facts, past }: Context,
): Record<'isUsual' | 'isOnTop', boolean> {
  const route = reports[0]?.route ?? '';
  const baselines = facts.reports?.baselines.get(name);
  const own = baselines?.series.get(route)?.outcomes;
  if (own === undefined || reports.some(standsStill)) return { isUsual: false, isOnTop: false };
  const lastMs = Math.min(...reports.map(({ failures }) => failures.lastMs));
  const lastedMs = past.lastedMs(`failing/${key}/${route}`) - lastMs;
  const isBrief = lastedMs < PERIOD.ms;
  const isOnTop = reports.every(isThrown) && own.isOnTop(figures, isBrief);
  const isKnown = reports.every(({ failures }) => own.failures.isKnown(failures));
  // Retries end soon. What outlasts them is told, a new error sooner, and so is any beside other trouble.
  const mayPass = isOnTop && !past.open.has(key) && (isKnown ? lastedMs < RETRIES.lastingMs : isBrief);
  // A quiet route may fail much of its work, and hardly move the share of the whole service.
  const isOfRise =
    isInTotals(route) &&
    baselines?.outcomes.all.failures.isUsual(figures) === true &&
    !own.failures.hasOutgrown(ORDINARY_SHARE);
  return { isUsual: mayPass || isOfRise || own.failures.isUsual(figures), isOnTop };
}
