/**
 * Decides what an address means to the member that calls it. `localhost` and short names differ from caller to caller.
 */
import { namespaceIn } from '@muster/membership';
import { addressIn, stripPort } from '@muster/reports';
import type { Watched } from '../input/facts.js';

const LOOPBACK = /^(?:localhost|127\.[\d.]+|\[::1\])$/;
const IP = /^(?:[\d.]+|\[.*\])$/;
const CLUSTER_DOMAIN = /\.svc(?:\.[\w.-]*)?$/;

/** True if the host is the caller's own machine: a loopback address, or the path of a Unix socket. */
export const isLoopback = (host: string): boolean => LOOPBACK.test(host) || host.startsWith('/');
export const isIp = (host: string): boolean => IP.test(host);

/** True for HTTP and gRPC, where one IP address may serve many host names, each from a different program. */
export const hasVirtualHosts = (scheme: string): boolean => /^(?:https?|grpc)$/.test(scheme);

/** Returns the port of a `HOST:PORT`, including the colon. */
export const extractPort = (place: string): string => place.slice(stripPort(place).length);

/** Returns the host at which the member listens, or an empty string if that host is unknown or a loopback address. */
export function findOwnHost({ httpUrl, probeUrl }: Watched): string {
  const hosts = [httpUrl, probeUrl].map((url) => stripPort(addressIn(url ?? '')?.place ?? ''));
  return hosts.find((host) => host !== '' && !isLoopback(host)) ?? '';
}

/**
 * Returns an id that is equal for members that share a loopback interface. Each Kubernetes pod has its own loopback.
 */
export function identifyMachine(member: Watched): string {
  const ownHost = findOwnHost(member);
  if (ownHost !== '') return ownHost;
  return namespaceIn(member.tags) ? member.nodeId : (member.tags['host'] ?? '');
}

/**
 * Rewrites a `HOST:PORT` so that the address means the same server to every caller. For example, `db` becomes `db.shop`
 * for a caller in the namespace `shop`, and a loopback address gets the caller's machine appended.
 */
export function qualifyAddress(place: string, caller: Watched): string {
  const host = stripPort(place);
  if (isLoopback(host)) return `${place}@${identifyMachine(caller)}`;
  const namespace = namespaceIn(caller.tags);
  const isShortName = !/[.[]/.test(host);
  const qualifiedHost = namespace && isShortName ? `${host}.${namespace}` : host.replace(CLUSTER_DOMAIN, '');
  return qualifiedHost + extractPort(place);
}
