/** Reads the JSON form of an OTLP `ExportLogsServiceRequest`. Unknown fields are ignored, as OTLP requires. Pure. */
import { eachLeaf, leafOf, setAttribute } from '../reader/attributes.js';
import { serviceOf } from '../reader/fields.js';
import { levelOfTelemetry, levelOfWord } from '../reader/levels.js';
import { readLine, readParsed } from '../reader/line.js';
import type { Attributes, Reading } from '../reader/reading.js';
import { type TimeContext, timeOf } from '../reader/times.js';

type Fields = Readonly<Record<string, unknown>>;

const NO_MESSAGE = '(no message)';

/** Throws an error with the reason if the request has another shape. */
export function* readRequest(request: unknown, context: TimeContext): Generator<Reading> {
  if (!isObject(request) || (!('resourceLogs' in request) && Object.keys(request).length > 0))
    throw new Error('it has no resourceLogs');
  for (const resourceLogs of listIn(request, 'resourceLogs')) {
    const resource = attributesOf(objectIn(resourceLogs, 'resource'));
    const { 'service.name': name, ...unnamed } = resource;
    const service = String(name).startsWith('unknown_service') ? undefined : serviceOf(name);
    for (const scopeLogs of listIn(resourceLogs, 'scopeLogs')) {
      const scope = objectIn(scopeLogs, 'scope');
      const ofScope = { ...attributesOf(scope), ...texts({ 'otel.scope.name': scope['name'] }) };
      for (const record of listIn(scopeLogs, 'logRecords')) {
        const reading = readRecord(record, context);
        const attributes = { ...(service === name ? unnamed : resource), ...ofScope, ...reading.attributes };
        yield { ...reading, service: service ?? reading.service, attributes };
      }
    }
  }
}

function readRecord(record: Fields, context: TimeContext): Reading {
  const { severityNumber, severityText, eventName, traceId, spanId } = record;
  const level = levelOfTelemetry(Number(severityNumber)) ?? levelOfWord(String(severityText));
  const body = readBody(valueOf(objectIn(record, 'body')), level === undefined, context);
  const named = texts({ 'event.name': eventName, trace_id: idOf(traceId), span_id: idOf(spanId) });
  return {
    timeUnixMs:
      unixMsOf(record['timeUnixNano'], context) ?? body.timeUnixMs ?? unixMsOf(record['observedTimeUnixNano'], context),
    level: level ?? body.level,
    service: body.service,
    message: body.message || (named['event.name'] ?? NO_MESSAGE),
    attributes: { ...body.attributes, ...attributesOf(record), ...named },
  };
}

/** A collector that follows files sends their lines unparsed, without a severity. */
function readBody(body: unknown, isUnparsed: boolean, context: TimeContext): Reading {
  if (isObject(body)) return readParsed(body, context);
  const message = String(leafOf(body) ?? '');
  return isUnparsed ? readLine(message, context) : { message, attributes: {} };
}

function unixMsOf(nanoseconds: unknown, context: TimeContext): number | undefined {
  // A double would round 19 digits, at times into the previous millisecond.
  const time = timeOf(String(nanoseconds).replace(/^(\d{13})\d{6}$/, '$1'), context);
  return typeof time === 'number' ? time : undefined;
}

/** An id of zeros means none. */
const idOf = (id: unknown): string => (typeof id === 'string' && /[^0]/.test(id) ? id.toLowerCase() : '');

/** Keeps the values that are text and not empty. */
const texts = (fields: Fields): Record<string, string> =>
  Object.fromEntries(
    Object.entries(fields).filter(
      (field): field is [string, string] => typeof field[1] === 'string' && field[1] !== '',
    ),
  );

function attributesOf(owner: Fields): Attributes {
  const attributes: Attributes = {};
  eachLeaf(mapOf(listIn(owner, 'attributes')), (name, value) => setAttribute(attributes, name, value));
  return attributes;
}

const mapOf = (pairs: readonly Fields[]): Fields =>
  Object.fromEntries(pairs.map((pair) => [String(leafOf(pair['key'])), valueOf(objectIn(pair, 'value'))]));

function valueOf(value: Fields): unknown {
  const { stringValue, boolValue, bytesValue, intValue = null, doubleValue = null, arrayValue, kvlistValue } = value;
  if (isObject(arrayValue)) return listIn(arrayValue, 'values').map(valueOf);
  if (isObject(kvlistValue)) return mapOf(listIn(kvlistValue, 'values'));
  if (intValue !== null) return Number.isSafeInteger(Number(intValue)) ? Number(intValue) : String(leafOf(intValue));
  if (doubleValue !== null) return Number(doubleValue);
  return stringValue ?? boolValue ?? bytesValue ?? null;
}

const isObject = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

function objectIn(owner: Fields, name: string): Fields {
  const value = owner[name] ?? {};
  if (!isObject(value)) throw new Error(`${name} must be an object`);
  return value;
}

function listIn(owner: Fields, name: string): readonly Fields[] {
  const list = owner[name] ?? [];
  if (!Array.isArray(list) || !list.every(isObject)) throw new Error(`${name} must be a list of objects`);
  return list;
}
