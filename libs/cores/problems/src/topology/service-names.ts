/** Learns the names under which services are called, such as that of a Kubernetes Service. Nothing is routed by them. */
import { addressIn, hostIn, NAMES } from '@muster/reports';
import { type Facts, freshReportOf, type Watched } from '../input/facts.js';
import { isLoopback, ownHostOf, qualified } from './hosts.js';

export interface ServiceNames {
  readonly learnedAtMs: number;
  /** By qualified address, the oldest first. They outlast the members that have shown them. */
  readonly all: ReadonlyMap<string, { readonly service: string; readonly seenAtMs: number }>;
}

export const NO_NAMES: ServiceNames = { learnedAtMs: -Infinity, all: new Map() };

const NAMES_MAX = 2000;

function add<K, V>(map: Map<K, Set<V>>, key: K, value: V): void {
  map.set(key, (map.get(key) ?? new Set<V>()).add(value));
}

export function learnedNames(facts: Pick<Facts, 'members' | 'reports'>, before: ServiceNames): ServiceNames {
  const nowMs = facts.reports?.nowMs;
  if (nowMs === undefined || nowMs - before.learnedAtMs < NAMES.everyMs) return before;
  const all = new Map([...before.all].filter(([, { seenAtMs }]) => nowMs - seenAtMs < NAMES.keptMs));
  for (const name of movedAmong(all, facts)) all.delete(name);
  for (const [name, [service, other]] of claimsOf(facts)) {
    all.delete(name);
    if (service !== undefined && other === undefined) all.set(name, { service, seenAtMs: nowMs });
  }
  return { learnedAtMs: nowMs, all: new Map([...all].slice(-NAMES_MAX)) };
}

/** The names whose calls succeed, although their service no longer gets any. */
function movedAmong(all: ServiceNames['all'], facts: Pick<Facts, 'members' | 'reports'>): string[] {
  const members = all.size === 0 ? [] : facts.members;
  const served = new Map<string, Set<string>>();
  for (const one of members)
    for (const { host } of facts.reports?.of(one)?.peers?.inbound ?? []) add(served, one.service, host);
  return members.flatMap((from) => {
    const { calls = [], peers } = freshReportOf(from, facts) ?? {};
    return (peers?.outbound ?? []).flatMap(({ to, host }) => {
      if (host === undefined || !calls.some((one) => one.to === to && one.n > 0 && !one.failures)) return [];
      const name = nameOf({ to, from });
      return served.get(all.get(name)?.service ?? '')?.has(host) ? [] : name;
    });
  });
}

/** By qualified address: the services that get its requests straight from the members that call it. */
function claimsOf({ members, reports }: Pick<Facts, 'members' | 'reports'>): Map<string, Set<string>> {
  const known = members.flatMap((member) => {
    const peers = reports?.of(member)?.peers;
    return peers === undefined ? [] : { member, ip: ownHostOf(member), ...peers };
  });
  const ownIps = new Set(known.map(({ ip }) => ip));
  const callers = Map.groupBy(known, ({ ip }) => ip);
  const claims = new Map<string, Set<string>>();
  for (const { member, inbound } of known) {
    const hostsByIp = new Map<string, Set<string>>();
    for (const { host, ips } of inbound) for (const ip of ips) add(hostsByIp, ip, host);
    for (const [ip, hosts] of hostsByIp) {
      const called = Array.from(hosts, (host) =>
        (callers.get(ip) ?? []).flatMap(({ member: from, outbound }) =>
          outbound.flatMap((one) => (one.host === host ? { from, ...one } : [])),
        ),
      );
      // An address that sends names which its members do not call passes on the requests of others, forged ones too.
      if (called.some(({ length }) => length === 0)) continue;
      for (const calls of called) {
        // At the address of a machine, only the port tells who answers.
        const isVirtual = calls.every(
          ({ ips = [], proxy }) => !proxy && ips.length > 0 && !ips.some((one) => ownIps.has(one) || isLoopback(one)),
        );
        const [name, other] = new Set(calls.map(nameOf));
        if (isVirtual && name && other === undefined) add(claims, name, member.service);
      }
    }
  }
  return claims;
}

function nameOf({ to, from }: { readonly to: string; readonly from: Watched }): string {
  const place = addressIn(to)?.place;
  return place === undefined || isLoopback(hostIn(place)) ? '' : qualified(place, from);
}
