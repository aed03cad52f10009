/** The real SDK behind a real HTTP server. `integration-tests/src/tracing.long.spec.ts` follows whole traces. */
import { once } from 'node:events';
import { openSync } from 'node:fs';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { devNull } from 'node:os';
import { activeSpan, endAfter, inSpan, withSpans } from '@muster/base';
import { emptyResource } from '@opentelemetry/resources';
import { InMemorySpanExporter, SimpleSpanProcessor } from '@opentelemetry/sdk-trace';
import { createLogging } from '../logging.js';
import { SdkTracer } from './sdk-tracer.js';
import { isTracingWanted } from './start-tracing.js';
import { traceRequest } from './trace-request.js';
import { samplingOf, whyNoExport } from './trace-settings.js';

const ENDPOINT = { OTEL_EXPORTER_OTLP_ENDPOINT: 'http://jaeger:4318' };
const TRACE_ID = 'ab'.repeat(16);
const parent = (flags: string) => ({ traceparent: `00-${TRACE_ID}-${'cd'.repeat(8)}-${flags}` });

function tracing(ratio: number, followsParent = true) {
  const exporter = new InMemorySpanExporter();
  const tracer = new SdkTracer(
    { ratio, followsParent },
    {
      processor: new SimpleSpanProcessor({ exporter }),
      resource: emptyResource(),
      spanLimits: { attributeCountLimit: 3, attributeValueLengthLimit: 8 },
    },
  );
  return { tracer, spans: () => exporter.getFinishedSpans() };
}

async function served(ratio: number, path: string) {
  const { tracer, spans } = tracing(ratio);
  const answered = Promise.withResolvers<IncomingMessage>();
  const server = createServer((request, response) => {
    traceRequest(tracer, request, response);
    response.writeHead(503).end();
    response.on('close', () => answered.resolve(request));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  await fetch(`http://127.0.0.1:${(server.address() as AddressInfo).port}${path}`);
  const { rawHeaders } = await answered.promise;
  server.close().closeAllConnections();
  return { rawHeaders, spans: spans() };
}

test.each([
  [{}, false],
  [{ OTEL_EXPORTER_OTLP_ENDPOINT: '' }, false],
  [ENDPOINT, true],
  [{ OTEL_TRACES_EXPORTER: 'otlp' }, true],
  [{ ...ENDPOINT, OTEL_TRACES_EXPORTER: 'none' }, false],
  [{ ...ENDPOINT, OTEL_SDK_DISABLED: 'TRUE' }, false],
])('with %j, tracing is wanted: %s', (env, expected) => {
  expect(isTracingWanted(env)).toBe(expected);
});

test.each([
  [{ OTEL_EXPORTER_OTLP_PROTOCOL: 'grpc' }, 'http/protobuf'],
  [{ OTEL_EXPORTER_OTLP_ENDPOINT: 'jaeger:4318' }, 'begins with http://'],
  [{ OTEL_TRACES_EXPORTER: 'zipkin' }, 'only otlp'],
])('%j is explained', (env, advice) => {
  expect(whyNoExport(env, 'TRACES')).toContain(advice);
});

test.each([
  ['parentbased_traceidratio', '0.1', { ratio: 0.1, followsParent: true }, 0],
  ['always_off', '', { ratio: 0, followsParent: false }, 0],
  ['traceidratio', '10%', { ratio: 1, followsParent: false }, 1],
  ['', '0.1', { ratio: 1, followsParent: true }, 1],
  ['xray', '', { ratio: 1, followsParent: true }, 1],
])('sampler "%s" with "%s" gives %j and %i warnings', (name, argument, expected, count) => {
  const warnings: string[] = [];
  const env = { OTEL_TRACES_SAMPLER: name, OTEL_TRACES_SAMPLER_ARG: argument };
  expect([samplingOf(env, (text) => warnings.push(text)), warnings.length]).toEqual([expected, count]);
});

test('the decision of the caller holds, unless the sampler ignores parents or the header is invalid', () => {
  const span = tracing(0).tracer.start('a', 'server', { ...parent('01'), tracestate: 'shop=1' });
  expect(span?.headers()).toEqual({ traceparent: `00-${TRACE_ID}-${span?.spanId}-01`, tracestate: 'shop=1' });
  expect(tracing(1).tracer.start('a', 'server', parent('00'))).toBeNull();
  expect(tracing(0, false).tracer.start('a', 'server', parent('01'))).toBeNull();
  expect(tracing(0).tracer.start('a', 'server', parent('zz'))).toBeNull();
});

test('services that sample by ratio alone record the traces that the first one has chosen', () => {
  const [first, second] = [tracing(0.1, false).tracer, tracing(0.1, false).tracer];
  const chosen = Array.from({ length: 2000 }, () => first.start('a', 'client')).filter((span) => span !== null);
  expect(new Set(chosen.map((span) => second.start('b', 'server', span.headers()) !== null))).toEqual(new Set([true]));
});

test('the span of a request has its path and status, but not its query', async () => {
  const {
    spans: [span],
  } = await served(1, '/login?code=secret');
  expect(span?.attributes).toEqual({
    'http.request.method': 'GET',
    'url.path': '/login',
    'http.response.status_code': 503,
  });
  expect(span?.status.message).toBe('status 503');
});

test('a span keeps to the limits of attributes, and does not change after its end', () => {
  const { tracer, spans } = tracing(1);
  const span = tracer.start('a', 'internal')!;
  span.set({ a: '0123456789', absent: undefined, b: 0, c: false, d: 1 }).set({ b: 2 }).end();
  span.set({ b: 3 }).rename('late').end('late');
  expect(spans()).toMatchObject([{ name: 'a', droppedAttributesCount: 1, status: { code: 0 } }]);
  expect(spans()[0]?.attributes).toStrictEqual({ a: '01234567', b: 2, c: false });
});

test('a child lies within its parent, in wall time', () => {
  const { tracer, spans } = tracing(1);
  const span = tracer.start('a', 'server')!;
  span.child('b', 'client').end();
  span.end();
  const [inner, outer] = spans();
  const times = [outer!.startTime, inner!.startTime, inner!.endTime, outer!.endTime];
  expect(times).toEqual(times.toSorted((one, other) => one[0] - other[0] || one[1] - other[1]));
  expect(Math.abs(outer!.startTime[0] - Date.now() / 1000)).toBeLessThan(600);
});

test('health checks are not traced', async () => {
  expect((await served(1, '/health/ready')).spans).toEqual([]);
});

test('a request that is not sampled leaves that decision to the next service', async () => {
  const { rawHeaders } = await served(0, '/');
  expect(rawHeaders.join()).not.toMatch(/traceparent/);
});

test('a failed call for a batch appears in each of its traces', async () => {
  const { tracer, spans } = tracing(1);
  const batch = [tracer.start('a', 'consumer')!, tracer.start('b', 'consumer')!];
  await expect(endAfter(batch, () => inSpan('INSERT', {}, () => Promise.reject(new Error('full'))))).rejects.toThrow(
    'full',
  );
  expect(spans().filter(({ name }) => name === 'INSERT')).toMatchObject(
    batch.map(({ spanId }) => ({ parentSpanContext: { spanId }, status: { message: 'full' } })),
  );
});

test('log lines have the ids of a span until it ends', async () => {
  const lines: object[] = [];
  const onLine = (line: string) => void lines.push(JSON.parse(line) as object);
  const { logger, close } = createLogging({
    service: 's',
    nodeId: 'n',
    level: 'info',
    format: 'json',
    fd: openSync(devNull, 'w'),
    onLine,
  });
  const span = tracing(1).tracer.start('a', 'internal')!;
  await withSpans([span], async () => {
    await new Promise(setImmediate);
    logger.info('during');
    activeSpan()?.end();
    logger.info('after');
  });
  await close();
  expect(lines[0]).toMatchObject({ trace_id: span.traceId, span_id: span.spanId });
  expect(lines[1]).not.toHaveProperty('trace_id');
});
