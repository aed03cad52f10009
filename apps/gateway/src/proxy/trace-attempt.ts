/** The client span of one attempt. A request that was retried has one for each member that was tried. */
import type { Span } from '@muster/base';
import { spanOf } from '@muster/observability';
import type { Attempt, AttemptInput, AttemptResult } from './attempt.js';

const TRACE_HEADER = /^trace(?:parent|state)$/i;

/** Returns the raw headers to forward. Those of a request that is not sampled stay as they are. */
export function traceAttempt({ passage, member }: AttemptInput, attempt: Attempt): readonly string[] {
  const { request, rawHeaders, route } = passage;
  const parent = spanOf(request);
  if (parent === undefined) return rawHeaders;
  parent.rename(`${request.method} ${route.prefix}`);
  const span = parent.child(`${request.method} ${route.service}`, 'client').set({ 'muster.member': member.nodeId });
  void attempt.result.then((result) => end(span, result));
  const hasTrace = request.headers['traceparent'] !== undefined || request.headers['tracestate'] !== undefined;
  const headers = hasTrace
    ? rawHeaders.filter((_, index) => !TRACE_HEADER.test(rawHeaders[index - (index % 2)] as string))
    : rawHeaders.slice();
  const ours = span.headers();
  for (const name in ours) headers.push(name, ours[name] as string);
  return headers;
}

function end(span: Span, result: AttemptResult): void {
  if (result.kind !== 'answered') return span.end('fault' in result ? result.fault : result.kind);
  const { statusCode, isWhole } = result;
  span.set({ 'http.response.status_code': statusCode });
  if (!isWhole) return span.end('the member broke off its answer');
  span.end(statusCode >= 400 ? `status ${statusCode}` : undefined);
}
