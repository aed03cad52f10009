/** Checks the token that this gateway sends to producers and consumers. */
import { tokenSource } from '@muster/config';
import type { Access, Role, ServiceHost } from '@muster/service-host';
import { Gauge } from 'prom-client';
import type { GatewayConfig } from '../config.js';

/**
 * Reports roles that the gateway's own token lacks. Producers and consumers that require a token accept a forwarded
 * request only if that token has the role.
 */
export function reportOwnToken(
  settings: GatewayConfig['access'],
  access: Access,
  { logger, metrics }: Pick<ServiceHost, 'logger' | 'metrics'>,
): void {
  const needed = [
    ...(settings.openReads ? [] : ['viewer' as const]),
    ...(settings.openPosts ? [] : ['writer' as const]),
  ];
  if (access.isOpen || needed.length === 0) return;
  const ownToken = tokenSource(settings);
  const lacks = (role: Role): boolean => ownToken() === undefined || access.why(role, `Bearer ${ownToken()}`) !== null;
  new Gauge({
    name: 'gateway_token_lacks_role',
    help: "1 if this gateway's own token lacks a role that closed producers or consumers demand.",
    labelNames: ['role'],
    registers: [metrics],
    collect() {
      for (const role of needed) this.set({ role }, lacks(role) ? 1 : 0);
    },
  });
  const roles = needed.filter(lacks);
  if (roles.length === 0) return;
  const problem =
    ownToken() === undefined ? 'this gateway has no token of its own' : "this gateway's own token lacks a role";
  logger.warn(
    { roles },
    `${problem}, so allowed callers of /api/logs will be refused: set access.tokenFile or MUSTER_TOKEN to a token that has ${roles.join(' and ')} in access.rolesFile (docs/operating/security.md)`,
  );
}
