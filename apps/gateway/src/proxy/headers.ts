/**
 * Decides which headers are forwarded. Pure. Works on raw `[name, value, name, value, …]` lists, which preserve
 * repeated headers, order and case.
 */
import { SPEAKS_FOR_HEADER } from '@muster/contracts';

/** Headers that apply to one connection only (RFC 9110, 7.6.1), plus `Expect` and the proxy headers. */
const HOP_BY_HOP = [
  'connection',
  'keep-alive',
  'proxy-connection',
  'proxy-authenticate',
  'proxy-authorization',
  'te',
  'trailer',
  'transfer-encoding',
  'upgrade',
  'expect',
];
const PREFIX_HEADER = 'x-forwarded-prefix';
export const NODE_HEADER = 'X-Muster-Node';
const TIER_HEADER = 'X-Muster-Tier';
/** Names the caller to the member, on routes that require sign-in. */
const USER_HEADER = 'X-Muster-User';
const ROLES_HEADER = 'X-Muster-Roles';
/** Only the gateway may set these headers. */
const OURS = [NODE_HEADER, TIER_HEADER, USER_HEADER, ROLES_HEADER, SPEAKS_FOR_HEADER]
  .map((name) => name.toLowerCase().slice('x-muster-'.length))
  // Servers in the tradition of CGI read `_` as `-`.
  .flatMap((rest) => ['x-muster-', 'x_muster_', 'x-muster_', 'x_muster-'].map((start) => start + rest));
const ENDING = new Set([...HOP_BY_HOP, ...OURS]);
const NONE: ReadonlySet<string> = new Set();

export interface Client {
  readonly address: string;
  readonly isTls: boolean;
  readonly httpVersion: string;
  /** Beginning of the path that the member does not get. */
  readonly prefix?: string;
  readonly keepsHost?: boolean;
  /** Takes the place of the client's `Authorization`. */
  readonly authorization?: string | undefined;
  readonly caller?: { readonly name: string; readonly roles: readonly string[] } | undefined;
}

/** The `Via` value: the received HTTP version, then this proxy's name (RFC 9110, 7.6.3). */
const via = (httpVersion: string): string =>
  httpVersion === '1.1' ? '1.1 muster-gateway' : `${httpVersion} muster-gateway`;

/** Headers for the member. The connection sets its host, unless that is kept. One pass: this is done for every request. */
export function requestHeaders(raw: readonly string[], client: Client): string[] {
  const { prefix = '', caller } = client;
  const named = namedByConnection(raw);
  const headers: string[] = [];
  let forwardedFor = '';
  let [proto, forwardedHost, host, outerPrefix]: (string | undefined)[] = [];
  for (let index = 0; index + 1 < raw.length; index += 2) {
    const [name, value] = [raw[index] as string, raw[index + 1] as string];
    const lowerName = name.toLowerCase();
    switch (lowerName) {
      case 'host':
        host ??= value;
        continue;
      case 'x-forwarded-for':
        forwardedFor += `${value}, `;
        continue;
      case 'x-forwarded-proto':
        proto ??= value;
        continue;
      case 'x-forwarded-host':
        forwardedHost ??= value;
        continue;
      case 'authorization':
        if (client.authorization !== undefined) continue;
        break;
      case PREFIX_HEADER:
        outerPrefix ??= value;
        if (prefix !== '') continue;
    }
    if (!ENDING.has(lowerName) && !named.has(lowerName)) headers.push(name, value);
  }
  headers.push('x-forwarded-for', forwardedFor + client.address);
  headers.push('x-forwarded-proto', proto ?? (client.isTls ? 'https' : 'http'));
  if (client.keepsHost === true && host !== undefined) headers.push('host', host);
  forwardedHost ??= host;
  if (forwardedHost !== undefined) headers.push('x-forwarded-host', forwardedHost);
  if (prefix !== '' && prefix !== '/') headers.push(PREFIX_HEADER, (outerPrefix ?? '').replace(/\/$/, '') + prefix);
  headers.push('Via', via(client.httpVersion));
  if (client.authorization !== undefined) headers.push('authorization', client.authorization);
  if (caller !== undefined) headers.push(USER_HEADER, encodeURI(caller.name), ROLES_HEADER, caller.roles.join(','));
  return headers;
}

/** Headers for the client: the member's, plus its node id. */
export function responseHeaders(
  raw: readonly string[],
  by: { readonly nodeId: string; readonly tier: string },
): string[] {
  const named = namedByConnection(raw);
  const headers: string[] = [];
  for (let index = 0; index + 1 < raw.length; index += 2) {
    const name = raw[index] as string;
    const lowerName = name.toLowerCase();
    if (ENDING.has(lowerName) || named.has(lowerName)) continue;
    // After a Content-Length, Node decodes this header as UTF-8, which damages or refuses a file name.
    if (lowerName === 'content-disposition') headers.unshift(name, raw[index + 1] as string);
    else headers.push(name, raw[index + 1] as string);
  }
  headers.push('Via', via('1.1'), NODE_HEADER, by.nodeId);
  if (by.tier !== 'routable') headers.push(TIER_HEADER, by.tier);
  return headers;
}

/** Status line and headers of a 101 response (RFC 9110, 15.2.2). */
export function upgradeHead(
  raw: readonly string[],
  by: { readonly nodeId: string; readonly tier: string },
  protocol: string,
): string {
  const headers = [
    'Connection',
    'Upgrade',
    'Upgrade',
    valuesOf(raw, 'upgrade')[0] ?? protocol,
    ...responseHeaders(raw, by),
  ];
  const lines = headers.flatMap((name, index) => (index % 2 === 0 ? [`${name}: ${headers[index + 1]}`] : []));
  return `HTTP/1.1 101 Switching Protocols\r\n${lines.join('\r\n')}\r\n\r\n`;
}

/** The hop-by-hop headers that `Connection` lists, in lower case. */
function namedByConnection(raw: readonly string[]): ReadonlySet<string> {
  let named: Set<string> | null = null;
  for (let index = 0; index + 1 < raw.length; index += 2) {
    const header = raw[index] as string;
    if (header.length !== 'connection'.length || header.toLowerCase() !== 'connection') continue;
    const value = (raw[index + 1] as string).toLowerCase();
    // Fast path for the usual values.
    if (value === 'keep-alive' || value === 'close') continue;
    for (const name of value.split(',')) (named ??= new Set()).add(name.trim());
  }
  return named ?? NONE;
}

function valuesOf(raw: readonly string[], lowerName: string): string[] {
  return raw.filter((_, index) => index % 2 === 1 && raw[index - 1]?.toLowerCase() === lowerName);
}
