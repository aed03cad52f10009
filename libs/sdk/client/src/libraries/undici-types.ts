/** The interceptor interface of undici 7 and later, declared here so that users need not install undici. */
import type { RetryPolicy } from '@muster/routing';
export interface DispatchController {
  readonly aborted: boolean;
  readonly paused: boolean;
  readonly reason: Error | null;
  rawHeaders?: unknown;
  rawTrailers?: unknown;
  abort(reason: Error): void;
  pause(): void;
  resume(): void;
}

export interface DispatchHandler {
  onRequestStart?(controller: DispatchController, context: unknown): void;
  onResponseStart?(controller: DispatchController, status: number, headers: DispatchHeaders, text?: string): void;
  onResponseData?(controller: DispatchController, chunk: Buffer): void;
  onResponseEnd?(controller: DispatchController, trailers: DispatchHeaders): void;
  onResponseError?(controller: DispatchController, error: Error): void;
}

export type DispatchHeaders = Record<string, string | string[] | undefined>;

/** `idempotent` is undici's own option, and the rest of the policy is ours. */
export interface DispatchOptions extends RetryPolicy {
  readonly origin?: string | URL | undefined;
  readonly path: string;
  readonly method: string;
  readonly body?: unknown;
  readonly upgrade?: unknown;
  readonly headersTimeout?: number | null | undefined;
}

export type Dispatch = (options: DispatchOptions, handler: DispatchHandler) => boolean;
