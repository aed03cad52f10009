/** Puts the OpenTelemetry SDK together. It registers nothing globally, so it does not disturb a preloaded SDK. */
import { withinMs } from '@muster/base';
import { ExportResultCode } from '@opentelemetry/core';
import { OTLPTraceExporter as JsonExporter } from '@opentelemetry/exporter-trace-otlp-http';
import { OTLPTraceExporter as ProtobufExporter } from '@opentelemetry/exporter-trace-otlp-proto';
import { defaultResource, detectResources, envDetector, resourceFromAttributes } from '@opentelemetry/resources';
import { BatchSpanProcessor, type ReadableSpan, type SpanExporter } from '@opentelemetry/sdk-trace';
import { Counter } from 'prom-client';
import { reasonOf, SdkTracer } from './sdk-tracer.js';
import type { Environment, TracedService, Tracing } from './start-tracing.js';
import { limitsOf, protocolOf, samplingOf, whyNoExport } from './trace-settings.js';

/** How long a shutdown waits for the collector. Milliseconds. */
const CLOSE_MS_MAX = 1000;

export function startSdk(env: Environment, host: TracedService): Tracing | undefined {
  const warn = (message: string): void => host.logger.warn({}, message);
  const hindrance = whyNoExport(env);
  if (hindrance !== null) {
    warn(`tracing is off: ${hindrance}`);
    return undefined;
  }
  const sampling = samplingOf(env, warn);
  const { batches, spanLimits } = limitsOf(env, warn);
  const protocol = protocolOf(env);
  const exporter = watched(protocol === 'http/json' ? new JsonExporter() : new ProtobufExporter(), host);
  const processor = new CountingProcessor({ ...batches, exporter });
  new Counter({
    name: 'trace_spans_recorded_total',
    help: 'Spans that have ended. Those that are not exported later were lost to a full queue or a failed export.',
    registers: [host.metrics],
    collect() {
      this.reset();
      this.inc(processor.count);
    },
  });
  const own = { 'service.name': host.service, 'service.version': host.version, 'service.instance.id': host.nodeId };
  const resource = defaultResource()
    .merge(resourceFromAttributes(own))
    .merge(detectResources({ detectors: [envDetector] }));
  host.logger.info({ protocol, ...sampling }, 'tracing is on');
  return {
    tracer: new SdkTracer(sampling, { resource, spanLimits, spanProcessors: [processor] }),
    close: async () => {
      await withinMs(
        processor.shutdown().catch(() => undefined),
        CLOSE_MS_MAX,
      );
    },
  };
}

class CountingProcessor extends BatchSpanProcessor {
  count = 0;

  override onEnd(span: ReadableSpan): void {
    this.count += 1;
    super.onEnd(span);
  }
}

/** Counts exported spans, and logs the beginning and the end of an outage. The SDK is silent about both. */
function watched(exporter: SpanExporter, { logger, metrics }: TracedService): SpanExporter {
  const exported = new Counter({
    name: 'trace_spans_exported_total',
    help: 'Spans that the collector has accepted.',
    registers: [metrics],
  });
  let wasOk = true;
  return {
    export: (spans, done) =>
      exporter.export(spans, (result) => {
        const isOk = result.code === ExportResultCode.SUCCESS;
        if (isOk) exported.inc(spans.length);
        if (isOk && !wasOk) logger.info({}, 'spans are exported again');
        if (!isOk && wasOk)
          logger.warn(
            { error: reasonOf(result.error) },
            'spans cannot be exported and are dropped; check that the OTLP endpoint is the HTTP port of a running collector',
          );
        wasOk = isOk;
        done(result);
      }),
    shutdown: () => exporter.shutdown(),
  };
}
