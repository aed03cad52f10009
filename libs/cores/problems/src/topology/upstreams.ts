/**
 * Finds the services that may be behind a private HTTP server without an agent, such as a proxy. The search compares
 * where members send their calls with where each service says that its requests come from.
 */
import type { Outbound } from '@muster/contracts';
import { addressIn, type Calls, CLEAR_SHARE, stripPort, sumBy, type Target } from '@muster/reports';
import type { Facts, Watched } from '../input/facts.js';
import { findOwnHost, hasVirtualHosts, identifyMachine, isLoopback } from './hosts.js';
import { isAnswering } from './members.js';

/**
 * Says why a service is thought to be behind a server, from the strongest evidence to the weakest.
 * - `address`: the service gets requests from the server's IP address.
 * - `name`: the service gets requests with the server's host name, in numbers that fit the calls to the server.
 * - `host`: the service has no member left, ran on the server's machine, and got requests with the server's host name.
 * - `stranger`: the service gets requests from a private address that belongs to no member, such as a proxy's pod.
 */
export type UpstreamEvidence = 'address' | 'name' | 'host' | 'stranger';

/** The requests that one member receives with one `Host` header. */
interface ReceivedRequests {
  readonly member: Watched;
  readonly host: string;
  /** The IP addresses that the requests come from. */
  readonly ips: readonly string[];
  readonly count: number;
}

/** Returns what the calling member reports about the connections of these calls, such as IP addresses and a proxy. */
export const findOutbound = ({ from, to }: Calls, { reports }: Pick<Facts, 'reports'>): Outbound | undefined =>
  reports?.findReport(from)?.peers?.outbound.find((outbound) => outbound.to === to);

/** Returns the names of the services that may be behind the target, each with the evidence for that service. */
export function findUpstreams(target: Target, facts: Facts): Map<string, UpstreamEvidence> {
  const upstreams = new Map<string, UpstreamEvidence>();
  if (target.service !== null || target.isExternal || !hasVirtualHosts(target.scheme)) return upstreams;
  const direct = target.calls.flatMap((calls) => findOutbound(calls, facts) ?? []).filter(({ proxy }) => !proxy);
  const targetIps = new Set(direct.flatMap(({ ips }) => ips ?? []));
  if (targetIps.size === 0) return upstreams;

  const targetHosts = new Set(
    direct.flatMap(({ to, host }) => (isLoopback(stripPort(addressIn(to)?.place ?? '')) ? [] : host)),
  );
  // A target that is called on a loopback address runs on the machines of its callers.
  const isTargetLocal = [...targetIps].some(isLoopback);
  const targetMachines = new Set(isTargetLocal ? target.calls.map(({ from }) => identifyMachine(from)) : []);
  const memberIps = new Set(facts.members.map(findOwnHost));
  const isTargetIp = (ip: string): boolean => targetIps.has(ip) && !isLoopback(ip) && !memberIps.has(ip);
  const isStrangerIp = (ip: string, receiver: Watched): boolean => {
    if (isLoopback(ip)) return targetMachines.has(identifyMachine(receiver));
    return targetIps.has(ip) || targetMachines.has(ip) || !memberIps.has(ip);
  };
  const calledHosts = new Set(direct.map(({ host }) => host));
  const wasAtTargetAddress = ({ member, host }: ReceivedRequests): boolean =>
    calledHosts.has(host) && (targetIps.has(findOwnHost(member)) || targetMachines.has(identifyMachine(member)));
  const callCount = sumBy(target.calls, ({ n }) => n);

  for (const [service, members] of Map.groupBy(facts.members, (member) => member.service)) {
    const received = members.flatMap((member) => listReceivedRequests(member, facts));
    const namedCount = sumBy(received, ({ host, ips, count }) => (targetHosts.has(host) && ips.length > 0 ? count : 0));
    if (received.some(({ ips }) => ips.some(isTargetIp))) upstreams.set(service, 'address');
    else if (namedCount > CLEAR_SHARE * callCount) upstreams.set(service, 'name');
    else if (!members.some(isAnswering) && received.some(wasAtTargetAddress)) upstreams.set(service, 'host');
    else if (received.some(({ ips, member }) => ips.some((ip) => isStrangerIp(ip, member))))
      upstreams.set(service, 'stranger');
  }
  return upstreams;
}

/** Splits the member's request count among the `Host` headers, in the proportions that the member reports. */
function listReceivedRequests(member: Watched, facts: Facts): ReceivedRequests[] {
  const { peers, requests } = facts.reports?.findReport(member) ?? {};
  const inbound = peers?.inbound ?? [];
  const inboundCount = sumBy(inbound, ({ n }) => n);
  const requestCount = requests?.count ?? 0;
  return inbound.map(({ host, ips, n }) => ({
    member,
    host,
    ips,
    count: (requestCount * n) / Math.max(1, inboundCount),
  }));
}
