/** Node's HTTP clients, loaded at their first use. Importing `node:http` would also load WebSockets and TLS. */
import type { Agent } from 'node:http';
import { createRequire } from 'node:module';
import { markOwn } from './own-calls.js';

type Http = typeof import('node:http');
type Https = typeof import('node:https');

let http: Http | undefined;
let https: Https | undefined;

export const secureHttp = (): Https => (https ??= createRequire(import.meta.url)('node:https') as Https);

const moduleOf = (protocol: string): Http | Https =>
  protocol === 'https:' ? secureHttp() : (http ??= createRequire(import.meta.url)('node:http') as Http);

/** `protocol` is that of a URL, with its colon. */
export const requestOf = (protocol: string): Http['request'] =>
  ((...args: Parameters<Http['request']>) =>
    markOwn(moduleOf(protocol).request(...args)).once('socket', markOwn)) as Http['request'];

/** Connections of one caller, for requests that are further apart than the 5 s for which Node keeps an idle one. */
export class Connections {
  private readonly agents = new Map<string, Agent>();

  constructor(
    private readonly idleMsMax: number,
    private readonly idlePerHostMax = 2,
  ) {}

  agentFor(protocol: string): Agent {
    // TLS sessions are not resumed, because a server then shows no certificate that a pin could be checked against.
    const options = {
      keepAlive: true,
      timeout: this.idleMsMax,
      maxFreeSockets: this.idlePerHostMax,
      maxCachedSessions: 0,
    };
    const agent = this.agents.get(protocol) ?? new (moduleOf(protocol).Agent)(options);
    this.agents.set(protocol, agent);
    return agent;
  }
}

/** The header for a token; none without one. */
export const bearer = (token: string | null | undefined): Record<string, string> =>
  typeof token === 'string' ? { authorization: `Bearer ${token}` } : {};
