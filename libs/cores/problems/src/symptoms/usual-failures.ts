/** Whether the failures of a route in the last seconds are no news: chance, or the retries of one client. */
import type { RouteReport } from '@muster/contracts';
import { type Figures, isInTotals, PERIOD } from '@muster/reports';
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
  const isBrief = past.lastedMs(`failing/${key}/${route}`) - lastMs < PERIOD.ms;
  const isOnTop = reports.every(isThrown) && own.isOnTop(figures, isBrief);
  // Retries end soon. A new error that outlasts them is told, and so is one beside other trouble.
  const mayPass =
    isOnTop && !past.open.has(key) && (isBrief || reports.every(({ failures }) => own.failures.isKnown(failures)));
  const isOfRise = isInTotals(route) && baselines?.outcomes.all.failures.isUsual(figures) === true;
  return { isUsual: mayPass || isOfRise || own.failures.isUsual(figures), isOnTop };
}
