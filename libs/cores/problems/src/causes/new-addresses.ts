/** A service that has called an address only since its restart, and never reached it, is the cause in that server's place. */
import type { Problem } from '@muster/contracts';
import { capital, formatNames, formatSeconds } from '@muster/explain';
import {
  addressIn,
  classOf,
  environmentDifferences,
  formatVersions,
  nameOf,
  type NewAddress,
  replacedBy,
  servicesOf,
  worstOf,
} from '@muster/reports';
import { type Facts, type Finding, nameIn, naming, serviceKey } from '../find/facts.js';
import type { Evidence, Observed } from './evidence.js';
import type { Incident } from './incidents.js';

export const ADDRESS_FAULT = 'address';
/** With these classes of failure, a server has answered. */
const REACHED = new Set<string | undefined>(['auth', 'overload', 'remote']);

/** The dependencies that such a problem stands for. They count as open while it is. */
export function newAddressKeys({ key, fault }: Pick<Problem, 'key' | 'fault'>, { reports }: Facts): string[] {
  const places = fault === ADDRESS_FAULT ? reports?.startsOf(nameIn(key))?.newAddresses.keys() : undefined;
  return Array.from(places ?? [], (place) => `dependency/${place}`);
}

export function withNewAddresses(incidents: readonly Incident[], observed: Observed, evidence: Evidence): Incident[] {
  const all = incidents.flatMap((one) => ofCallers(one.finding, observed, evidence) ?? one);
  return Array.from(Map.groupBy(all, ({ finding }) => finding.key).values(), (own) => own.reduce(joined));
}

/** A service has one problem. */
function joined(one: Incident, other: Incident): Incident {
  const [first, second] = one.finding.fault === ADDRESS_FAULT ? [one, other] : [other, one];
  const { title, severity, downCount } = second.finding;
  return {
    finding: {
      ...first.finding,
      reason: `${first.finding.reason} Also: ${title}.`,
      ...(severity === 'critical' && { severity }),
      ...(downCount !== undefined && { downCount }),
    },
    reached: [...first.reached, ...second.reached.filter(({ from }) => first.reached.every((it) => it.from !== from))],
  };
}

/** Null unless the address is new to every service that fails on it. */
function ofCallers(finding: Finding, observed: Observed, { graph, crashes }: Evidence): Incident[] | null {
  const { key } = finding;
  if (!key.startsWith('dependency/')) return null;
  const calls = observed.targets.find((one) => one.key === key)?.calls ?? [];
  const troubled = calls.filter(({ failures, overdue, slow }) => failures ?? overdue ?? slow);
  const worst = worstOf(troubled);
  if (REACHED.has(finding.fault) || REACHED.has(worst && classOf(worst))) return null;
  const members = [...troubled.map(({ from }) => from), ...crashes.filter((one) => one.key === key)];
  const services = [...new Set(members.map(({ service }) => service))];
  // A service that has long used it, and is idle now, may just not have noticed an outage.
  const suspects = calls.some(({ n, old, failures }) => n > 0 && !old && !failures) ? [] : servicesOf(calls);
  if (suspects.some((service) => newAddressOf(service, key, observed) === undefined)) return null;
  const incidents = services.flatMap((service): Incident | [] => {
    const added = newAddressOf(service, key, observed);
    if (added === undefined) return [];
    const own = serviceKey(service);
    const nodeIds = new Set(members.filter((one) => one.service === service).map(({ nodeId }) => nodeId));
    const links = graph.to(key).filter(({ from }) => from === own);
    return {
      finding: { ...blaming(service, added, finding, observed.facts), ...naming([...nodeIds]) },
      reached: graph.reach(key, links).filter(({ from }) => from !== own),
    };
  });
  return incidents.length > 0 && incidents.length === services.length ? incidents : null;
}

function newAddressOf(service: string, key: string, { facts, open }: Observed): NewAddress | undefined {
  const added = facts.reports?.startsOf(service)?.newAddresses.get(nameIn(key));
  // The figures hold its failures for a while after its first answer.
  if (added === undefined || (added.answeredMs !== undefined && !(open.has(key) && open.has(serviceKey(service)))))
    return undefined;
  const { address, before } = added;
  const former = replacedBy(address, added).map(({ place }) => place);
  // During an outage, a client may know the same cluster by another of its hosts.
  const failed = [before.crashedOn, ...(before.calls ?? []).map(({ to, failures }) => (failures?.streak ? to : ''))];
  if (failed.some((url = '') => former.includes(addressIn(url)?.place ?? ''))) return undefined;
  // An HTTP address may come from data, as that of a webhook does.
  const isOfData = address.scheme.startsWith('http') && former.length !== 1 && !address.place.startsWith('localhost:');
  return isOfData ? undefined : added;
}

function blaming(service: string, added: NewAddress, finding: Finding, { reports }: Facts): Finding {
  const { address, before, now } = added;
  const former = replacedBy(address, added).map(nameOf);
  const ago = formatSeconds((reports?.nowMs ?? 0) - now.startedMs);
  const called = former.length === 0 ? 'did not call that address' : `called ${formatNames(former)}`;
  const [versions, others] = [formatVersions(added).map(capital), environmentDifferences(added)];
  const differences = [...versions, ...others].join('; ');
  const isRollout = before.version !== undefined && before.version !== now.version;
  return {
    ...finding,
    key: serviceKey(service),
    service,
    cause: { kind: 'service', name: service },
    fault: ADDRESS_FAULT,
    title: `${service} cannot reach ${nameOf(address)} since its restart`,
    reason: `Before that restart, ${ago} ago, it ${called}. ${differences && `${differences}.`} ${finding.reason}`,
    advice: `Check the setting that gives ${service} this address${isRollout ? `, or roll back to ${before.version}` : ''}. If the address is right, check the server there and the network to it.`,
  };
}
