/** Turns a carrier into an export of OTLP in JSON, with a customer's words wherever the carrier leaves room. */
import { randomBytes } from 'node:crypto';
import { addressOf } from './clients.js';
import type { Customer } from './customers.js';
import { sentence, type SpanCarrier, type SpanDraft, valuesOf } from './span-carriers.js';

const KINDS = { internal: 1, server: 2, client: 3, producer: 4, consumer: 5 };
const STATUS_ERROR = 2;

const listOf = (attributes: object): object[] =>
  Object.entries(attributes)
    .filter(([, value]) => value !== '')
    .map(([key, value]: [string, unknown]) => ({
      key,
      value: typeof value === 'number' ? { intValue: value } : { stringValue: value },
    }));

const idOf = (bytes: number): string => randomBytes(bytes).toString('hex');

function scopeSpansOf(draft: SpanDraft, customer: Customer, ids: object): object {
  const exception = Object.entries(draft.exception ?? {}).map(([key, value]) => [`exception.${key}`, value] as const);
  const span = {
    ...ids,
    traceState: `user=${customer.name}`,
    name: draft.name ?? sentence(customer),
    kind: KINDS[draft.kind],
    startTimeUnixNano: `${Date.now() - 5}000000`,
    endTimeUnixNano: `${Date.now()}000000`,
    attributes: listOf({ ...valuesOf(customer), ...draft.attributes }),
    events: [
      { name: sentence(customer), attributes: listOf(valuesOf(customer)) },
      ...(exception.length > 0 ? [{ name: 'exception', attributes: listOf(Object.fromEntries(exception)) }] : []),
    ],
    status: { code: STATUS_ERROR, message: draft.statusMessage ?? sentence(customer) },
  };
  return { scope: { name: draft.scope ?? 'shop' }, spans: [span] };
}

export function exportOf(carrier: SpanCarrier, customer: Customer, route: string): string {
  const { kind = 'server', attributes, ...rest } = carrier.work?.(customer) ?? {};
  // A client chooses the header `Host`, from which a server's span has its own address.
  const host = { 'server.address': customer.name, 'http.host': customer.name, 'net.host.name': customer.name };
  const request = {
    ...host,
    'client.address': addressOf(customer.street),
    'http.request.method': 'GET',
    'http.route': route,
    'http.response.status_code': 500,
  };
  const work = { ...rest, kind, attributes: { ...(kind === 'server' && request), ...attributes } };
  const [traceId, workId, innerId] = [idOf(16), idOf(8), idOf(8)];
  const call = carrier.call?.(customer);
  const scopeSpans = [
    ...(call ? [scopeSpansOf(call, customer, { traceId, spanId: idOf(8), parentSpanId: innerId })] : []),
    ...(call ? [scopeSpansOf({ kind: 'internal' }, customer, { traceId, spanId: innerId, parentSpanId: workId })] : []),
    scopeSpansOf(work, customer, { traceId, spanId: workId }),
  ];
  const resource = { attributes: listOf({ ...valuesOf(customer), 'telemetry.sdk.language': carrier.language }) };
  return JSON.stringify({ resourceSpans: [{ resource, scopeSpans }] });
}
