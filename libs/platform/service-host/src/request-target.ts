/**
 * Rewrites the absolute form `GET http://host/path`, which clients send to proxies, to `GET /path`. Its host replaces
 * the `Host` header (RFC 9112, 3.2.2).
 */
import type { IncomingMessage } from 'node:http';

export function toOriginForm(request: Pick<IncomingMessage, 'url' | 'headers' | 'rawHeaders'>): void {
  if (request.url?.startsWith('/') === true) return;
  const parts = /^https?:\/\/([^/?#]+)(.*)$/i.exec(request.url ?? '');
  if (parts === null) return;
  const [, authority = '', rest = ''] = parts;
  const host = authority.slice(authority.lastIndexOf('@') + 1);
  request.url = rest.startsWith('/') ? rest : `/${rest}`;
  request.headers.host = host;
  const at = request.rawHeaders.findIndex((name, index) => index % 2 === 0 && name.toLowerCase() === 'host');
  if (at !== -1) request.rawHeaders[at + 1] = host;
}
