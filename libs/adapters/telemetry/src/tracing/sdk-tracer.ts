/**
 * The tracing port on the OpenTelemetry SDK. It samples before it makes a span, so that unsampled work pays for no
 * span.
 */
import type { ReceivedHeaders, Span, SpanKind, Tracer } from '@muster/base';
import * as otel from '@opentelemetry/api';
import { parseTraceParent, TraceState } from '@opentelemetry/core';
import { SamplingDecision, TraceIdRatioBasedSampler } from '@opentelemetry/sdk-trace';
import { RandomIds } from './random-ids.js';
import { RecordedSpan, type Recording } from './recorded-span.js';
import type { Sampling } from './trace-settings.js';

export class SdkTracer implements Tracer {
  private readonly ids = new RandomIds();
  /** The end of the `traceparent` of unsampled traces. No span has this id, so they can all share it. */
  private readonly declinedEnd = `-${this.ids.spanId()}-00`;
  private readonly byRatio: TraceIdRatioBasedSampler;
  private readonly recording: Recording;
  /** The id of the newest trace that began here. */
  private traceId = '';

  constructor(
    private readonly sampling: Sampling,
    recording: Omit<Recording, 'ids'>,
  ) {
    this.byRatio = new TraceIdRatioBasedSampler(sampling.ratio);
    this.recording = { ...recording, ids: this.ids };
  }

  start(name: string, kind: SpanKind, headers?: ReceivedHeaders): Span | null {
    const traceparent = headers?.['traceparent'];
    const parent = typeof traceparent === 'string' ? parseTraceParent(traceparent) : null;
    if (parent === null) {
      this.traceId = this.ids.traceId();
      return this.ids.rankOfTraceId() < this.sampling.ratio ? this.record(name, kind) : null;
    }
    if (!this.isContinued(parent)) return null;
    const tracestate = headers?.['tracestate'];
    parent.isRemote = true;
    if (typeof tracestate === 'string') parent.traceState = new TraceState(tracestate);
    return this.record(name, kind, parent);
  }

  declined(): string {
    return `00-${this.traceId}${this.declinedEnd}`;
  }

  private isContinued({ traceId, traceFlags }: otel.SpanContext): boolean {
    if (this.sampling.followsParent) return (traceFlags & otel.TraceFlags.SAMPLED) !== 0;
    return this.byRatio.shouldSample(otel.ROOT_CONTEXT, traceId).decision === SamplingDecision.RECORD_AND_SAMPLED;
  }

  private record(name: string, kind: SpanKind, parent?: otel.SpanContext): Span {
    const trace = {
      recording: this.recording,
      traceId: parent?.traceId ?? this.traceId,
      traceState: parent?.traceState,
      clockOffsetMs: clockOffsetMs(),
    };
    return new RecordedSpan(trace, name, kind, parent);
  }
}

/** `Date.now` has only whole milliseconds. The exact origin is better, unless the wall clock was set since the start. */
function clockOffsetMs(): number {
  const roughMs = Date.now() - performance.now();
  return Math.abs(roughMs - performance.timeOrigin) < 2 ? performance.timeOrigin : roughMs;
}
