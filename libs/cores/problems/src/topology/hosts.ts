/** What an address means to the member that calls it. */
import { namespaceIn } from '@muster/membership';
import { addressIn, hostIn } from '@muster/reports';
import type { Watched } from '../input/facts.js';

const LOOPBACK = /^(?:localhost|127\.[\d.]+|\[::1\])$/;
const IP = /^(?:[\d.]+|\[.*\])$/;
const CLUSTER_DOMAIN = /\.svc(?:\.[\w.-]*)?$/;

export const isLoopback = (host: string): boolean => LOOPBACK.test(host) || host.startsWith('/');
export const isIp = (host: string): boolean => IP.test(host);
/** One address may serve many names of these protocols, each from another program. */
export const hasVirtualHosts = (scheme: string): boolean => /^(?:https?|grpc)$/.test(scheme);
export const portIn = (place: string): string => place.slice(hostIn(place).length);

/** The host at which it listens. Empty if that is not known, or loopback. */
export function ownHostOf({ httpUrl, probeUrl }: Watched): string {
  const hosts = [httpUrl, probeUrl].map((url) => hostIn(addressIn(url ?? '')?.place ?? ''));
  return hosts.find((host) => host !== '' && !isLoopback(host)) ?? '';
}

/** The same for members that share their loopback. Each pod of a node has its own. */
export const machineOf = (member: Watched): string =>
  ownHostOf(member) || (namespaceIn(member.tags) ? member.nodeId : (member.tags['host'] ?? ''));

/** `HOST:PORT` in a form that means the same to every caller. `db` in the namespace `shop` is `db.shop`. */
export function qualified(place: string, caller: Watched): string {
  const [host, port, namespace] = [hostIn(place), portIn(place), namespaceIn(caller.tags)];
  if (isLoopback(host)) return `${place}@${machineOf(caller)}`;
  return (namespace && !/[.[]/.test(host) ? `${host}.${namespace}` : host.replace(CLUSTER_DOMAIN, '')) + port;
}
