/** Only the forwarded headers of the proxies in `accounts.proxies` count, because any caller can write them. */
import type { IncomingMessage } from 'node:http';
import { isProxy, proxyList } from '@muster/accounts';
import { unmappedIp } from '@muster/base';
import type { Logger } from '@muster/contracts';

/** Servers in the tradition of CGI read `_` as `-`. */
const FORWARDED = /^(?:x[-_]forwarded[-_]|forwarded$|x[-_]real[-_]ip$)/i;

/** Returns a function that removes the forwarded headers from a request that no listed proxy has sent. */
export function forwardedFilter(proxies: readonly string[], logger: Logger): (request: IncomingMessage) => void {
  const list = proxyList(proxies);
  let hasWarned = false;
  return (request) => {
    const { headers, rawHeaders, socket } = request;
    const names = Object.keys(headers).filter((name) => FORWARDED.test(name));
    if (names.length === 0) return;
    const peer = unmappedIp(socket.remoteAddress) ?? '';
    if (isProxy(peer, list)) return;
    if (!hasWarned)
      logger.warn(
        { address: peer },
        'forwarded headers were dropped: if this is your proxy, list it in accounts.proxies',
      );
    hasWarned = true;
    request.rawHeaders = rawHeaders.filter((_, at) => !FORWARDED.test(rawHeaders[at - (at % 2)] ?? ''));
    for (const name of names) delete headers[name];
    // Keep the request marked as relayed, so that the clients of an unlisted proxy never count as local.
    headers.forwarded = 'for=unknown';
  };
}
