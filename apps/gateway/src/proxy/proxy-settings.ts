/** The options of a proxy that follow from the configuration. They are the same in every thread. */
import { availableParallelism } from 'node:os';
import { tokenSource } from '@muster/config';
import type { Logger } from '@muster/contracts';
import { ClientTls } from '@muster/net';
import type { Places } from '@muster/routing';
import { anonymousCheck, type Http2Options, isLoopback, ownNamesOf } from '@muster/service-host';
import type { GatewayConfig } from '../config.js';
import { connectorFor } from '../connector.js';
import { sessionCookieOf } from '../sign-in/credential-reader.js';
import type { ProxyOptions } from './proxy.js';

/** Includes the main thread. Each needs at least one connection to a member. */
export const threadCountOf = ({ threads, connectionsPerMember = Infinity }: GatewayConfig['gateway']): number =>
  Math.min(threads === 0 ? availableParallelism() : threads, connectionsPerMember);

export const http2Of = ({ gateway }: GatewayConfig): Http2Options => ({ streamsMax: gateway.streamsPerConnection });

export function proxySettings(
  config: GatewayConfig,
  places: Places,
  logger: Logger,
): Pick<
  ProxyOptions,
  'isLocal' | 'limits' | 'connect' | 'zone' | 'token' | 'sessionCookie' | 'proxies' | 'ownNames' | 'whyNotAnonymous'
> {
  const { gateway } = config;
  const [threadCount, { connectionsPerMember }] = [threadCountOf(gateway), gateway];
  return {
    isLocal: isLoopback(config.http.host),
    limits: {
      ...gateway,
      places,
      threadCount,
      connectionsPerMember: connectionsPerMember && Math.floor(connectionsPerMember / threadCount),
    },
    connect: connectorFor(new ClientTls(config.tls), gateway.connectTimeoutMs),
    sessionCookie: sessionCookieOf(config),
    proxies: config.accounts.proxies,
    ownNames: ownNamesOf(config),
    whyNotAnonymous: anonymousCheck(config, 'gateway', logger),
    token: tokenSource(config.access),
    zone: config.node.zone,
  };
}
