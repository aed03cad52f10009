/**
 * A member as other tools see it: a service address, whether it should get traffic, and how much.
 *
 * Health and weight derive from the routing rules, so that other tools choose as a gateway would.
 */
import type { MemberStatusView } from '@muster/contracts';

/** `warning`: silent under a brake, while another instance of its service is passing. */
export type Health = 'passing' | 'warning' | 'critical';

/** A member's routing tier and weight. */
export interface RoutingStatus {
  /** `routable`, `braked`, `failing`, or another tier, which gets no traffic; null if it never gets any. */
  readonly tier: string | null;
  /** Share of traffic in comparison to others. 0..1. */
  readonly weight: number;
  /** No coordinator can admit the member now, so it counts although it is JOINING. Default false. */
  readonly skipsAdmission?: boolean;
}

export interface Address {
  /** Name or address, without the brackets of IPv6. */
  readonly host: string;
  readonly port: number;
  readonly isSecure: boolean;
}

export interface Instance {
  readonly member: MemberStatusView;
  /** Of its HTTP server, else of its tag `rpc-url`; null if it has neither. */
  readonly address: Address | null;
  readonly health: Health;
  /** Integer, 1..100. */
  readonly weight: number;
}

/** Sorted by service and name, without members that have left, are excluded or lost their address. */
export function instancesOf(
  members: readonly MemberStatusView[],
  routingOf: (member: MemberStatusView) => RoutingStatus,
): readonly Instance[] {
  const routed = members
    .map((member) => ({ member, ...routingOf(member) }))
    .filter(({ tier }) => tier !== null)
    .toSorted((one, other) => compare(one.member.service, other.member.service) || compareIds(one, other));
  const servicesWith = (is: (one: RoutedMember) => boolean): ReadonlySet<string> =>
    new Set(routed.filter(is).map(({ member }) => member.service));
  const others = { routable: servicesWith(isRoutable), braked: servicesWith(({ tier }) => tier === 'braked') };
  return routed.map((one) => ({
    member: one.member,
    address: addressOf(one.member.httpUrl) ?? rpcAddressOf(one.member.tags['rpc-url']),
    health: healthOf(one, others),
    weight: Math.min(100, Math.max(1, Math.round(one.weight * 100))),
  }));
}

interface RoutedMember extends RoutingStatus {
  readonly member: MemberStatusView;
}

/** A gateway sends JOINING members some traffic. Other clients lack its retries, so they must wait. */
const isAdmitted = ({ member, skipsAdmission = false }: RoutedMember): boolean =>
  member.status !== 'JOINING' || skipsAdmission;
const isRoutable = (one: RoutedMember): boolean => one.tier === 'routable' && isAdmitted(one);

/** `others`: the services that have an instance in that tier. */
function healthOf(one: RoutedMember, others: Readonly<Record<'routable' | 'braked', ReadonlySet<string>>>): Health {
  if (isRoutable(one)) return 'passing';
  const { service } = one.member;
  const isServed = others.routable.has(service);
  // If no instance is routable, a failure of detection is likelier than a failure of them all.
  if (one.tier === 'braked') return isServed ? 'warning' : 'passing';
  // If all fail, they share the cause, and their own answers tell callers more than an empty list.
  return one.tier === 'failing' && isAdmitted(one) && !isServed && !others.braked.has(service) ? 'passing' : 'critical';
}

/** As URLs are in the contract: `http` or `https`, a host, maybe a port and a path. */
const URL_PARTS = /^(https?):\/\/(?:[^/?#@]*@)?(?:\[([^\]]+)\]|([^:/?#]+))(?::(\d+))?/i;

export function addressOf(url: string | null): Address | null {
  const [, scheme = '', literal, name, port] = URL_PARTS.exec(url ?? '') ?? [];
  const host = literal ?? name;
  if (host === undefined) return null;
  const isSecure = scheme.toLowerCase() === 'https';
  return { host, port: port === undefined ? (isSecure ? 443 : 80) : Number(port), isSecure };
}

function rpcAddressOf(url = ''): Address | null {
  const [, hostAndPort] = /^\w+:\/\/([^/]+:\d+)$/.exec(url) ?? [];
  return hostAndPort === undefined ? null : addressOf(`http://${hostAndPort}`);
}

/** `host:port`, with the brackets that IPv6 takes there. */
export const hostPort = ({ host, port }: Pick<Address, 'host' | 'port'>): string =>
  `${host.includes(':') ? `[${host}]` : host}:${port}`;

const compare = (one: string, other: string): number => (one < other ? -1 : one > other ? 1 : 0);
const compareIds = (one: RoutedMember, other: RoutedMember): number => compare(one.member.nodeId, other.member.nodeId);
