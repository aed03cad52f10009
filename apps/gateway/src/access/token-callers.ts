/** Callers that bring a token of Muster with the role `viewer`, `writer` or `operator`. */
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { isIP } from 'node:net';
import { type Access, nameOf, type Role } from '@muster/service-host';
import type { Caller, Callers } from './caller.js';

export interface TokenCallersOptions {
  readonly access: Pick<Access, 'grant' | 'isOpen'>;
  /** Only programs of this machine reach the gateway. */
  readonly isLocal: boolean;
}

const LOCAL: Caller = { name: 'local', roles: ['agent', 'viewer', 'operator', 'gateway'] };
const AUTHORIZATION = /^authorization$/i;
const CONSUL_TOKEN = /^x-consul-token$/i;
/** Saves parsing a URL for each request. */
const USUAL_HOST = /^(?:127\.0\.0\.1|localhost):\d+$/;
const OF_CALLERS: readonly Role[] = ['viewer', 'operator', 'writer'];

export class TokenCallers implements Callers {
  constructor(private readonly options: TokenCallersOptions) {}

  caller({ headers }: Pick<IncomingMessage, 'headers'>): Caller | undefined {
    const { access, isLocal } = this.options;
    // As at a coordinator: if no tokens are configured, local callers have every role.
    if (access.isOpen && isLocal && isFromHere(headers)) return LOCAL;
    const grant = access.grant(headers.authorization);
    const roles = grant?.roles.filter((role) => OF_CALLERS.includes(role)) ?? [];
    if (grant === null || roles.length === 0) return undefined;
    return { name: nameOf({ ...grant, roles }), roles, token: { name: grant.name } };
  }

  withoutProof(rawHeaders: readonly string[]): readonly string[] {
    const { access } = this.options;
    if (access.isOpen) return rawHeaders;
    const isProof = (index: number): boolean => {
      const [name = '', value] = [rawHeaders[index], rawHeaders[index + 1]];
      if (CONSUL_TOKEN.test(name)) return access.grant(`Bearer ${value}`) !== null;
      return AUTHORIZATION.test(name) && access.grant(value) !== null;
    };
    // Few requests carry a token, so avoid the copy.
    if (!rawHeaders.some((_, index) => index % 2 === 0 && isProof(index))) return rawHeaders;
    return rawHeaders.filter((_, index) => !isProof(index - (index % 2)));
  }
}

/**
 * Whether the request is really local. A local proxy may forward remote clients, and a foreign page can reach this
 * address through a local browser under its own host name (DNS rebinding).
 */
function isFromHere(headers: IncomingHttpHeaders): boolean {
  if (headers['x-forwarded-for'] !== undefined || headers.forwarded !== undefined) return false;
  if (USUAL_HOST.test(headers.host ?? '')) return true;
  const url = `http://${headers.host ?? 'localhost'}`;
  const name = URL.canParse(url) ? new URL(url).hostname.replaceAll(/^\[|\]$|\.$/g, '') : '';
  return isIP(name) !== 0 || name === 'localhost' || name.endsWith('.localhost');
}
