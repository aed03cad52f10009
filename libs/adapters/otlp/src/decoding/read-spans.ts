/** Reads the spans of an OTLP `ExportTraceServiceRequest`. Unknown fields are ignored, as OTLP requires. Pure. */
import { messageOf } from '@muster/base';
import type { Span, SpanAttributes, SpanEvent } from '@muster/contracts';
import { OTLP_LIMITS } from '../limits.js';
import { OtlpRefusal } from '../refusal.js';
import { type Encoding, openRequest } from './open-request.js';
import { type Fields, isObject, listIn, objectIn } from './part.js';

/** The kinds by their numbers. An unspecified or unknown kind counts as internal. */
const KINDS = ['internal', 'internal', 'server', 'client', 'producer', 'consumer'] as const;
const STATUS_ERROR = 2;
/** Two bits of a span's flags say whether it is known where its parent is, and whether that is another process. */
const PARENT_FLAGS = { mask: 0x3_00, local: 0x1_00 };
const NO_ATTRIBUTES: SpanAttributes = new Map();

/** Throws an `OtlpRefusal`, and nothing else, if the bytes are not such a request or exceed a limit. */
export const decodeSpans = (encoding: Encoding, bytes: Buffer): Span[] =>
  [...readSpans(encoding, bytes)].filter((span) => span !== null);

/** Like `decodeSpans`, but yields each span, and null for each resource and scope, so that the caller can pause. */
export function* readSpans(encoding: Encoding, bytes: Buffer): Generator<Span | null> {
  const [countResource, countScope, countSpan] = [counter('resources'), counter('scopes'), counter('spans')];
  try {
    for (const ofResource of openRequest('traces', encoding, bytes).parts) {
      countResource();
      yield null;
      const resource = attributesOf(objectIn(ofResource.fields, 'resource'));
      for (const ofScope of ofResource.parts) {
        countScope();
        yield null;
        const scope = textIn(objectIn(ofScope.fields, 'scope'), 'name');
        for (const { fields } of ofScope.parts) {
          countSpan();
          yield spanOf(fields, resource, scope);
        }
      }
    }
  } catch (error) {
    if (error instanceof OtlpRefusal) throw error;
    throw new OtlpRefusal('undecodable', `the body cannot be read as OTLP traces in ${encoding}: ${messageOf(error)}`);
  }
}

function counter(what: string): () => void {
  let count = 0;
  return () => {
    if (++count > OTLP_LIMITS.spansMax)
      throw new OtlpRefusal(
        'tooLarge',
        `the request has more than ${OTLP_LIMITS.spansMax} ${what}: send smaller batches`,
      );
  };
}

function spanOf(span: Fields, resource: SpanAttributes, scope: string): Span {
  const status = objectIn(span, 'status');
  return {
    resource,
    scope,
    traceId: idIn(span, 'traceId'),
    id: idIn(span, 'spanId'),
    parentId: idIn(span, 'parentSpanId'),
    ...((numberIn(span, 'flags') & PARENT_FLAGS.mask) === PARENT_FLAGS.local && { isParentLocal: true }),
    traceState: textIn(span, 'traceState'),
    name: textIn(span, 'name'),
    kind: KINDS[numberIn(span, 'kind')] ?? 'internal',
    startUnixMs: numberIn(span, 'startTimeUnixNano') / 1e6,
    endUnixMs: numberIn(span, 'endTimeUnixNano') / 1e6,
    attributes: attributesOf(span),
    events: listIn(span, 'events').slice(-OTLP_LIMITS.eventsMax).map(eventOf),
    hasError: numberIn(status, 'code') === STATUS_ERROR,
    statusMessage: textIn(status, 'message'),
  };
}

const eventOf = (event: Fields): SpanEvent => ({ name: textIn(event, 'name'), attributes: attributesOf(event) });

function attributesOf(owner: Fields): SpanAttributes {
  const pairs = listIn(owner, 'attributes');
  if (pairs.length === 0) return NO_ATTRIBUTES;
  const attributes = new Map<string, string | number | boolean>();
  for (const pair of pairs) {
    if (attributes.size === OTLP_LIMITS.attributesMax) break;
    const value = valueOf(objectIn(pair, 'value'));
    if (value !== undefined) attributes.set(textIn(pair, 'key'), value);
  }
  return attributes;
}

function valueOf(value: Fields): string | number | boolean | undefined {
  const { stringValue, boolValue, intValue, doubleValue, arrayValue } = value;
  if (typeof stringValue === 'string') return stringValue;
  if (typeof boolValue === 'boolean') return boolValue;
  const number = intValue ?? doubleValue;
  if (typeof number === 'string' || typeof number === 'number') return Number(number);
  const [first] = isObject(arrayValue) ? listIn(arrayValue, 'values') : [];
  return first === undefined ? undefined : valueOf(first);
}

function textIn(owner: Fields, name: string): string {
  const text = owner[name] ?? '';
  if (typeof text !== 'string') throw new Error(`${name} must be a text`);
  return text;
}

/** JSON may hold a number of 64 bits as a text. */
function numberIn(owner: Fields, name: string): number {
  const value = owner[name] ?? 0;
  const number = typeof value === 'string' ? Number(value) : value;
  if (typeof number !== 'number' || !Number.isFinite(number)) throw new Error(`${name} must be a number`);
  return number;
}

/** An id of zeros means none. */
function idIn(span: Fields, name: string): string {
  const id = textIn(span, name);
  if (!/^[\da-f]{0,32}$/i.test(id)) throw new Error(`${name} must have up to 32 hexadecimal digits`);
  return /[^0]/.test(id) ? id.toLowerCase() : '';
}
