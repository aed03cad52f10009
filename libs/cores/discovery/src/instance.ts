/**
 * A member as other tools see it: a service address, whether it should get traffic, and how much.
 *
 * An instance passes when it takes requests, so that other tools choose as a gateway would.
 */
import type { Brake, MemberStatusView } from '@muster/contracts';
import { takersOf, tierOf } from '@muster/membership';

/** `warning`: silent under a brake, while another instance of its service is passing. */
export type Health = 'passing' | 'warning' | 'critical';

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

/**
 * Sorted by service and name, without members that have left, are excluded or lost their address. `weightOf` gives a
 * member's share of traffic in comparison to others, 0..1.
 */
export function instancesOf(
  members: readonly MemberStatusView[],
  brakes: readonly Pick<Brake, 'nodeIds'>[],
  weightOf: (member: MemberStatusView) => number,
): readonly Instance[] {
  const takers = new Set(takersOf(members, brakes));
  const braked = new Set(brakes.flatMap(({ nodeIds }) => nodeIds));
  const healthOf = (member: MemberStatusView): Health => {
    if (takers.has(member) && !isCriticalByRegistration(member)) return 'passing';
    return tierOf(member, braked.has(member.nodeId)) === 'braked' ? 'warning' : 'critical';
  };
  return members
    .filter((member) => tierOf(member) !== null)
    .toSorted((one, other) => compare(one.service, other.service) || compare(one.nodeId, other.nodeId))
    .map((member) => ({
      member,
      address: addressOf(member.httpUrl) ?? rpcAddressOf(member.tags['rpc-url']),
      health: healthOf(member),
      weight: Math.min(100, Math.max(1, Math.round(weightOf(member) * 100))),
    }));
}

/**
 * A registration is critical until its check has passed once, and in maintenance, even if it is the last resort of its
 * service. Consul's clients rely on that.
 */
const isCriticalByRegistration = ({ checked, status, failing, marks }: MemberStatusView): boolean =>
  checked !== undefined && ((status === 'JOINING' && failing?.isOut === true) || marks.includes('cordoned'));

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
