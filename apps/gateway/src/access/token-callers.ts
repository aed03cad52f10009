/** Callers that bring a token of Muster with the role `viewer` or a higher one. */
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { isIP } from 'node:net';
import { type Access, type Role, ROLES } from '@muster/observability';
import type { Caller, Callers } from './caller.js';

export interface TokenCallersOptions {
  readonly access: Pick<Access, 'grant' | 'isOpen'>;
  /** Only programs of this machine reach the gateway. */
  readonly isLocal: boolean;
}

const LOCAL: Caller = { name: 'local', roles: ROLES };
const AUTHORIZATION = /^authorization$/i;
/** Saves parsing a URL for each request. */
const USUAL_HOST = /^(?:127\.0\.0\.1|localhost):\d+$/;
const SIGNED_IN: readonly Role[] = ['viewer', 'operator'];

export class TokenCallers implements Callers {
  constructor(private readonly options: TokenCallersOptions) {}

  caller({ headers }: Pick<IncomingMessage, 'headers'>): Caller | undefined {
    const { access, isLocal } = this.options;
    // As at a coordinator: if no tokens are configured, local callers have every role.
    if (access.isOpen && isLocal && isFromHere(headers)) return LOCAL;
    const roles = access.grant(headers.authorization)?.roles.filter((role) => SIGNED_IN.includes(role)) ?? [];
    return roles.length === 0
      ? undefined
      : { name: `token:${roles.includes('operator') ? 'operator' : 'viewer'}`, roles };
  }

  withoutProof(rawHeaders: readonly string[]): readonly string[] {
    const { access } = this.options;
    if (access.isOpen) return rawHeaders;
    const isProof = (index: number): boolean =>
      AUTHORIZATION.test(rawHeaders[index] ?? '') && access.grant(rawHeaders[index + 1]) !== null;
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
