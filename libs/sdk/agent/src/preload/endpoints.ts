/** Which of the ports of a program is its address. Pure. */
import { unmappedIp } from '@muster/base';

export interface Endpoint {
  readonly scheme: 'http' | 'https' | 'tcp';
  /** As the server reports it. */
  readonly address: string;
  readonly port: number;
  readonly isOpen: boolean;
}

export interface PortHints {
  /** No other port counts. */
  readonly required: number | undefined;
  /** From the variable `PORT`. */
  readonly likely: number;
}

/** OpenTelemetry's exporter for Prometheus listens long before the application is ready. */
const METRICS_PORT = 9464;

export function chosenOf(endpoints: readonly Endpoint[], { required, likely }: PortHints): Endpoint | undefined {
  const named = endpoints.find(({ port }) => port === (required ?? likely));
  if (named !== undefined || required !== undefined) return named;
  const own = endpoints.filter(({ port }) => port !== METRICS_PORT);
  return own.find(({ scheme }) => scheme !== 'tcp') ?? own[0];
}

/** `ownHost` is this machine's address towards the cluster. */
export function hostOf({ address }: Endpoint, ownHost: string): string {
  if (address === '0.0.0.0' && ownHost === '::1') return '127.0.0.1';
  return address === '::' || address === '0.0.0.0' ? ownHost : unmappedIp(address);
}
