/**
 * Decides whether a service has a wrong address for a server. That is assumed if the service has called the address
 * only since its restart, and has never reached a server there. The service is then blamed instead of the server.
 */
import {
  addressIn,
  classifyFailure,
  type NewAddress,
  listReplacedAddresses,
  listCallingServices,
  findCommonestFailure,
} from '@muster/reports';
import { extractKeyName } from '../input/facts.js';
import { filterByKind } from '../symptoms/symptom.js';
import type { Context } from '../topology/topology.js';
import type { AddressCause, ServerCause } from './cause.js';
import type { Graph } from './graph.js';

/** A failure of one of these classes proves that a server has answered at the address. */
const ANSWERED_CLASSES = new Set<string | undefined>(['auth', 'overload', 'remote']);

/**
 * Returns one cause for each service that fails on the server, but only if the address is new to all those services.
 */
export function findWrongAddressCauses(server: ServerCause, graph: Graph, context: Context): AddressCause[] {
  const { key, symptoms, weight } = server;
  const calls = filterByKind('dependency', symptoms)[0]?.target?.calls ?? [];
  const troubled = calls.filter(({ failures, overdue, slow }) => failures ?? overdue ?? slow);
  const directEffects = [...graph.collectExplained(symptoms)].filter(
    (symptom) => graph.listLinksFrom(symptom)[0]?.to.key === key,
  );
  const crashes = filterByKind('crash', directEffects);
  const worst = findCommonestFailure(troubled);
  if (ANSWERED_CLASSES.has(worst ? classifyFailure(worst) : crashes.at(-1)?.crash.class)) return [];

  const failingMembers = [...troubled.map(({ from }) => from), ...crashes.map(({ crash }) => crash)];
  // If no caller gets answers from the server, the address must also be new to the callers that report no failures.
  // They may be idle, and so may not have noticed that the server is down.
  const isAnswered = calls.some(({ n, old, failures }) => n > 0 && !old && !failures);
  const otherCallers = isAnswered ? [] : listCallingServices(calls);
  const callerNames = [...otherCallers, ...failingMembers.map(({ service }) => service)];
  if (!callerNames.every((name) => findNewAddress(name, key, context))) return [];

  return [...Map.groupBy(failingMembers, ({ service }) => service)].flatMap(([name, members]): AddressCause | [] => {
    const service = context.topology.getService(name);
    const added = findNewAddress(name, key, context);
    if (added === undefined) return [];
    const nodeIds = [...new Set(members.map(({ nodeId }) => nodeId))];
    return { kind: 'address', key: service.key, service, symptoms, weight, server, added, nodeIds };
  });
}

/**
 * Returns the change with which the service began to call the dependency, if that change looks like a wrong setting.
 */
function findNewAddress(serviceName: string, key: string, { facts, past, topology }: Context): NewAddress | undefined {
  const added = facts.reports?.findStarts(serviceName)?.newAddresses.get(extractKeyName(key));
  // An address at which a server has since answered still counts as wrong while its problem is open, because the
  // earlier failures stay in the figures for a while.
  const isOpen = past.open.has(key) && past.open.has(topology.getService(serviceName).key);
  if (added === undefined || (added.answeredMs !== undefined && !isOpen)) return undefined;

  const { address, before } = added;
  const formerPlaces = listReplacedAddresses(address, added).map(({ place }) => place);
  // The new address is not blamed if the former address failed too. During an outage, a restarted client may simply
  // report another host of the same cluster.
  const streakUrls = (before.calls ?? []).map(({ to, failures }) => (failures?.streak ? to : ''));
  const hadFormerFailed = [before.crashedOn, ...streakUrls].some((url = '') =>
    formerPlaces.includes(addressIn(url)?.place ?? ''),
  );
  if (hadFormerFailed) return undefined;
  // A new HTTP address outside localhost counts as a changed setting only if it replaces exactly one earlier address.
  // Otherwise it may come from data, as the URL of a webhook does.
  const mayComeFromData =
    address.scheme.startsWith('http') && formerPlaces.length !== 1 && !address.place.startsWith('localhost:');
  return mayComeFromData ? undefined : added;
}
