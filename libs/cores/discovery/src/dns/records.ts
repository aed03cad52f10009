/** The DNS records that answer a question about instances. */
import { type Addressed, nodeLabel } from './names.js';

export interface DnsZone {
  /** In lower case, without a final dot. */
  readonly domain: string;
  readonly ttlSeconds: number;
}

/** An instance with the IP addresses of its host; none if the host name could not be resolved. */
export type Located = Addressed & { readonly ips: readonly string[] };

export type DnsRecord = { readonly name: string; readonly ttl: number } & (
  | { readonly type: 'A' | 'AAAA'; readonly data: string }
  | { readonly type: 'SRV'; readonly data: { target: string; port: number; priority: number; weight: number } }
  | { readonly type: 'SOA'; readonly data: { mname: string; rname: string; serial: number; minimum: number } }
);

export interface DnsReply {
  readonly rcode: 'NOERROR' | 'FORMERR' | 'SERVFAIL' | 'NXDOMAIN' | 'NOTIMP' | 'REFUSED';
  readonly answers?: readonly DnsRecord[];
  readonly authorities?: readonly DnsRecord[];
  readonly additionals?: readonly DnsRecord[];
}

export interface DnsQuestion {
  readonly name: string;
  readonly type: string;
  /** 0..1: which address comes first. Most clients use only that one. */
  readonly draw: number;
}

/** HAProxy divides the weight of an SRV record by this. */
const WEIGHT_SCALE = 256;

/** `found` is null for a name that does not exist. */
export function dnsReply({ name, type, draw }: DnsQuestion, found: readonly Located[] | null, zone: DnsZone): DnsReply {
  const soa = [soaRecord(zone)];
  if (found === null) return { rcode: 'NXDOMAIN', authorities: soa };
  if (type === 'SOA' && name.toLowerCase() === zone.domain) return { rcode: 'NOERROR', answers: soa };
  const located = found.filter(({ ips }) => ips.length > 0);
  // An empty answer would make clients drop instances that are healthy.
  if (found.length > 0 && located.length === 0) return { rcode: 'SERVFAIL' };
  if (type === 'SRV' && located.length > 0) return serviceReply(name, located, zone);
  const records = [...new Set(located.flatMap(({ ips }) => ips))]
    .map((ip) => addressRecord(name, ip, zone))
    .filter((record) => type === 'ANY' || record.type === type);
  if (records.length === 0) return { rcode: 'NOERROR', authorities: soa };
  const first = Math.floor(draw * records.length);
  return { rcode: 'NOERROR', answers: [...records.slice(first), ...records.slice(0, first)] };
}

/** Always in the same order, so that a truncated answer names the same instances each time. */
function serviceReply(name: string, located: readonly Located[], zone: DnsZone): DnsReply {
  const targetOf = ({ member }: Located): string => `${nodeLabel(member.nodeId)}.node.${zone.domain}`;
  return {
    rcode: 'NOERROR',
    answers: located.map((one) => ({
      name,
      ttl: zone.ttlSeconds,
      type: 'SRV',
      data: { target: targetOf(one), port: one.address.port, priority: 1, weight: one.weight * WEIGHT_SCALE },
    })),
    additionals: located.flatMap((one) => one.ips.map((ip) => addressRecord(targetOf(one), ip, zone))),
  };
}

const addressRecord = (name: string, ip: string, { ttlSeconds }: DnsZone): DnsRecord => ({
  name,
  ttl: ttlSeconds,
  type: ip.includes(':') ? 'AAAA' : 'A',
  data: ip,
});

/** Tells caches how long they may keep a negative answer (RFC 2308). */
const soaRecord = ({ domain, ttlSeconds }: DnsZone): DnsRecord => ({
  name: domain,
  ttl: ttlSeconds,
  type: 'SOA',
  data: { mname: domain, rname: `hostmaster.${domain}`, serial: 1, minimum: ttlSeconds },
});
