/** Loads the OpenTelemetry SDK if the standard `OTEL_` variables ask for traces or for the export of log lines. */
import type { Tracer } from '@muster/base';
import type { Logger } from '@muster/contracts';
import type { Registry } from 'prom-client';
import { createLogging, type Logging, type LoggingOptions } from '../logging.js';

export type Environment = Readonly<Record<string, string | undefined>>;
export type Signal = 'TRACES' | 'LOGS';
export type ServiceNames = Readonly<Record<'service' | 'version' | 'nodeId', string>>;
export type TracedService = ServiceNames & { readonly logger: Logger; readonly metrics: Registry };

export interface Tracing {
  readonly tracer: Tracer;
  /** Exports the remaining spans within a time limit. Never rejects. */
  close(): Promise<void>;
}

/** An empty variable counts as not set. */
export const variable = (env: Environment, name: string): string | undefined => env[name]?.trim() || undefined;

/** A variable of the exporter, such as `ENDPOINT`. The one for the signal overrides the one for all signals. */
export const exporterVariable = (env: Environment, signal: Signal, name: string): string | undefined =>
  variable(env, `OTEL_EXPORTER_OTLP_${signal}_${name}`) ?? variable(env, `OTEL_EXPORTER_OTLP_${name}`);

const isDisabled = (env: Environment): boolean => variable(env, 'OTEL_SDK_DISABLED')?.toLowerCase() === 'true';

export function isTracingWanted(env: Environment): boolean {
  if (isDisabled(env)) return false;
  const exporter = variable(env, 'OTEL_TRACES_EXPORTER')?.toLowerCase();
  return exporter === undefined ? exporterVariable(env, 'TRACES', 'ENDPOINT') !== undefined : exporter !== 'none';
}

export async function startTracing(env: Environment, service: TracedService): Promise<Tracing | undefined> {
  if (!isTracingWanted(env)) return undefined;
  const { startSdk } = await import('./start-sdk.js');
  return startSdk(env, service);
}

/** An endpoint alone does not turn the export on, because most platforms collect standard output already. */
export async function startLogging(env: Environment, options: LoggingOptions & ServiceNames): Promise<Logging> {
  const exporter = variable(env, 'OTEL_LOGS_EXPORTER')?.toLowerCase() ?? 'none';
  if (isDisabled(env) || exporter === 'none') return createLogging(options);
  const { exportedLogging } = await import('./exported-logging.js');
  return exportedLogging(env, options);
}
