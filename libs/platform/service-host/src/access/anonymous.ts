/** Decides who is served without a credential, on a route for which the settings require no token. */
import type { IncomingMessage } from 'node:http';
import { BlockList, isIPv4 } from 'node:net';
import { networkInterfaces } from 'node:os';
import { LogThrottle, unmappedIp } from '@muster/base';
import { accessModeOf } from '@muster/config';
import type { Logger } from '@muster/contracts';
import { AppError } from '../app-error.js';
import { whyForeignHost } from '../foreign-page.js';
import { type HostedConfig, isLoopback, ownNamesOf } from '../service-host.js';
import { type GuardedAudience, isOpenedBy, isRead } from './route-rule.js';

/** Gives the refusal, or null if the request may go on. */
export type AnonymousCheck = (allow: GuardedAudience, request: IncomingMessage) => AppError | null;

export function anonymousCheck(config: HostedConfig, service: string, logger: Logger): AnonymousCheck {
  const { access = {}, tls } = config;
  const mode = accessModeOf({ access, tls });
  const ownNames = ownNamesOf(config);
  const isInOpenNetwork = networkCheck(mode === 'local' ? (access.openNetworks ?? []) : []);
  const throttle = new LogThrottle();
  const localOnly = `this ${service} has no tokens, so it serves only its own machine: set access.rolesFile there, or access.open if everybody who reaches it is trusted (docs/operating/security.md)`;
  const refuse = (refusal: AppError, { socket }: IncomingMessage): AppError => {
    const address = unmappedIp(socket.remoteAddress);
    const due = throttle.admit(refusal.code, performance.now());
    if (due !== null) logger.warn({ address, ...due }, `a caller was refused: ${refusal.message}`);
    return refusal;
  };
  // The host that has last passed is not parsed again, because nearly all requests name the same one.
  let ownHost: string | undefined;
  return (allow, request) => {
    const { method = '', headers, socket } = request;
    const isCertified = mode === 'certificates' && 'authorized' in socket && socket.authorized === true;
    const isOpen = mode === 'open' || isInOpenNetwork(unmappedIp(socket.remoteAddress));
    if (!isOpen && !isCertified && !isOpenedBy(access, allow) && !isLocal(request))
      return refuse(new AppError('LOCAL_ONLY', localOnly, { statusCode: 403 }), request);
    // DNS rebinding fails over HTTPS. Changes and upgrades are checked for every route, by their `Origin`.
    if (!isRead(method) || headers.upgrade !== undefined || 'encrypted' in socket) return null;
    // A browser always names a host.
    if (!headers.host || headers.host === ownHost) return null;
    const foreign = whyForeignHost(headers.host, ownNames);
    if (foreign !== null) return refuse(new AppError('FOREIGN_PAGE', foreign, { statusCode: 403 }), request);
    ownHost = headers.host;
    return null;
  };
}

function networkCheck(networks: readonly string[]): (address: string | undefined) => boolean {
  const familyOf = (address: string): 'ipv4' | 'ipv6' => (isIPv4(address) ? 'ipv4' : 'ipv6');
  const list = new BlockList();
  for (const [first = '', bits] of networks.map((network) => network.split('/')))
    list.addSubnet(first, Number(bits), familyOf(first));
  return (address) => networks.length > 0 && address !== undefined && list.check(address, familyOf(address));
}

/** Whether the request comes from this machine, also if a proxy on this machine has passed it on. */
export function isLocal({ socket, headers }: IncomingMessage): boolean {
  const peer = unmappedIp(socket.remoteAddress);
  const own = unmappedIp(socket.localAddress);
  if (peer === undefined || own === undefined || headers.forwarded !== undefined) return false;
  // A sidecar of a service mesh connects from a loopback address to that of the pod, on behalf of other machines.
  if (peer !== own && !(isLoopback(peer) && isLoopback(own))) return false;
  const clients = [headers['x-forwarded-for'] ?? [], headers['x-real-ip'] ?? []].flat();
  return clients.flatMap((list) => list.split(',')).every((client) => isOwnAddress(unmappedIp(client.trim())));
}

const isOwnAddress = (client: string): boolean =>
  isLoopback(client) ||
  Object.values(networkInterfaces()).some((addresses) => addresses?.some(({ address }) => address === client));
