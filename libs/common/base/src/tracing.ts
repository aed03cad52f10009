/**
 * The port for traces. `libs/adapters/telemetry` implements it with the OpenTelemetry SDK.
 *
 * Work that is not sampled has no span object, so a hook costs one comparison while tracing is off.
 */
import { AsyncLocalStorage } from 'node:async_hooks';

export type SpanKind = 'internal' | 'server' | 'client' | 'producer' | 'consumer';
export type SpanAttributes = Readonly<Record<string, string | number | boolean | undefined>>;
/** The headers of a request or a record, with names in lower case. */
export type ReceivedHeaders = Readonly<Record<string, string | readonly string[] | undefined>>;

export interface Span {
  readonly traceId: string;
  readonly spanId: string;
  readonly isEnded: boolean;
  /** The W3C headers that make this span the parent of the receiver's span. */
  headers(): Readonly<Record<string, string>>;
  /** A child may begin after its parent has ended. */
  child(name: string, kind: SpanKind): Span;
  set(attributes: SpanAttributes): Span;
  rename(name: string): Span;
  /** With an error or a reason, the span counts as failed. */
  end(failure?: unknown): void;
}

export interface Tracer {
  /** Continues the trace in `headers`, or begins one. Null if it is not sampled. */
  start(name: string, kind: SpanKind, headers?: ReceivedHeaders): Span | null;
}

/** There are several spans if a batch holds records of several traces. */
const active = new AsyncLocalStorage<readonly Span[]>();

/** Makes `spans` the parents of what `work` does, also after an `await`. */
export const withSpans = <T>(spans: readonly Span[], work: () => T): T => active.run(spans, work);

/** The span of the running work, if it has exactly one. Timers and sockets that outlive a span do not inherit it. */
export function activeSpan(): Span | undefined {
  const spans = active.getStore();
  return spans?.length === 1 && spans[0]?.isEnded === false ? spans[0] : undefined;
}

/** Runs `work` with `spans`, and ends them with its outcome. */
export async function endAfter<T>(spans: readonly Span[], work: () => Promise<T>): Promise<T> {
  try {
    const result = await withSpans(spans, work);
    for (const span of spans) span.end();
    return result;
  } catch (error) {
    for (const span of spans) span.end(error);
    throw error;
  }
}

/** Records a call to another system in every trace that the running work belongs to. */
export function inSpan<T>(name: string, attributes: SpanAttributes, work: () => Promise<T>): Promise<T> {
  const parents = active.getStore()?.filter(({ isEnded }) => !isEnded);
  if (parents === undefined) return work();
  const spans = parents.map((parent) => parent.child(name, 'client').set(attributes));
  return endAfter(spans, work);
}
