/** The services that may be behind a private HTTP server without an agent: a proxy, or a program in another language. */
import type { Outbound } from '@muster/contracts';
import { addressIn, type Calls, CLEAR_SHARE, hostIn, sumOf, type Target } from '@muster/reports';
import type { Facts, Watched } from '../input/facts.js';
import { hasVirtualHosts, isLoopback, machineOf, ownHostOf } from './hosts.js';

/**
 * `address`: its requests come from the address of that server. `name`: they bear its name, in numbers that fit its
 * calls. `stranger`: they only come from a private address that is no member's, as from the pods behind a virtual IP.
 */
export type UpstreamEvidence = 'address' | 'name' | 'stranger';

export const outboundOf = ({ from, to }: Calls, { reports }: Pick<Facts, 'reports'>): Outbound | undefined =>
  reports?.of(from)?.peers?.outbound.find((one) => one.to === to);

/** By the name of the service. */
export function upstreamsOf(target: Target, facts: Facts): Map<string, UpstreamEvidence> {
  const all = new Map<string, UpstreamEvidence>();
  if (target.service !== null || target.isExternal || !hasVirtualHosts(target.scheme)) return all;
  const outbound = target.calls.flatMap((one) => outboundOf(one, facts) ?? []).filter(({ proxy }) => !proxy);
  const ips = new Set(outbound.flatMap((one) => one.ips ?? []));
  if (ips.size === 0) return all;
  const hosts = new Set(
    outbound.flatMap(({ to, host }) => (isLoopback(hostIn(addressIn(to)?.place ?? '')) ? [] : host)),
  );
  const machines = new Set([...ips].some(isLoopback) ? target.calls.map(({ from }) => machineOf(from)) : []);
  const memberIps = new Set(facts.members.map(ownHostOf));
  const isOfTarget = (ip: string): boolean => ips.has(ip) && !isLoopback(ip) && !memberIps.has(ip);
  const isStranger = (ip: string, member: Watched): boolean =>
    isLoopback(ip) ? machines.has(machineOf(member)) : ips.has(ip) || machines.has(ip) || !memberIps.has(ip);
  const callCount = sumOf(target.calls, ({ n }) => n);
  for (const [service, members] of Map.groupBy(facts.members, (one) => one.service)) {
    const inbound = members.flatMap((member) => {
      const { peers, requests } = facts.reports?.of(member) ?? {};
      const total = Math.max(
        1,
        sumOf(peers?.inbound ?? [], ({ n }) => n),
      );
      return (peers?.inbound ?? []).map((one) => ({ ...one, member, count: ((requests?.count ?? 0) * one.n) / total }));
    });
    const namedCount = sumOf(inbound, (one) => (hosts.has(one.host) && one.ips.length > 0 ? one.count : 0));
    if (inbound.some((one) => one.ips.some(isOfTarget))) all.set(service, 'address');
    else if (namedCount > CLEAR_SHARE * callCount) all.set(service, 'name');
    else if (inbound.some((one) => one.ips.some((ip) => isStranger(ip, one.member)))) all.set(service, 'stranger');
  }
  return all;
}
