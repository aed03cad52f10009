/** Loads the OpenTelemetry SDK if the standard `OTEL_` variables ask for traces. */
import type { Tracer } from '@muster/base';
import type { ServiceHost } from '../service-host.js';

export type Environment = Readonly<Record<string, string | undefined>>;
export type TracedService = Pick<ServiceHost, 'service' | 'version' | 'nodeId' | 'logger' | 'metrics'>;

export interface Tracing {
  readonly tracer: Tracer;
  /** Exports the remaining spans within a time limit. Never rejects. */
  close(): Promise<void>;
}

/** An empty variable counts as not set. */
export const variable = (env: Environment, name: string): string | undefined => env[name]?.trim() || undefined;

/** A variable of the exporter, such as `ENDPOINT`. The one for traces overrides the one for all signals. */
export const exporterVariable = (env: Environment, name: string): string | undefined =>
  variable(env, `OTEL_EXPORTER_OTLP_TRACES_${name}`) ?? variable(env, `OTEL_EXPORTER_OTLP_${name}`);

export function isTracingWanted(env: Environment): boolean {
  if (variable(env, 'OTEL_SDK_DISABLED')?.toLowerCase() === 'true') return false;
  const exporter = variable(env, 'OTEL_TRACES_EXPORTER')?.toLowerCase();
  return exporter === undefined ? exporterVariable(env, 'ENDPOINT') !== undefined : exporter !== 'none';
}

export async function startTracing(env: Environment, service: TracedService): Promise<Tracing | undefined> {
  if (!isTracingWanted(env)) return undefined;
  const { startSdk } = await import('./start-sdk.js');
  return startSdk(env, service);
}
