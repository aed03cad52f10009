/** A dependency whose callers fail, and a service that its callers do not reach. */
import type { CallReport, ProblemCause } from '@muster/contracts';
import { formatNames } from '@muster/explain';
import {
  type Address,
  CALLED_MS,
  classOf,
  FAILURES_MIN,
  nameOf,
  nounsOf,
  ORDINARY_SHARE,
  podSentenceOf,
  productOf,
  type Report,
  servicesOf,
  sinceMsOf,
  summaryOf,
  symptomOf,
  systemOf,
  type Target,
  targetsOf,
  worstOf,
} from '@muster/reports';
import { isOfConnection } from './errors.js';
import { about, type Facts, type Finding, type Findings, nameIn } from './facts.js';
import { sharedSentence } from './traits.js';
import type { Service, Trouble } from './trouble.js';

/** A service that calls its customers' servers must not crowd other problems out. */
const FOUND_MAX = 20;
const PREFIX = 'dependency/';

const isNotable = ({ n, failures, overdue, slow = 0 }: CallReport): boolean =>
  Boolean(overdue || failures?.streak) ||
  slow + (failures?.failed ?? 0) > Math.min(FAILURES_MIN - 1, ORDINARY_SHARE * n);

const hasNotableCalls = (report: Report | undefined): boolean =>
  report !== undefined && (report.calls.some(isNotable) || report.routes.some(({ isStuck }) => isStuck));

/** Empty while there are only single errors, which spares a large cluster the work. */
export function targetsIn({ members, reports }: Facts, open: ReadonlySet<string>): Target[] {
  if (reports === undefined) return [];
  const isNeeded =
    reports.crashes.length > 0 ||
    [...open].some((key) => key.startsWith(PREFIX)) ||
    members.some((one) => one.failing ?? hasNotableCalls(reports.of(one)));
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
    .flatMap((target) => (target.failing.length === 0 ? [] : dependencyFinding(target, nowUnixMs)))
    .sort((a, b) => rank(b) - rank(a));
  // A dependency whose callers have all crashed is unknown, not recovered.
  const unknown = [...own.filter(({ calls }) => calls.length === 0), ...found.slice(FOUND_MAX)];
  return { found: found.slice(0, FOUND_MAX), unknown: new Set(unknown.map(({ key }) => key)) };
}

/** For a target with failing calls. */
export function dependencyFinding(target: Target, nowUnixMs: number): Finding {
  const { key, name, scheme, failing, calls } = target;
  const { title, isPartial, isWaiting } = symptomOf(target);
  const services = servicesOf(failing);
  const [service] = services;
  const isExhausted = failing.length > 1 && failing.some(({ queued }) => queued);
  const isMinor = !isExhausted && (isPartial || (scheme.startsWith('http') && services.length === 1));
  const worst = worstOf(failing);
  const known = worst && classOf(worst);
  const fault = known === 'auth' || known === 'overload' ? known : 'unavailable';
  const isProxy = /^50[24]$/.test(worst?.code ?? '');
  const ownAdvice =
    (isWaiting && systemOf(scheme)?.ifWaiting) ||
    `Look at what differs for ${formatNames(services)}: its calls, its credentials and its network.`;
  // A Kafka cluster is named after one of its brokers, which need not be the one that fails.
  const serverAdvice =
    scheme === 'kafka'
      ? `Check every broker of this Kafka, not only ${nameIn(key)}, and the network to them.`
      : `Check the server at ${nameIn(key)}, ${isProxy ? 'and what it passes requests on to' : isWaiting ? 'its load, and the network to it' : 'and the network to it'}.`;
  const members = [...new Set(failing.map(({ from }) => from))];
  const peers = [...new Set(calls.map(({ from }) => from))].filter((one) => services.includes(one.service));
  return {
    key,
    kind: 'failing',
    severity: isMinor ? 'warning' : 'critical',
    cause: isProxy
      ? { kind: 'unknown', name }
      : isPartial
        ? connection(services, target)
        : dependency({ scheme, place: nameIn(key) }),
    title,
    reason: `${summaryOf(target)} ${sharedSentence(members, peers)}`,
    fault,
    advice: {
      auth: `Check the credentials that ${formatNames(services)} ${services.length === 1 ? 'uses' : 'use'} for ${nameIn(key)}: they may have been changed or revoked, or have expired.`,
      overload: `Raise the limit at ${nameIn(key)}, or find out who uses it up.`,
      unavailable: isPartial ? ownAdvice : serverAdvice,
    }[fault],
    ...(service !== undefined && services.length === 1 && { service }),
    ...about(members),
    openedAtUnixMs: Math.round(nowUnixMs - sinceMsOf(failing)),
  };
}

export const dependency = (address: Address): ProblemCause => ({
  kind: 'dependency',
  name: nameOf(address),
  product: productOf(address),
});

export const connection = (callers: readonly string[], target: Target): ProblemCause => ({
  kind: 'connection',
  name: `the ${nounsOf(target)[1]} of ${formatNames(callers)} to ${target.name}`,
});

/** A service without members is no problem until somebody calls it. */
export function unanswered(
  { name, all, called, servingCount, own, expectedCount, isStuck }: Service,
  { nowUnixMs, reports }: Facts,
): Trouble | null {
  // Members that are lost with their zone, or stuck with their group, are a part of that problem.
  if (called === undefined || isStuck || servingCount > 0 || own.length < expectedCount) return null;
  // Callers may give up on a service that was removed on purpose.
  if (called.failing.every(({ failures }) => (failures?.lastMs ?? 0) > CALLED_MS)) return null;
  const [last] = all.toSorted((a, b) => b.changedAtUnixMs - a.changedAtUnixMs);
  const evicted = last?.status === 'LEFT' ? podSentenceOf(last, reports) : '';
  return {
    kind: 'failing',
    fault: 'unavailable',
    title: 'no member serves, and it is still called',
    reason: `${summaryOf(called)} ${evicted && `${last?.nodeId}: ${evicted}`}`,
    isOfConnection: isOfConnection(worstOf(called.failing)),
    advice: `Start ${name}, or stop calling it.`,
    members: [],
    openedAtUnixMs: Math.round(nowUnixMs - sinceMsOf(called.failing)),
  };
}
