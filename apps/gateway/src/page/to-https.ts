/** Decides whether a browser is sent to HTTPS before it sees the sign-in form. Pure. */
import type { IncomingMessage } from 'node:http';
import { isFromThisMachine } from '@muster/service-host';

/**
 * Headers that show a proxy. Browsers send `Sec-Fetch-Mode` only to HTTPS and to their own machine, so in plain HTTP
 * from elsewhere it shows a proxy or a tunnel too.
 */
const OF_A_PROXY = /^(forwarded|x-forwarded-.*|x-real-ip|via|sec-fetch-mode)$/i;

type Request = Pick<IncomingMessage, 'headers' | 'rawHeaders' | 'httpVersion' | 'socket' | 'url'>;

/** The same address with HTTPS, or null. A request through a proxy gets null, because the proxy may offer no HTTPS there. */
export function httpsAddressFor({ headers, rawHeaders, httpVersion, socket, url = '/' }: Request): string | null {
  if ('encrypted' in socket || isFromThisMachine(socket)) return null;
  // The raw headers are read, because those of an unlisted proxy have been dropped from the others.
  if (httpVersion === '1.0' || rawHeaders.some((name, at) => at % 2 === 0 && OF_A_PROXY.test(name))) return null;
  const asked = URL.parse(`http://${headers.host ?? ''}`);
  // Port 80 is that of a proxy, unless it is our own.
  if (asked === null || (asked.port === '' && socket.localPort !== 80)) return null;
  return `https://${asked.hostname}:${asked.port || 80}${url}`;
}
