/** The server span of an HTTP request. It holds no query, header or body, because they may contain secrets. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { pathOf, type Span, type Tracer, withSpans } from '@muster/base';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';

const POLLED = /^\/(?:health|metrics)(?:$|[/?])/;
const spans = new WeakMap<IncomingMessage, Span>();

/** Undefined unless the request is sampled. */
export const spanOf = (request: IncomingMessage): Span | undefined => spans.get(request);

/** The span is not made active here: that would slow every callback of the proxy, which asks `spanOf`. */
export function traceRequest(tracer: Tracer, request: IncomingMessage, response: ServerResponse): void {
  const { method = '', url = '/' } = request;
  if (POLLED.test(url)) return;
  const span = tracer.start(method, 'server', request.headers);
  // A request that is not sampled gets no header, which would keep its member from making the spans that Muster counts.
  if (span === null) return;
  spans.set(request, span);
  span.set({ 'http.request.method': method, 'url.path': pathOf(url) });
  response.on('close', () => {
    spans.delete(request);
    if (!response.headersSent) return span.end('the client went away before the answer');
    const { statusCode } = response;
    span.set({ 'http.response.status_code': statusCode }).end(statusCode >= 500 ? `status ${statusCode}` : undefined);
  });
}

/** Names spans after their routes, and makes them active for their handlers. */
export function traceRoutes(app: NestFastifyApplication): void {
  app
    .getHttpAdapter()
    .getInstance()
    .addHook('preHandler', (request, _reply, done) => {
      const span = spanOf(request.raw);
      if (span === undefined) return done();
      const { url } = request.routeOptions;
      if (url !== undefined) span.rename(`${request.method} ${url}`).set({ 'http.route': url });
      withSpans([span], done);
    });
}
