/** Describes the messages of OTLP: the fields that are used, by their numbers in OpenTelemetry's `.proto` files. Pure. */
import type protobuf from 'protobufjs/minimal.js';
import { RECORD_BYTES_MAX } from './json.js';
import type { Levels } from './part.js';

type Reader = InstanceType<typeof protobuf.Reader>;
export type Message =
  | 'request'
  | 'ofResource'
  | 'resource'
  | 'ofScope'
  | 'scope'
  | 'logRecord'
  | 'span'
  | 'event'
  | 'status'
  | 'pair'
  | 'value'
  | 'list'
  | 'map';
interface Scalar {
  readonly wireType: number;
  readonly read: (reader: Reader) => unknown;
}
type Field = readonly [name: string, type: Scalar | Message, repeated?: 'repeated'];

const [VARINT, FIXED_64, FIXED_32] = [0, 1, 5];
export const DELIMITED = 2;

const bytesAs = (encoding: BufferEncoding): Scalar => ({
  wireType: DELIMITED,
  // A value that is truncated here is refused later for its size.
  read: (reader) => (reader.bytes() as Buffer).toString(encoding, 0, RECORD_BYTES_MAX),
});
const signed = ({ low, high }: { readonly low: number; readonly high: number }): bigint =>
  (BigInt(high) << 32n) | BigInt(low >>> 0);
const TEXT = bytesAs('utf8');
const ID = bytesAs('hex');
const TIME: Scalar = { wireType: FIXED_64, read: (reader) => String(BigInt.asUintN(64, signed(reader.fixed64()))) };
const INTEGER: Scalar = { wireType: VARINT, read: (reader) => String(signed(reader.int64())) };

export const MESSAGES: Readonly<Record<Message, Readonly<Record<number, Field>>>> = {
  request: {},
  ofResource: { 1: ['resource', 'resource'] },
  resource: { 1: ['attributes', 'pair', 'repeated'] },
  ofScope: { 1: ['scope', 'scope'] },
  scope: { 1: ['name', TEXT], 3: ['attributes', 'pair', 'repeated'] },
  logRecord: {
    1: ['timeUnixNano', TIME],
    2: ['severityNumber', INTEGER],
    3: ['severityText', TEXT],
    5: ['body', 'value'],
    6: ['attributes', 'pair', 'repeated'],
    9: ['traceId', ID],
    10: ['spanId', ID],
    11: ['observedTimeUnixNano', TIME],
    12: ['eventName', TEXT],
  },
  span: {
    1: ['traceId', ID],
    2: ['spanId', ID],
    3: ['traceState', TEXT],
    4: ['parentSpanId', ID],
    5: ['name', TEXT],
    6: ['kind', INTEGER],
    7: ['startTimeUnixNano', TIME],
    8: ['endTimeUnixNano', TIME],
    9: ['attributes', 'pair', 'repeated'],
    11: ['events', 'event', 'repeated'],
    15: ['status', 'status'],
    16: ['flags', { wireType: FIXED_32, read: (reader) => reader.fixed32() }],
  },
  event: { 2: ['name', TEXT], 3: ['attributes', 'pair', 'repeated'] },
  status: { 2: ['message', TEXT], 3: ['code', INTEGER] },
  pair: { 1: ['key', TEXT], 2: ['value', 'value'] },
  value: {
    1: ['stringValue', TEXT],
    2: ['boolValue', { wireType: VARINT, read: (reader) => reader.bool() }],
    3: ['intValue', INTEGER],
    4: ['doubleValue', { wireType: FIXED_64, read: (reader) => reader.double() }],
    5: ['arrayValue', 'list'],
    6: ['kvlistValue', 'map'],
    7: ['bytesValue', bytesAs('base64')],
  },
  list: { 1: ['values', 'value', 'repeated'] },
  map: { 1: ['values', 'pair', 'repeated'] },
};

/** Requests of all signals have the same three levels. They differ in the names of these, and in their records. */
export interface RequestShape {
  readonly levels: Levels;
  readonly record: Message;
}

export const REQUESTS = {
  logs: { levels: ['resourceLogs', 'scopeLogs', 'logRecords'], record: 'logRecord' },
  traces: { levels: ['resourceSpans', 'scopeSpans', 'spans'], record: 'span' },
} as const satisfies Record<string, RequestShape>;
