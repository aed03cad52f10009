/** Decides whose forwarded headers count: those of the proxies in `accounts.proxies`, or everybody's if it is empty. */
import type { IncomingMessage } from 'node:http';
import { isProxy, proxyList } from '@muster/accounts';
import { unmappedIp } from '@muster/base';
import { isLoopback, type ServiceHost } from '@muster/service-host';
import { Gauge } from 'prom-client';
import type { GatewayConfig } from '../config.js';

/** Servers in the tradition of CGI read `_` as `-`. */
const FORWARDED = /^(?:x[-_]forwarded[-_]|forwarded$|x[-_]real[-_]ip$)/i;

/** Returns a function that removes the forwarded headers from a request that no listed proxy has sent. */
export function forwardedFilter(proxies: readonly string[]): (request: IncomingMessage) => void {
  if (proxies.length === 0) return () => {};
  const list = proxyList(proxies);
  return (request) => {
    const { headers, rawHeaders, socket } = request;
    const names = Object.keys(headers).filter((name) => FORWARDED.test(name));
    const peer = unmappedIp(socket.remoteAddress) ?? '';
    if (names.length === 0 || isProxy(peer, list)) return;
    request.rawHeaders = rawHeaders.filter((_, at) => !FORWARDED.test(rawHeaders[at - (at % 2)] ?? ''));
    for (const name of names) delete headers[name];
    // Keep the request marked as relayed, so that the clients of an unlisted proxy never count as local.
    headers['x-forwarded-for'] = peer;
  };
}

/** For `muster doctor`. */
export function reportForwarded({ accounts, http }: GatewayConfig, { metrics }: ServiceHost): void {
  new Gauge({
    name: 'gateway_trusts_any_proxy',
    help: '1 if other machines reach this gateway, and it passes on the forwarded headers of every caller because accounts.proxies is empty.',
    registers: [metrics],
  }).set(accounts.proxies.length === 0 && !isLoopback(http.host) ? 1 : 0);
}
