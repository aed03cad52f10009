/**
 * Learns the host names under which services are called, such as the name of a Kubernetes Service. A service claims a
 * name when its members receive requests with that name straight from the members that call the name. A name is learned
 * only if exactly one service claims it. The names serve only the diagnosis, and no request is routed by them.
 */
import type { Outbound } from '@muster/contracts';
import { addressIn, stripPort, NAMES } from '@muster/reports';
import { type Facts, getFreshReport, type Watched } from '../input/facts.js';
import { findOwnHost, isLoopback, qualifyAddress } from './hosts.js';

export interface ServiceNames {
  readonly learnedAtMs: number;
  /**
   * Maps each learned address to its service, oldest entry first. An entry stays after the service's members are gone.
   */
  readonly all: ReadonlyMap<string, { readonly service: string; readonly seenAtMs: number }>;
}

export const NO_NAMES: ServiceNames = { learnedAtMs: -Infinity, all: new Map() };

const NAMES_MAX = 2000;

type NameFacts = Pick<Facts, 'members' | 'reports'>;
type SentRequests = Outbound & { readonly from: Watched };

function addToSet<K, V>(sets: Map<K, Set<V>>, key: K, value: V): void {
  sets.set(key, (sets.get(key) ?? new Set<V>()).add(value));
}

export function learnServiceNames(facts: NameFacts, previous: ServiceNames): ServiceNames {
  const nowMs = facts.reports?.nowMs;
  if (nowMs === undefined || nowMs - previous.learnedAtMs < NAMES.everyMs) return previous;
  const names = new Map([...previous.all].filter(([, { seenAtMs }]) => nowMs - seenAtMs < NAMES.keptMs));
  for (const name of findMovedNames(names, facts)) names.delete(name);
  for (const [name, [service, otherService]] of collectClaims(facts)) {
    names.delete(name);
    if (service !== undefined && otherService === undefined) names.set(name, { service, seenAtMs: nowMs });
  }
  return { learnedAtMs: nowMs, all: new Map([...names].slice(-NAMES_MAX)) };
}

/**
 * Returns the names that now lead elsewhere: calls to the name succeed, but the learned service receives none of them.
 */
function findMovedNames(names: ServiceNames['all'], facts: NameFacts): string[] {
  if (names.size === 0) return [];
  const hostsByService = new Map<string, Set<string>>();
  for (const member of facts.members)
    for (const { host } of facts.reports?.findReport(member)?.peers?.inbound ?? [])
      addToSet(hostsByService, member.service, host);
  return facts.members.flatMap((from) => {
    const { calls = [], peers } = getFreshReport(from, facts) ?? {};
    return (peers?.outbound ?? []).flatMap(({ to, host }) => {
      if (host === undefined) return [];
      const isSucceeding = calls.some((call) => call.to === to && call.n > 0 && !call.failures);
      if (!isSucceeding) return [];
      const name = qualifyCalledName({ to, from });
      const learnedService = names.get(name)?.service ?? '';
      return hostsByService.get(learnedService)?.has(host) ? [] : name;
    });
  });
}

/** Maps each called address to the services that receive its requests straight from the calling members. */
function collectClaims({ members, reports }: NameFacts): Map<string, Set<string>> {
  const reporters = members.flatMap((member) => {
    const peers = reports?.findReport(member)?.peers;
    return peers === undefined ? [] : { member, ip: findOwnHost(member), ...peers };
  });
  const memberIps = new Set(reporters.map(({ ip }) => ip));
  const reportersByIp = Map.groupBy(reporters, ({ ip }) => ip);
  const listSentRequests = (senderIp: string, host: string): SentRequests[] =>
    (reportersByIp.get(senderIp) ?? []).flatMap(({ member: from, outbound }) =>
      outbound.flatMap((sent) => (sent.host === host ? { from, ...sent } : [])),
    );

  const claims = new Map<string, Set<string>>();
  for (const { member, inbound } of reporters) {
    const hostsBySenderIp = new Map<string, Set<string>>();
    for (const { host, ips } of inbound) for (const ip of ips) addToSet(hostsBySenderIp, ip, host);
    for (const [senderIp, hosts] of hostsBySenderIp) {
      const sentByHost = Array.from(hosts, (host) => listSentRequests(senderIp, host));
      // A sending IP address belongs to a proxy if its requests carry a host name that no member at that IP address
      // calls. Requests from a proxy are ignored, because the host names that a proxy forwards may be forged.
      const isProxy = sentByHost.some(({ length }) => length === 0);
      if (isProxy) continue;
      for (const sent of sentByHost) {
        const name = findClaimableName(sent, memberIps);
        if (name) addToSet(claims, name, member.service);
      }
    }
  }
  return claims;
}

/**
 * Returns the one address that all the requests were sent to, if that address resolves to a virtual IP, like that
 * of a Kubernetes Service. The IP of a member's machine does not qualify, because several services may listen
 * there on different ports.
 */
function findClaimableName(sent: readonly SentRequests[], memberIps: ReadonlySet<string>): string | undefined {
  const isMachineIp = (ip: string): boolean => memberIps.has(ip) || isLoopback(ip);
  const isVirtual = sent.every(({ ips = [], proxy }) => !proxy && ips.length > 0 && !ips.some(isMachineIp));
  const [name, otherName] = new Set(sent.map(qualifyCalledName));
  return isVirtual && otherName === undefined ? name : undefined;
}

/** Returns the called address in the form that is equal for all callers, or an empty string for a loopback address. */
function qualifyCalledName({ to, from }: Pick<SentRequests, 'to' | 'from'>): string {
  const place = addressIn(to)?.place;
  return place === undefined || isLoopback(stripPort(place)) ? '' : qualifyAddress(place, from);
}
