/**
 * A span in the form that the SDK's processors and exporters read.
 *
 * It replaces the SDK's own span, whose contexts, events, links and checks of untyped values cost time and memory for
 * every sampled request and are not needed here.
 */
import type { Span, SpanAttributes, SpanKind } from '@muster/base';
import * as otel from '@opentelemetry/api';
import { millisToHrTime } from '@opentelemetry/core';
import type { Resource } from '@opentelemetry/resources';
import type { ReadableSpan, SpanProcessor } from '@opentelemetry/sdk-trace';
import type { RandomIds } from './random-ids.js';
import { reasonOf } from './sdk-parts.js';

/** What the spans of a service share. */
export interface Recording {
  readonly ids: RandomIds;
  readonly resource: Resource;
  readonly processor: Pick<SpanProcessor, 'onEnd'>;
  readonly spanLimits: { readonly attributeCountLimit: number; readonly attributeValueLengthLimit: number };
}

/** What the spans of one trace share within this process. */
export interface LocalTrace {
  readonly recording: Recording;
  readonly traceId: string;
  readonly traceState: otel.TraceState | undefined;
  /** Wall time minus monotonic time. It is read once, so that children lie exactly within their parents. */
  readonly clockOffsetMs: number;
}

const KINDS: Readonly<Record<SpanKind, otel.SpanKind>> = {
  internal: otel.SpanKind.INTERNAL,
  server: otel.SpanKind.SERVER,
  client: otel.SpanKind.CLIENT,
  producer: otel.SpanKind.PRODUCER,
  consumer: otel.SpanKind.CONSUMER,
};
const SCOPE = { name: 'muster' };
const NO_FAILURE = { code: otel.SpanStatusCode.UNSET };
const NONE: never[] = [];

export class RecordedSpan implements Span {
  readonly traceId: string;
  readonly spanId: string;
  isEnded = false;
  private readonly context: otel.SpanContext;
  private readonly startMs = performance.now();
  private readonly attributes: otel.Attributes = {};
  private attributeCount = 0;
  private droppedAttributesCount = 0;

  constructor(
    private readonly trace: LocalTrace,
    private name: string,
    private readonly kind: SpanKind,
    private readonly parent: otel.SpanContext | undefined,
  ) {
    this.traceId = trace.traceId;
    this.spanId = trace.recording.ids.spanId();
    this.context = { traceId: this.traceId, spanId: this.spanId, traceFlags: otel.TraceFlags.SAMPLED };
    if (trace.traceState !== undefined) this.context.traceState = trace.traceState;
  }

  headers(): Readonly<Record<string, string>> {
    const traceparent = `00-${this.traceId}-${this.spanId}-01`;
    const tracestate = this.trace.traceState?.serialize() ?? '';
    return tracestate === '' ? { traceparent } : { traceparent, tracestate };
  }

  child(name: string, kind: SpanKind): Span {
    return new RecordedSpan(this.trace, name, kind, this.context);
  }

  set(attributes: SpanAttributes): Span {
    if (this.isEnded) return this;
    const { attributeCountLimit, attributeValueLengthLimit } = this.trace.recording.spanLimits;
    for (const key in attributes) {
      const value = attributes[key];
      if (value === undefined) continue;
      if (this.attributes[key] === undefined && ++this.attributeCount > attributeCountLimit)
        this.droppedAttributesCount++;
      else this.attributes[key] = typeof value === 'string' ? value.slice(0, attributeValueLengthLimit) : value;
    }
    return this;
  }

  rename(name: string): Span {
    this.name = name;
    return this;
  }

  end(failure?: unknown): void {
    if (this.isEnded) return;
    this.isEnded = true;
    const { context, startMs } = this;
    const { recording, clockOffsetMs } = this.trace;
    const endMs = performance.now();
    recording.processor.onEnd({
      name: this.name,
      kind: KINDS[this.kind],
      spanContext: () => context,
      parentSpanContext: this.parent as otel.SpanContext,
      startTime: millisToHrTime(clockOffsetMs + startMs),
      endTime: millisToHrTime(clockOffsetMs + endMs),
      duration: millisToHrTime(endMs - startMs),
      status: failure === undefined ? NO_FAILURE : { code: otel.SpanStatusCode.ERROR, message: reasonOf(failure) },
      attributes: this.attributes,
      droppedAttributesCount: this.droppedAttributesCount,
      resource: recording.resource,
      instrumentationScope: SCOPE,
      ended: true,
      links: NONE,
      events: NONE,
      droppedEventsCount: 0,
      droppedLinksCount: 0,
    } satisfies ReadableSpan);
  }
}
