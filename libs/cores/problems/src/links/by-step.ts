/**
 * Blames DNS or an egress proxy for calls that fail at that step. Such calls never reach their targets, so they are no
 * evidence against the targets.
 */
import { namespaceIn } from '@muster/membership';
import {
  addressIn,
  type Calls,
  stripPort,
  isPrivateName,
  findFailingStep,
  type Target,
  findCommonestFailure,
} from '@muster/reports';
import { DNS_KEY, type Facts, getFreshReport } from '../input/facts.js';
import type { CallsSymptom } from '../symptoms/symptom.js';
import type { Context } from '../topology/topology.js';
import { findOutbound } from '../topology/upstreams.js';
import { listNotableCalls } from './by-calls.js';
import type { Graph } from './graph.js';

export function explainBySharedStep(graph: Graph, context: Context): void {
  const notable = new Set(listNotableCalls(graph));
  for (const [key, failingAtStep] of Map.groupBy(graph.listUnlinked('calls'), (calls) => findStepKey(calls, context))) {
    if (key === undefined) continue;
    // Calls to external hosts are no evidence against DNS or a proxy, because some of those hosts are always broken.
    const witnesses = failingAtStep.filter(({ target }) => !target.isExternal);
    const isStepBroken = key === DNS_KEY ? isDnsBroken : isProxyBroken;
    const isBlamed = context.past.open.has(key) || isStepBroken(witnesses);
    if (!isBlamed || !witnesses.some((calls) => notable.has(calls))) continue;
    // The cause also takes the calls whose target is the proxy itself, because an agent may report those separately.
    const callsToProxy = graph.listUnlinked('calls').filter(({ target }) => target.key === key);
    const symptoms = [...new Set([...failingAtStep, ...callsToProxy])];
    graph.blame({ kind: key === DNS_KEY ? 'dns' : 'egress', key, symptoms }, 'shared-step');
  }
}

/** Returns the key of DNS or of the egress proxy if the calls fail at that step, and undefined otherwise. */
function findStepKey({ calls, target }: CallsSymptom, { facts, topology }: Context): string | undefined {
  const step = findFailingStep(calls);
  if (step === 'proxy') {
    const [proxy] = calls.flatMap((report) => findOutbound(report, facts)?.proxy ?? []);
    const place = proxy && addressIn(`tcp://${proxy}`)?.place;
    return place ? `dependency/${place}` : undefined;
  }
  // DNS is not blamed for "no such name", because that is a valid answer. DNS is not blamed for a stopped service
  // either, because Docker forwards the name of a stopped container to an outside resolver that may not answer.
  const isNameGone =
    findCommonestFailure(calls)?.code === 'ENOTFOUND' || topology.findServiceByKey(target.key)?.servingCount === 0;
  return step === 'lookup' && !isNameGone && findResolvedName(calls, facts) === undefined ? DNS_KEY : undefined;
}

/**
 * Returns a private name for which DNS answers the same member, while every lookup of the private name in these calls
 * fails. The fault then lies with that one name. Public and private names prove nothing about each other, because
 * different name servers answer for them.
 */
export function findResolvedName(failing: readonly Calls[], facts: Facts): string | undefined {
  const isPrivate = (report: Calls): boolean => {
    const address = addressIn(report.to);
    return address !== null && (isPrivateName(address) || Boolean(findOutbound(report, facts)?.ips?.length));
  };
  const failsAlways = ({ failures }: Calls): boolean => failures === undefined || failures.streak >= failures.failed;
  if (findFailingStep(failing) !== 'lookup' || !failing.every((report) => isPrivate(report) && failsAlways(report)))
    return undefined;
  const resolved = failing
    .flatMap(({ from }) => (getFreshReport(from, facts)?.calls ?? []).map((report) => ({ ...report, from })))
    .find((report) => report.isResolved && isPrivate(report));
  return resolved && stripPort(addressIn(resolved.to)?.place ?? '');
}

/**
 * True if lookups fail for names under several different domains, for several private names, or for a name that the
 * cluster's own resolver must know.
 */
function isDnsBroken(witnesses: readonly CallsSymptom[]): boolean {
  // Names without a dot do not count towards the several failing names, because the lookup of such a name also fails
  // when a Docker container is stopped.
  const withDomain = witnesses.filter(({ target }) => stripPort(target.place).includes('.'));
  return hasSeveralOwners(withDomain) || witnesses.some(isInternalName);
}

const isProxyBroken = (witnesses: readonly CallsSymptom[]): boolean =>
  hasSeveralOwners(witnesses) || witnesses.some(({ isUnconnected }) => isUnconnected);

const hasSeveralOwners = (witnesses: readonly CallsSymptom[]): boolean =>
  new Set(witnesses.map(({ target }) => identifyOwner(target))).size > 1;

/**
 * Returns the domain of a public host, which is its last two labels, or the whole name of a private host. Hosts under
 * one domain count once, because one vendor's hosts can fail together.
 */
function identifyOwner(target: Target): string {
  const host = stripPort(target.place);
  return isPrivateName(target) ? host : host.split('.').slice(-2).join('.');
}

/** True if the cluster's own resolver answers for the called name, so that no outside name server can be at fault. */
function isInternalName({ target, calls }: CallsSymptom): boolean {
  if (target.service !== null) return true;
  return calls.some(({ from, to }) => {
    const address = addressIn(to);
    return namespaceIn(from.tags) !== undefined && address !== null && isPrivateName(address);
  });
}
