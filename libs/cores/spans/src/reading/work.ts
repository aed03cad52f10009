/** Reads a span of a request: its route or method, and how it has ended. */
import type { FailureClass, Span } from '@muster/contracts';
import { classOfStatus, isProbeRequest, isWaitingUrl } from '@muster/counting';
import { readHttpStatus, readText } from '../attributes.js';
import type { SpanError } from '../errors/span-error.js';
import type { GoRoutes } from './go-routes.js';
import { nameRoute } from './route.js';
import { isHousekeeping, readRpcAnswer, readRpcMethod } from './rpc.js';

/** How a span says that its work has ended. The class of a failure is that of the status alone. */
export type SpanOutcome =
  | { readonly is: 'succeeded' | 'unknown' }
  | { readonly is: 'failed'; readonly code: string | undefined; readonly class: FailureClass };

export const failedWith = (code?: string, failureClass: FailureClass = 'other'): SpanOutcome => ({
  is: 'failed',
  code,
  class: failureClass,
});

export interface WorkSpan {
  readonly name: string;
  readonly kind: 'request' | 'rpc' | 'message';
  /** The HTTP status of the answer. A message that was not refused has 200. */
  readonly status: number;
  readonly outcome: SpanOutcome;
  /** True for a stream or a long poll, whose duration says nothing about the service. */
  readonly isOpenEnded?: boolean;
  readonly topic?: string | undefined;
  /** True if the span of a message is known to show the error of its handler. */
  readonly wrapsHandler?: boolean;
}

const SWITCHING_PROTOCOLS = 101;
const OWN_CHECK = 'muster-check';
/** Only this library has its route in the name of the span. Others may put the raw path there. */
const ROUTE_IS_IN_NAME = /\/otelhttp$/;
const PYTHON_INTERCEPTOR = /opentelemetry[\\/]instrumentation[\\/]grpc[\\/]_(?:aio_)?server\.py/;
/** Under WSGI every answer has a status, so a span without one shows a handler that was ended, as at gunicorn's time limit. */
const OF_WSGI = /^opentelemetry\.instrumentation\.(?:django|falcon|flask|pyramid|wsgi)\b/;
/** These instrumentations record the status of every answer. Without one, the caller has left or the handler was ended. */
const RECORDS_STATUS = /^(?:opentelemetry\.instrumentation\.|io\.opentelemetry\.|go\.opentelemetry\.io\/)/;
const DJANGO = 'opentelemetry.instrumentation.django';

/** Django makes an internal span of a request if another span is open, such as that of WSGI or of an earlier request. */
export const isOfServer = ({ kind, scope }: Span): boolean =>
  kind === 'server' || (kind === 'internal' && scope === DJANGO);

/** True if an exception has passed by Django's instrumentation, so that only the garbage collector has ended the span. */
export const wasLeftOpen = ({ scope, attributes }: Span): boolean =>
  scope === DJANGO && readHttpStatus(attributes) === undefined;

/** Returns undefined for a span that is no work, and `unknown` for work by a protocol that is not counted. */
export function readServed(
  span: Span,
  error: SpanError | undefined,
  routes: GoRoutes,
): WorkSpan | 'unknown' | undefined {
  const { attributes } = span;
  if (readText(attributes, 'rpc') === 'grpc') return readRpc(span);
  if (readText(attributes, 'method') !== undefined) return readRequest(span, error, routes);
  return /^wss?$/.test(readText(attributes, 'scheme') ?? '') ? undefined : 'unknown';
}

function readRequest(span: Span, error: SpanError | undefined, routes: GoRoutes): WorkSpan | undefined {
  const { attributes } = span;
  const [method = '', userAgent = ''] = [readText(attributes, 'method'), readText(attributes, 'userAgent')];
  const url = readText(attributes, 'path') ?? readText(attributes, 'url')?.replace(/^\w+:\/\/[^/]*/, '');
  const [route, status] = [readText(attributes, 'route'), readHttpStatus(attributes)];
  const isProbe = userAgent === OWN_CHECK || isProbeRequest(method, url ?? route ?? '', userAgent);
  if (isProbe || status === SWITCHING_PROTOCOLS) return undefined;

  const pattern = route ?? findRouteOfGo(span, url?.split('?')[0] ?? '', status, routes);
  return {
    name: nameRoute(method, pattern),
    kind: 'request',
    status: status ?? 200,
    isOpenEnded: isWaitingUrl(url ?? ''),
    outcome: readOutcome(span, status, error),
  };
}

function readOutcome(span: Span, status: number | undefined, error: SpanError | undefined): SpanOutcome {
  if (status !== undefined && status >= 500) return failedWith(String(status), classOfStatus(status));
  if (!hasSoundStatus(span, status, error)) return failedWith(error === undefined ? 'unanswered' : undefined);
  return { is: status === undefined && RECORDS_STATUS.test(span.scope) ? 'unknown' : 'succeeded' };
}

/** Several libraries leave the default of 200 on the span of a handler that has thrown or panicked. */
function hasSoundStatus(span: Span, status: number | undefined, error: SpanError | undefined): boolean {
  const { events, hasError, scope } = span;
  const exception = events.findLast(({ name }) => name === 'exception')?.attributes;
  if (status === undefined) return !hasError && exception === undefined && !OF_WSGI.test(scope);
  if (status !== 200 || exception === undefined) return true;
  const isPanic = ROUTE_IS_IN_NAME.test(scope) && error?.class === 'bug';
  return !hasError && !isPanic && String(exception.get('exception.escaped')).toLowerCase() !== 'true';
}

function findRouteOfGo(span: Span, path: string, status: number | undefined, routes: GoRoutes): string | undefined {
  if (!ROUTE_IS_IN_NAME.test(span.scope)) return undefined;
  const mayHavePanicked = span.events.some(({ name }) => name === 'exception');
  return routes.readName(span.name, path, status !== 404) ?? (mayHavePanicked ? routes.match(path) : undefined);
}

function readRpc(span: Span): WorkSpan | undefined {
  const { attributes, hasError, startUnixMs, endUnixMs } = span;
  const method = readRpcMethod(attributes);
  const answer = readRpcAnswer(attributes, hasError, endUnixMs - startUnixMs);
  if (method === undefined || isHousekeeping(method) || answer.isCancelled) return undefined;
  const work = { name: `handler ${method}`, kind: 'rpc', isOpenEnded: answer.isStream } as const;
  const fault = answer.status === 200 && hasRaisedInPython(span) ? 'UNKNOWN' : answer.fault;
  if (fault === undefined) return { ...work, status: answer.status, outcome: { is: 'succeeded' } };
  // A stream that has served for long and is then cut off may have delivered all that its caller wanted.
  if (answer.isStream) return { ...work, status: 200, outcome: { is: 'unknown' } };
  return { ...work, status: 500, outcome: failedWith(fault, fault === 'DEADLINE_EXCEEDED' ? 'timeout' : 'other') };
}

/**
 * True if an exception has left a Python handler. Its span keeps the status OK, although gRPC then sends UNKNOWN. An
 * exception that the handler has caught and recorded itself has not passed through the instrumentation.
 */
const hasRaisedInPython = ({ events }: Span): boolean =>
  events.some(({ attributes }) => PYTHON_INTERCEPTOR.test(String(attributes.get('exception.stacktrace'))));
