/** A dependency whose callers fail, and a service that its callers do not reach. */
import { spellNames } from '@muster/explain';
import { servicesOf, sinceMsOf, summaryOf, symptomOf, type Target, targetsOf } from '@muster/reports';
import { type Facts, type Finding, type Findings, naming } from './facts.js';
import type { Service, Trouble } from './trouble.js';

/** A service that calls its customers' servers must not crowd other problems out. */
const FOUND_MAX = 20;
const PREFIX = 'dependency/';

/** Empty while no call fails, which spares a large cluster the work. */
export function targetsIn({ members, reports }: Facts, open: ReadonlySet<string>): Target[] {
  if (reports === undefined) return [];
  const isNeeded =
    [...open].some((key) => key.startsWith(PREFIX)) ||
    members.some((one) => reports.of(one)?.calls.some(({ failures, overdue }) => failures ?? overdue));
  return isNeeded ? targetsOf({ members, reports, open }) : [];
}

export function ofDependencies(
  targets: readonly Target[],
  { nowUnixMs }: Facts,
  open: ReadonlySet<string>,
): Pick<Findings, 'found' | 'unknown'> {
  const own = targets.filter(({ service }) => service === null);
  const rank = ({ key, severity }: Finding): number => 2 * Number(severity === 'critical') + Number(open.has(key));
  const found = own
    .flatMap((target) => (target.failing.length === 0 ? [] : findingOf(target, nowUnixMs)))
    .sort((a, b) => rank(b) - rank(a));
  // That all its callers have crashed is no sign that it works.
  const unknown = [...own.filter(({ calls }) => calls.length === 0), ...found.slice(FOUND_MAX)];
  return { found: found.slice(0, FOUND_MAX), unknown: new Set(unknown.map(({ key }) => key)) };
}

function findingOf(target: Target, nowUnixMs: number): Finding {
  const { key, scheme, failing } = target;
  const { title, isPartial, isWaiting } = symptomOf(target);
  const services = servicesOf(failing);
  const [service] = services;
  const isMinor = isPartial || (scheme.startsWith('http') && services.length === 1);
  const ownAdvice =
    isWaiting && scheme === 'postgres'
      ? 'Look for a lock or a slow query in pg_stat_activity, and for connections that are never released.'
      : `Look at what differs for ${spellNames(services)}: its calls, its credentials and its network.`;
  return {
    key,
    kind: 'failing',
    severity: isMinor ? 'warning' : 'critical',
    title,
    reason: summaryOf(target),
    advice: isPartial ? ownAdvice : `Check the server at ${key.slice(PREFIX.length)}, and the network to it.`,
    ...(service !== undefined && services.length === 1 && { service }),
    ...naming([...new Set(failing.map(({ from }) => from.nodeId))]),
    openedAtUnixMs: Math.round(nowUnixMs - sinceMsOf(failing)),
  };
}

/** A service without members is no problem until somebody calls it. */
export function unanswered(
  { name, called, servingCount, own, expectedCount }: Service,
  { nowUnixMs }: Facts,
): Trouble | null {
  // Members that are lost with their zone are a part of that problem.
  if (called === undefined || own.length < expectedCount) return null;
  const isEmpty = servingCount === 0;
  return {
    kind: 'failing',
    title: isEmpty ? 'no member serves, and it is still called' : symptomOf(called).title,
    reason: summaryOf(called),
    advice: isEmpty
      ? `Start ${name}, or stop calling it.`
      : `Check the address that its callers use, and the network to ${name}.`,
    members: [],
    openedAtUnixMs: Math.round(nowUnixMs - sinceMsOf(called.failing)),
  };
}
