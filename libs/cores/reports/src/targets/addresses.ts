/**
 * This file parses the URLs that members call, finds the member or service behind each URL, and names all other URLs.
 */
import type { MemberRecord } from '@muster/contracts';
import { namespaceIn } from '@muster/membership';
import { findSystemByPort, findSystemByScheme } from './systems.js';

export type Member = Omit<MemberRecord, 'v'>;

export interface Address {
  readonly scheme: string;
  /** The place is `HOST:PORT`. The loopback addresses `127.0.0.1` and `[::1]` are both written as `localhost`. */
  readonly place: string;
}

/** An owner is the service that answers at an address. */
export interface Owner {
  readonly service: string;
  /** The member is absent if the address stands for the whole service rather than for one member. */
  readonly member?: Member;
}

const URL_START = /^([a-z]+):\/\/([\w.:[\]-]+|\/[\w.:/-]+)/;
const LOOPBACK = /^(?:127\.0\.0\.1|\[::1\])(?=:|$)/;
const PORT = /:\d+$/;
/**
 * Matches a host name that can name a service: a single word such as `billing`, or a name that only a private DNS
 * resolves. A name such as `billing.shop` does not match, because it could be anybody's public domain.
 */
const SERVICE_HOST = /^([a-z\d-]+)(?:(?:\.[\w-]+)*\.(?:svc|local|internal|consul)\.?)?:\d+$/;
const SERVICE_NAME = /^[a-z\d-]{1,63}$/;
const SERVICE_SCHEME = /^(?:https?|grpc)$/;
const NAMESPACE = /^[^.]+\.([^.]+)\.svc\b/;
const PRIVATE_IP = /^(?:(?:10|172\.(?:1[6-9]|2\d|3[01])|192\.168)\.[\d.]+|localhost|\[f[cd].*):\d+$/;
const DEFAULT_PORTS = new Map([
  ['http', ':80'],
  ['https', ':443'],
]);

/**
 * Agents report a message pattern or a queue as a URL with this scheme, followed by a digest of six characters. The
 * contracts define the same value.
 */
export const DESTINATION = 'msg-dest';

export const isDestination = (url: string): boolean => url.startsWith(`${DESTINATION}://`);

/** Parses the scheme, host and port of a URL. Returns null if the text does not begin like the URL of a server. */
export function addressIn(url: string): Address | null {
  const [, scheme, host] = URL_START.exec(url.toLowerCase()) ?? [];
  if (scheme === undefined || host === undefined) return null;
  const port = PORT.test(host) ? '' : (DEFAULT_PORTS.get(scheme) ?? '');
  return { scheme, place: host.replace(LOOPBACK, 'localhost') + port };
}

export const stripPort = (place: string): string => place.replace(PORT, '');

export const isPrivateName = ({ place }: Address): boolean =>
  !place.startsWith('localhost:') && SERVICE_HOST.test(place);

export const isPrivateIp = (url: string): boolean => PRIVATE_IP.test(addressIn(url)?.place ?? '');

/** Returns the product name of a server, such as `PostgreSQL`. The scheme decides, or else the well-known port. */
export function findProductName({ scheme, place }: Address): string {
  const port = Number(place.slice(place.lastIndexOf(':') + 1));
  const system = findSystemByScheme(scheme) ?? findSystemByPort(port);
  return system?.product ?? 'Server';
}

export const formatAddressName = (address: Address): string => `${findProductName(address)} at ${address.place}`;

/** Returns the name under which the target URL of a call is shown to people. */
export function formatTargetName(url: string): string {
  if (isDestination(url)) return 'the receiver of its messages';
  const address = addressIn(url);
  if (address === null) return url;
  return address.scheme === 'muster' ? address.place : formatAddressName(address);
}

/** Returns the key `dependency/HOST:PORT` for a URL, or undefined if the URL is a `muster:` URL or names no server. */
export function buildDependencyKey(url: string): string | undefined {
  const address = addressIn(url);
  return address === null || address.scheme === 'muster' ? undefined : `dependency/${address.place}`;
}

/** Returns a function that finds the owner of an address among these members, or null if no member owns the address. */
export function createOwnerFinder(members: readonly Member[]): (address: Address) => Owner | null {
  const membersByService = Map.groupBy(members, ({ service }) => service);
  const memberByPlace = indexByPlace(members);
  return ({ scheme, place }) => {
    if (scheme === 'muster') return SERVICE_NAME.test(place) ? { service: place } : null;
    const member = memberByPlace.get(place);
    if (member !== undefined) return { service: member.service, member };
    // Only HTTP and gRPC hosts are matched by name, because a database is often named after the service that uses it.
    const service = SERVICE_SCHEME.test(scheme) ? SERVICE_HOST.exec(place)?.[1] : undefined;
    if (service === undefined) return null;
    const namespace = NAMESPACE.exec(place)?.[1];
    const hasMember = membersByService.get(service)?.some((candidate) => mayBeInNamespace(candidate, namespace));
    return hasMember ? { service } : null;
  };
}

function indexByPlace(members: readonly Member[]): Map<string, Member> {
  const memberByPlace = new Map<string, Member>();
  for (const member of members) {
    const checkedUrls = member.checked?.checks.map((check) => check.url) ?? [];
    for (const url of [member.httpUrl, member.tags['rpc-url'], ...checkedUrls]) {
      const place = url ? addressIn(url)?.place : undefined;
      if (place === undefined) continue;
      // The newest process owns an address, because a new member may reuse the address of a member that is gone.
      const isNewest = member.incarnation >= (memberByPlace.get(place)?.incarnation ?? 0);
      if (isNewest) memberByPlace.set(place, member);
    }
  }
  return memberByPlace;
}

function mayBeInNamespace({ tags }: Member, namespace: string | undefined): boolean {
  if (namespace === undefined) return true;
  const memberNamespace = namespaceIn(tags);
  return !memberNamespace || memberNamespace === namespace;
}
