/** The client span of one attempt. A request that was retried has one for each member that was tried. */
import type { Span } from '@muster/base';
import { spanOf } from '@muster/telemetry';
import type { AttemptInput, AttemptResult } from './attempt-types.js';
import type { RequestContext } from './request-context.js';

const TRACE_HEADER = /^trace(?:parent|state)$/i;

/** Null if the request is not sampled. */
export function startSpan({ context: { request, route }, member }: AttemptInput): Span | null {
  const parent = spanOf(request);
  if (parent === undefined) return null;
  parent.rename(`${request.method} ${route.prefix}`);
  return parent.child(`${request.method} ${route.service}`, 'client').set({ 'muster.member': member.nodeId });
}

/** The raw headers to forward. Those of a request that is not sampled stay as they are. */
export function tracedHeaders({ request, rawHeaders }: RequestContext, span: Span | null): readonly string[] {
  if (span === null) return rawHeaders;
  const hasTrace = request.headers['traceparent'] !== undefined || request.headers['tracestate'] !== undefined;
  const headers = hasTrace
    ? rawHeaders.filter((_, index) => !TRACE_HEADER.test(rawHeaders[index - (index % 2)] as string))
    : rawHeaders.slice();
  const ours = span.headers();
  for (const name in ours) headers.push(name, ours[name] as string);
  return headers;
}

export function endSpan(span: Span, result: AttemptResult): void {
  if (result.kind !== 'answered') return span.end('fault' in result ? result.fault : result.kind);
  const { statusCode, isWhole } = result;
  span.set({ 'http.response.status_code': statusCode });
  if (!isWhole) return span.end('the member broke off its answer');
  span.end(statusCode >= 400 ? `status ${statusCode}` : undefined);
}
