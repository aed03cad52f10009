/** The tracing port on the tracer of the OpenTelemetry SDK. */
import type { ReceivedHeaders, Span, SpanAttributes, SpanKind, Tracer } from '@muster/base';
import * as otel from '@opentelemetry/api';
import { W3CTraceContextPropagator } from '@opentelemetry/core';
import type { Resource } from '@opentelemetry/resources';
import {
  ParentBasedSampler,
  type SpanLimits,
  type SpanProcessor,
  TraceIdRatioBasedSampler,
  TracerProvider,
} from '@opentelemetry/sdk-trace';
import { reasonOf } from './sdk-parts.js';
import type { Sampling } from './trace-settings.js';

/** What the spans of a service share. */
export interface Recording {
  readonly resource: Resource;
  readonly processor: SpanProcessor;
  readonly spanLimits: SpanLimits;
}

const KINDS: Readonly<Record<SpanKind, otel.SpanKind>> = {
  internal: otel.SpanKind.INTERNAL,
  server: otel.SpanKind.SERVER,
  client: otel.SpanKind.CLIENT,
  producer: otel.SpanKind.PRODUCER,
  consumer: otel.SpanKind.CONSUMER,
};
const propagator = new W3CTraceContextPropagator();

export class SdkTracer implements Tracer {
  private readonly tracer: otel.Tracer;

  constructor({ ratio, followsParent }: Sampling, { processor, ...shared }: Recording) {
    const root = new TraceIdRatioBasedSampler(ratio);
    const sampler = followsParent ? new ParentBasedSampler({ root }) : root;
    this.tracer = new TracerProvider({ ...shared, sampler, spanProcessors: [processor] }).getTracer('muster');
  }

  start(name: string, kind: SpanKind, headers: ReceivedHeaders = {}): Span | null {
    const parent = propagator.extract(otel.ROOT_CONTEXT, headers, otel.defaultTextMapGetter);
    const offsetMs = clockOffsetMs();
    const span = this.tracer.startSpan(name, { kind: KINDS[kind], startTime: offsetMs + performance.now() }, parent);
    return span.isRecording() ? new SdkSpan(this.tracer, span, offsetMs) : null;
  }
}

class SdkSpan implements Span {
  readonly traceId: string;
  readonly spanId: string;

  constructor(
    private readonly tracer: otel.Tracer,
    private readonly span: otel.Span,
    /** Wall time minus monotonic time. A trace reads it once, so that children lie exactly within their parents. */
    private readonly offsetMs: number,
  ) {
    ({ traceId: this.traceId, spanId: this.spanId } = span.spanContext());
  }

  get isEnded(): boolean {
    return !this.span.isRecording();
  }

  headers(): Readonly<Record<string, string>> {
    const headers = {};
    propagator.inject(this.context(), headers, otel.defaultTextMapSetter);
    return headers;
  }

  child(name: string, kind: SpanKind): Span {
    const options = { kind: KINDS[kind], startTime: this.offsetMs + performance.now() };
    return new SdkSpan(this.tracer, this.tracer.startSpan(name, options, this.context()), this.offsetMs);
  }

  set(attributes: SpanAttributes): Span {
    this.span.setAttributes(attributes);
    return this;
  }

  rename(name: string): Span {
    this.span.updateName(name);
    return this;
  }

  end(failure?: unknown): void {
    if (this.isEnded) return;
    if (failure !== undefined) this.span.setStatus({ code: otel.SpanStatusCode.ERROR, message: reasonOf(failure) });
    this.span.end(this.offsetMs + performance.now());
  }

  private context(): otel.Context {
    return otel.trace.setSpan(otel.ROOT_CONTEXT, this.span);
  }
}

/** `Date.now` has only whole milliseconds. The exact origin is better, unless the wall clock was set since the start. */
function clockOffsetMs(): number {
  const roughMs = Date.now() - performance.now();
  return Math.abs(roughMs - performance.timeOrigin) < 2 ? performance.timeOrigin : roughMs;
}
