/** Says which other addresses are involved in a problem: further names of its server, and proxies in front of it. */
import { formatNames } from '@muster/explain';
import { namespaceIn } from '@muster/membership';
import {
  type Calls,
  stripPort,
  preferUnreachedCalls,
  type Target,
  TOGETHER_MS,
  keepCallsToSameServers,
} from '@muster/reports';
import type { Incident } from '../incidents/incidents.js';
import { findEarliest, extractKeyName } from '../input/facts.js';
import { isLoopback } from '../topology/hosts.js';
import type { Topology } from '../topology/topology.js';
import { listDependencyKeys } from '../verdict/other-keys.js';
import { chooseVerb, joinSentences } from './phrases.js';

const listOtherPlaces = (calls: readonly Calls[], ownPlace: string): string[] =>
  [...new Set(listDependencyKeys(calls))].map(extractKeyName).filter((place) => place !== ownPlace);

/** Says which of several servers fails, under which other names it is called, and which other servers fail too. */
export function formatServerIdentity(target: Target, topology: Topology): string {
  const { scheme, place, calls, failing } = target;
  // Nothing is said for Kafka, because its addresses only show which broker each client happened to reach first.
  if (scheme === 'kafka') return '';
  const leading = preferUnreachedCalls(failing);
  const atOwnPlace = leading.filter((report) => listOtherPlaces([report], place).length === 0);
  const otherNames = listOtherPlaces(keepCallsToSameServers(calls, atOwnPlace), place);
  const otherServers = listOtherPlaces(leading, place).filter((other) => !otherNames.includes(other));
  const hasSeveralServers = new Set(calls.map(({ server }) => server)).size > 1;
  return joinSentences(
    hasSeveralServers && formatWhichServer(target, leading, topology),
    otherNames.length > 0 && `It is also reached as ${formatNames(otherNames)}.`,
    otherServers.length > 0 &&
      `${formatNames(otherServers)} ${chooseVerb(otherServers.length, 'is', 'are')} failing too.`,
  );
}

function formatWhichServer({ place, calls }: Target, failing: readonly Calls[], topology: Topology): string {
  const [first] = failing;
  if (first && topology.findClusterId(first) !== undefined) return 'It is one node of a cluster.';
  if (isLoopback(stripPort(place))) {
    const callers = [...new Set(failing.map(({ from }) => from.nodeId))];
    return `Each host or pod has its own ${place}: it fails for ${formatNames(callers)}.`;
  }
  const namespaces = [...new Set(failing.flatMap(({ from }) => namespaceIn(from.tags) || []))];
  const differsByNamespace = namespaces.length > 0 && listOtherPlaces(calls, place).length === 0;
  return differsByNamespace ? `It is the one in the namespace ${formatNames(namespaces)}.` : '';
}

/**
 * Names the servers without an agent that pass this incident's failures on, and other failing servers that
 * may be doing the same.
 */
export function formatPassedOn(incident: Incident, incidents: readonly Incident[]): string {
  const formatPlaces = (targets: readonly Target[]): string =>
    formatNames([...new Set(targets.map(({ place }) => place))]);
  const passingOn = incident.passedOnCalls.map(({ target }) => target);
  const unexplained = incident.causes[0]?.isUnknown ? [] : listUnexplainedServersNear(incident, incidents);
  return joinSentences(
    passingOn.length > 0 &&
      `Calls to ${formatPlaces(passingOn)} began to fail at the same time, so they are counted as part of this problem.`,
    unexplained.length > 0 && `Calls to ${formatPlaces(unexplained)} are failing too, and may be unrelated.`,
  );
}

/** Lists the servers that began to fail together with this incident, for a reason that is not known. */
function listUnexplainedServersNear(incident: Incident, incidents: readonly Incident[]): Target[] {
  const findStart = ({ symptoms }: Incident): number =>
    findEarliest([Infinity, ...symptoms.map(({ sinceUnixMs }) => sinceUnixMs)]);
  return incidents.flatMap((other) => {
    const [cause] = other.causes;
    if (cause?.kind !== 'dependency' || !cause.isUnknown) return [];
    return Math.abs(findStart(other) - findStart(incident)) <= TOGETHER_MS ? cause.target : [];
  });
}
