/** Which member or service an address belongs to, and what to call one that belongs to none. */
import type { MemberRecord } from '@muster/contracts';
import { namespaceIn } from '@muster/membership';
import { systemAt, systemOf } from './systems.js';

export type Member = Omit<MemberRecord, 'v'>;

export interface Address {
  readonly scheme: string;
  /** `HOST:PORT`, with `localhost` for its usual addresses. */
  readonly place: string;
}

export interface Owner {
  readonly service: string;
  /** Absent where the address stands for the whole service. */
  readonly member?: Member;
}

const URL_START = /^([a-z]+):\/\/([\w.:[\]-]+|\/[\w.:/-]+)/;
const LOOPBACK = /^(?:127\.0\.0\.1|\[::1\])(?=:|$)/;
/** `billing`, as in compose, or a name that only a private DNS knows. `billing.shop` might be anybody's domain. */
const SERVICE_HOST = /^([a-z\d-]+)(?:(?:\.[\w-]+)*\.(?:svc|local|internal|consul)\.?)?:\d+$/;
const NAMESPACE = /^[^.]+\.([^.]+)\.svc\b/;
const PRIVATE_IP = /^(?:(?:10|172\.(?:1[6-9]|2\d|3[01])|192\.168)\.[\d.]+|localhost|\[f[cd].*):\d+$/;
const DEFAULT_PORTS = new Map([
  ['http', ':80'],
  ['https', ':443'],
]);

/** The scheme of a pattern or queue. As in the contracts, with digests of six characters. */
export const DESTINATION = 'msg-dest';

export const isDestination = (url: string): boolean => url.startsWith(`${DESTINATION}://`);

export function addressIn(url: string): Address | null {
  const [, scheme, host] = URL_START.exec(url.toLowerCase()) ?? [];
  if (scheme === undefined || host === undefined) return null;
  const port = /:\d+$/.test(host) ? '' : (DEFAULT_PORTS.get(scheme) ?? '');
  return { scheme, place: host.replace(LOOPBACK, 'localhost') + port };
}

export const hostIn = (place: string): string => place.replace(/:\d+$/, '');

export const isPrivateName = ({ place }: Address): boolean =>
  !place.startsWith('localhost:') && SERVICE_HOST.test(place);
export const isPrivateIp = (url: string): boolean => PRIVATE_IP.test(addressIn(url)?.place ?? '');

export const productOf = ({ scheme, place }: Address): string =>
  (systemOf(scheme) ?? systemAt(Number(place.slice(place.lastIndexOf(':') + 1))))?.product ?? 'Server';

export const nameOf = (address: Address): string => `${productOf(address)} at ${address.place}`;

/** For the `to` of a call. */
export function targetNameOf(url: string): string {
  if (isDestination(url)) return 'the receiver of its messages';
  const address = addressIn(url);
  return address === null ? url : address.scheme === 'muster' ? address.place : nameOf(address);
}

export function dependencyKeyOf(url: string): string | undefined {
  const address = addressIn(url);
  return address === null || address.scheme === 'muster' ? undefined : `dependency/${address.place}`;
}

export function ownersAmong(members: readonly Member[]): (address: Address) => Owner | null {
  const services = Map.groupBy(members, ({ service }) => service);
  const byPlace = new Map<string, Member>();
  for (const member of members)
    for (const url of [
      member.httpUrl,
      member.tags['rpc-url'],
      ...(member.checked?.checks.map((check) => check.url) ?? []),
    ]) {
      const place = url ? addressIn(url)?.place : undefined;
      // An address may pass from a member that is gone to a new one.
      if (place !== undefined && member.incarnation >= (byPlace.get(place)?.incarnation ?? 0))
        byPlace.set(place, member);
    }
  return ({ scheme, place }) => {
    if (scheme === 'muster') return /^[a-z\d-]{1,63}$/.test(place) ? { service: place } : null;
    const member = byPlace.get(place);
    if (member !== undefined) return { service: member.service, member };
    // A database is often named after the service that owns it.
    const service = /^(?:https?|grpc)$/.test(scheme) ? SERVICE_HOST.exec(place)?.[1] : undefined;
    const named = NAMESPACE.exec(place)?.[1];
    const isThere = ({ tags }: Member): boolean => named === undefined || named === (namespaceIn(tags) || named);
    return service !== undefined && services.get(service)?.some(isThere) ? { service } : null;
  };
}
