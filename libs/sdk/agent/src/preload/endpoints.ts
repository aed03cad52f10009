/** Chooses which of a program's ports is its address. This file is pure. */
import { unmappedIp } from '@muster/base';

export interface Endpoint {
  readonly scheme: 'http' | 'https' | 'tcp';
  /** Holds the address on which the server listens, as `server.address()` reports it. */
  readonly address: string;
  readonly port: number;
  readonly isOpen: boolean;
}

export interface PortHints {
  /** If the user has set this port, no other port is chosen. */
  readonly required: number | undefined;
  /** This port comes from the variable `PORT`, and is preferred if the program listens on it. */
  readonly likely: number;
}

/** This port is passed over, because OpenTelemetry's Prometheus exporter opens it long before the program is ready. */
const METRICS_PORT = 9464;

export function chosenOf(endpoints: readonly Endpoint[], { required, likely }: PortHints): Endpoint | undefined {
  const named = endpoints.find(({ port }) => port === (required ?? likely));
  if (named !== undefined || required !== undefined) return named;
  const own = endpoints.filter(({ port }) => port !== METRICS_PORT);
  return own.find(({ scheme }) => scheme !== 'tcp') ?? own[0];
}

/** Returns the host at which others reach an endpoint. `ownHost` is this machine's address towards the cluster. */
export function hostOf({ address }: Endpoint, ownHost: string): string {
  if (address === '0.0.0.0' && ownHost === '::1') return '127.0.0.1';
  return address === '::' || address === '0.0.0.0' ? ownHost : unmappedIp(address);
}

/** True if connections to `host` on this machine surely reach the endpoint. Another process may have the port at another address. */
export const listensAt = ({ address }: Pick<Endpoint, 'address'>, host: string): boolean =>
  address === '::' || address === '0.0.0.0' || unmappedIp(address) === host;
