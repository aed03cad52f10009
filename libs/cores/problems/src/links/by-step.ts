/** Calls that fail at a step which they share say nothing about their targets: they blame DNS, or the egress proxy. */
import { namespaceIn } from '@muster/membership';
import { addressIn, hostIn, isPrivateName, stepOf, type Target, worstOf } from '@muster/reports';
import { DNS_KEY } from '../input/facts.js';
import type { CallsSymptom } from '../symptoms/symptom.js';
import type { Context } from '../topology/topology.js';
import { outboundOf } from '../topology/upstreams.js';
import { notableCalls } from './by-calls.js';
import type { Explainer } from './graph.js';

export const byStep: Explainer = (graph, context) => {
  const notable = new Set(notableCalls(graph));
  for (const [key, own] of Map.groupBy(graph.unlinked('calls'), (one) => keyOfStep(one, context))) {
    if (key === undefined) continue;
    // Some of the customers' hosts are always broken.
    const witnesses = own.filter(({ target }) => !target.isExternal);
    const isShared =
      context.past.open.has(key) ||
      new Set(witnesses.flatMap(({ target }) => (key === DNS_KEY && mayBeContainer(target) ? [] : ownerOf(target))))
        .size > 1 ||
      witnesses.some((one) => (key === DNS_KEY ? isOwnName(one) : one.isUnconnected));
    if (!isShared || !witnesses.some((one) => notable.has(one))) continue;
    // The connections to a proxy may be reported as well.
    const symptoms = [...new Set([...own, ...graph.unlinked('calls').filter(({ target }) => target.key === key)])];
    graph.blame({ kind: key === DNS_KEY ? 'dns' : 'egress', key, symptoms }, 'shared-step');
  }
};

/** Outside Kubernetes, the lookups of several stopped containers fail as they do without DNS. */
const mayBeContainer = ({ place }: Target): boolean => !hostIn(place).includes('.');

/** The names of one vendor share its name servers and its network. */
const ownerOf = (target: Target): string =>
  hostIn(target.place)
    .split('.')
    .slice(isPrivateName(target) ? 0 : -2)
    .join('.');

function keyOfStep({ calls, target }: CallsSymptom, { facts, topology }: Context): string | undefined {
  const step = stepOf(calls);
  if (step === 'proxy') {
    const [proxy] = calls.flatMap((one) => outboundOf(one, facts)?.proxy ?? []);
    const place = proxy && addressIn(`tcp://${proxy}`)?.place;
    return place ? `dependency/${place}` : undefined;
  }
  // "No such name" is an answer. Docker passes the name of a stopped container on to a resolver that may give none.
  const isGone = worstOf(calls)?.code === 'ENOTFOUND' || topology.serviceAt(target.key)?.servingCount === 0;
  return step === 'lookup' && !isGone ? DNS_KEY : undefined;
}

/** The resolver knows this name by itself, so nobody else's name server can be at fault. */
const isOwnName = ({ target, calls }: CallsSymptom): boolean =>
  target.service !== null ||
  calls.some(({ from, to }) => {
    const address = addressIn(to);
    return namespaceIn(from.tags) !== undefined && address !== null && isPrivateName(address);
  });
