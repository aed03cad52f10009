/** The tracing port on the OpenTelemetry SDK. It samples before it calls the SDK, so that only recorded work pays. */
import type { ReceivedHeaders, Span, SpanAttributes, SpanKind, Tracer } from '@muster/base';
import * as otel from '@opentelemetry/api';
import { parseTraceParent, TraceState } from '@opentelemetry/core';
import {
  AlwaysOnSampler,
  SamplingDecision,
  TraceIdRatioBasedSampler,
  TracerProvider,
  type TracerProviderOptions,
} from '@opentelemetry/sdk-trace';
import { RandomIds } from './random-ids.js';
import { reasonOf } from './sdk-parts.js';
import type { Sampling } from './trace-settings.js';

const KINDS: Readonly<Record<SpanKind, otel.SpanOptions>> = {
  internal: { kind: otel.SpanKind.INTERNAL },
  server: { kind: otel.SpanKind.SERVER },
  client: { kind: otel.SpanKind.CLIENT },
  producer: { kind: otel.SpanKind.PRODUCER },
  consumer: { kind: otel.SpanKind.CONSUMER },
};

export class SdkTracer implements Tracer {
  private readonly ids = new RandomIds();
  /** No span has this id, so one serves all declined traces. */
  private readonly declinedEnd = `-${this.ids.spanId()}-00`;
  private readonly byRatio: TraceIdRatioBasedSampler;
  private readonly sdk: otel.Tracer;
  /** The id that the sampler was asked about last. The SDK takes it for a new trace. */
  private traceId = '';

  constructor(
    private readonly sampling: Sampling,
    options: TracerProviderOptions,
  ) {
    this.byRatio = new TraceIdRatioBasedSampler(sampling.ratio);
    const idGenerator = { generateTraceId: () => this.traceId, generateSpanId: () => this.ids.spanId() };
    this.sdk = new TracerProvider({ ...options, sampler: new AlwaysOnSampler(), idGenerator }).getTracer('muster');
  }

  start(name: string, kind: SpanKind, headers?: ReceivedHeaders): Span | null {
    const traceparent = headers?.['traceparent'];
    const parent = typeof traceparent === 'string' ? parseTraceParent(traceparent) : null;
    if (!this.isSampled(parent)) return null;
    if (parent === null) return new SdkSpan(this.sdk, name, kind, otel.ROOT_CONTEXT);
    const tracestate = headers?.['tracestate'];
    parent.isRemote = true;
    if (typeof tracestate === 'string') parent.traceState = new TraceState(tracestate);
    return new SdkSpan(this.sdk, name, kind, otel.trace.setSpanContext(otel.ROOT_CONTEXT, parent));
  }

  declined(): string {
    return `00-${this.traceId}${this.declinedEnd}`;
  }

  private isSampled(parent: otel.SpanContext | null): boolean {
    if (parent !== null && this.sampling.followsParent) return (parent.traceFlags & otel.TraceFlags.SAMPLED) !== 0;
    this.traceId = parent?.traceId ?? this.ids.traceId();
    return this.byRatio.shouldSample(otel.ROOT_CONTEXT, this.traceId).decision === SamplingDecision.RECORD_AND_SAMPLED;
  }
}

class SdkSpan implements Span {
  private readonly span: otel.Span;

  constructor(
    private readonly sdk: otel.Tracer,
    name: string,
    kind: SpanKind,
    parent: otel.Context,
  ) {
    this.span = sdk.startSpan(name, KINDS[kind], parent);
  }

  get traceId(): string {
    return this.span.spanContext().traceId;
  }

  get spanId(): string {
    return this.span.spanContext().spanId;
  }

  get isEnded(): boolean {
    return !this.span.isRecording();
  }

  headers(): Readonly<Record<string, string>> {
    const traceparent = `00-${this.traceId}-${this.spanId}-01`;
    const tracestate = this.span.spanContext().traceState?.serialize() ?? '';
    return tracestate === '' ? { traceparent } : { traceparent, tracestate };
  }

  child(name: string, kind: SpanKind): Span {
    return new SdkSpan(this.sdk, name, kind, otel.trace.setSpan(otel.ROOT_CONTEXT, this.span));
  }

  set(attributes: SpanAttributes): Span {
    if (!this.isEnded) this.span.setAttributes(attributes);
    return this;
  }

  rename(name: string): Span {
    if (!this.isEnded) this.span.updateName(name);
    return this;
  }

  end(failure?: unknown): void {
    if (this.isEnded) return;
    if (failure !== undefined) this.span.setStatus({ code: otel.SpanStatusCode.ERROR, message: reasonOf(failure) });
    this.span.end();
  }
}
