/** Node's HTTP clients, loaded at their first use. Importing `node:http` would also load WebSockets and TLS. */
import { createRequire } from 'node:module';

type Http = typeof import('node:http');
type Https = typeof import('node:https');

let http: Http | undefined;
let https: Https | undefined;

export const secureHttp = (): Https => (https ??= createRequire(import.meta.url)('node:https') as Https);

/** `protocol` is that of a URL, with its colon. */
export const requestOf = (protocol: string): Http['request'] =>
  protocol === 'https:' ? secureHttp().request : (http ??= createRequire(import.meta.url)('node:http') as Http).request;

/** The header for a token; none without one. */
export const bearer = (token: string | null | undefined): Record<string, string> =>
  typeof token === 'string' ? { authorization: `Bearer ${token}` } : {};
