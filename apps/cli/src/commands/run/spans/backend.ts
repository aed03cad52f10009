/** Finds the backends to which a program would export without Muster, by OpenTelemetry's rules for its variables. */
import { resolve } from 'node:path';
import { isLoopback } from '@muster/net';
import type { Backend, OtlpSignal } from '@muster/otlp';
import { listAuthorities } from './trust-store.js';

type Environment = Readonly<Record<string, string | undefined>>;

export interface FormerBackends {
  readonly backends: Partial<Record<OtlpSignal, Backend>>;
  /** Tells the user of each variable whose backend gets nothing. No value is quoted, as it may hold a secret. */
  readonly complaints: readonly string[];
}

const SIGNALS: readonly OtlpSignal[] = ['traces', 'metrics', 'logs'];

/**
 * `env` is the program's environment before Muster changed it, or a sidecar's own. Without a variable there is no
 * backend: the default address, on this machine, is more often empty than not.
 */
export function formerBackends(env: Environment, cwd: string, receiverPort: number): FormerBackends {
  const backends: FormerBackends['backends'] = {};
  const complaints = new Set<string>();
  for (const signal of SIGNALS) {
    const endpoint = settingOf(env, signal, 'ENDPOINT');
    if (endpoint === undefined) continue;
    const url = urlOf(endpoint.value, settingOf(env, signal, 'INSECURE')?.value.toLowerCase() === 'true');
    if (url === null) {
      complaints.add(`${endpoint.variable} is no http:// or https:// address, so nothing is passed on to it`);
    } else if (!isReceiver(url, receiverPort)) {
      // The general endpoint is the base of each signal's path, while a signal's own is used as it is.
      if (endpoint.isGeneral) url.pathname = `${url.pathname.replace(/\/$/, '')}/v1/${signal}`;
      backends[signal] = { httpUrl: url.href, grpcOrigin: url.origin, tls: tlsOf(env, signal, cwd) };
    }
  }
  return { backends, complaints: [...complaints] };
}

/** A signal's own variable wins over the general one, and an empty variable counts as unset. */
function settingOf(env: Environment, signal: OtlpSignal, name: string) {
  const general = `OTEL_EXPORTER_OTLP_${name}`;
  return [`OTEL_EXPORTER_OTLP_${signal.toUpperCase()}_${name}`, general]
    .map((variable) => ({ variable, value: env[variable]?.trim() ?? '', isGeneral: variable === general }))
    .find(({ value }) => value !== '');
}

/** A scheme decides on TLS. gRPC also takes an address without one, which has TLS unless it is declared insecure. */
function urlOf(endpoint: string, isInsecure: boolean): URL | null {
  const address = endpoint.replace(/^dns:\/\/\//, '');
  const hasScheme = /^[a-z][\w+.-]*:\//i.test(address);
  const text = hasScheme ? address : `${isInsecure ? 'http' : 'https'}://${address}`;
  const url = URL.canParse(text) ? new URL(text) : null;
  return url?.protocol === 'http:' || url?.protocol === 'https:' ? url : null;
}

/** A pod's containers often share their variables, so a sidecar may find its own address in them. */
function isReceiver(url: URL, receiverPort: number): boolean {
  const isThisMachine = isLoopback(url.hostname) || ['0.0.0.0', '[::]'].includes(url.hostname);
  return isThisMachine && Number(url.port || (url.protocol === 'https:' ? 443 : 80)) === receiverPort;
}

function tlsOf(env: Environment, signal: OtlpSignal, cwd: string): Backend['tls'] {
  const fileOf = (name: string): string | undefined => {
    const path = settingOf(env, signal, name)?.value;
    return path === undefined ? undefined : resolve(cwd, path);
  };
  return {
    caFile: fileOf('CERTIFICATE'),
    listAuthorities: () => listAuthorities(env, cwd),
    certFile: fileOf('CLIENT_CERTIFICATE'),
    keyFile: fileOf('CLIENT_KEY'),
  };
}
