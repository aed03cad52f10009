/** A gateway without coordinators takes heartbeats itself. This reports when it takes them from anybody. */
import { type Access, isLoopback, type ServiceHost } from '@muster/service-host';
import { Gauge } from 'prom-client';
import type { GatewayConfig } from '../config.js';

const WARNING =
  'whoever reaches this port can send heartbeats in the name of any member: set access.rolesFile, or tls.clientCerts to require, or http.host to 127.0.0.1 (docs/operating/security.md)';

/** Returns whether the gateway is exposed. */
export function reportOpenAccess(
  { http, tls }: GatewayConfig,
  { logger, metrics }: ServiceHost,
  access: Access,
): boolean {
  const isExposed = access.isOpen && tls.clientCerts !== 'require' && !isLoopback(http.host);
  if (isExposed) logger.warn({ host: http.host }, WARNING);
  new Gauge({
    name: 'gateway_exposed',
    help: '1 if this gateway takes heartbeats from other machines without a token or certificate.',
    registers: [metrics],
  }).set(isExposed ? 1 : 0);
  return isExposed;
}
