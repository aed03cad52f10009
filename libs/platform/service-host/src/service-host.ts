/** The identity and facilities that a service gets from its process. */
import { hostname } from 'node:os';
import { type Tracer, urlHost } from '@muster/base';
import type { TlsSettings } from '@muster/config';
import type { Logger } from '@muster/contracts';
import type { HealthRegistry } from '@muster/telemetry';
import type { Registry } from 'prom-client';
import type { AccessConfig } from './access/access-of.js';
import type { JoinRefusals } from './access/join-refusals.js';

/** The part of a service's configuration that the host reads. */
export interface HostedConfig {
  readonly http: {
    readonly host: string;
    readonly port: number;
    readonly names?: readonly string[] | undefined;
    readonly idleConnectionsMax?: number | undefined;
  };
  readonly node: {
    readonly id?: string | undefined;
    readonly advertiseHost?: string | undefined;
    readonly advertiseScheme?: 'http' | 'https' | undefined;
    readonly dataDir?: string;
  };
  readonly access?: AccessConfig['access'];
  readonly cluster?: AccessConfig['cluster'] & { readonly coordinators?: readonly string[] };
  readonly tls?: Partial<TlsSettings> | undefined;
  readonly log: { readonly level: string; readonly format: 'json' | 'pretty' };
}

export interface ServiceHost {
  readonly service: string;
  readonly version: string;
  readonly nodeId: string;
  /** Where other members reach this one; with the real port, also when port 0 was asked for. */
  readonly httpUrl: string;
  readonly logger: Logger;
  readonly metrics: Registry;
  readonly health: HealthRegistry;
  readonly joinRefusals: JoinRefusals;
  /** Absent while tracing is off. */
  readonly tracer?: Tracer | undefined;
}

/** Nest token of the `ServiceHost`. */
export const SERVICE_HOST = Symbol('SERVICE_HOST');

export function nodeIdOf(service: string, config: HostedConfig): string {
  if (config.node.id !== undefined) return config.node.id;
  return `${service}-${hostname()}`.replaceAll(/[^A-Za-z0-9._-]/g, '-').slice(0, 128);
}

export function httpUrlOf(config: HostedConfig, port: number): string {
  const host = config.node.advertiseHost ?? (isLoopback(config.http.host) ? loopbackOf(config.http.host) : hostname());
  const scheme = config.node.advertiseScheme ?? (config.tls?.certFile === undefined ? 'http' : 'https');
  return `${scheme}://${urlHost(host)}:${port}`;
}

/** Host names under which callers may reach the service; IP addresses are always allowed. */
export const ownNamesOf = ({ http, node, cluster }: HostedConfig): string[] => [
  hostname(),
  ...(node.advertiseHost === undefined ? [] : [node.advertiseHost]),
  ...(http.names ?? []),
  ...(cluster?.coordinators ?? []).flatMap((url) => URL.parse(url.replace(/^dns\+/, ''))?.hostname ?? []),
];

export const isLoopback = (host: string): boolean => host === 'localhost' || host === '::1' || host.startsWith('127.');
const loopbackOf = (host: string): string => (host === 'localhost' ? '127.0.0.1' : host);
