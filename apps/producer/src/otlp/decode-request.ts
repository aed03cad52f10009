/**
 * Decodes the protobuf form of an OTLP `ExportLogsServiceRequest` into its JSON form. Pure.
 *
 * A generated decoder would build millions of objects from a few megabytes. This one decodes a record at a time,
 * and stops at a limit.
 */
import { JSON_NESTING_MAX } from '@muster/contracts';
import protobuf from 'protobufjs/minimal.js';
import { RECORD_BYTES_MAX, RECORD_VALUES_MAX } from '../reader/json.js';
import type { Part } from './read-request.js';

type Reader = InstanceType<typeof protobuf.Reader>;
type Message =
  | 'request'
  | 'resourceLogs'
  | 'resource'
  | 'scopeLogs'
  | 'scope'
  | 'record'
  | 'pair'
  | 'value'
  | 'list'
  | 'map';
interface Scalar {
  readonly wireType: number;
  readonly read: (reader: Reader) => unknown;
}
type Field = readonly [name: string, type: Scalar | Message, repeated?: 'repeated'];

const [VARINT, FIXED_64, DELIMITED] = [0, 1, 2];

const bytesAs = (encoding: BufferEncoding): Scalar => ({
  wireType: DELIMITED,
  // A value that is truncated here is refused later for its size.
  read: (reader) => (reader.bytes() as Buffer).toString(encoding, 0, RECORD_BYTES_MAX),
});
const digits = ({ low, high }: { readonly low: number; readonly high: number }): string =>
  String((BigInt(high) << 32n) | BigInt(low >>> 0));
const TEXT = bytesAs('utf8');
const TIME: Scalar = { wireType: FIXED_64, read: (reader) => digits(reader.fixed64()) };
const INTEGER: Scalar = { wireType: VARINT, read: (reader) => digits(reader.int64()) };

/** The fields that are used, by their numbers in `logs.proto` and `common.proto`. */
const MESSAGES: Readonly<Record<Message, Readonly<Record<number, Field>>>> = {
  request: {},
  resourceLogs: { 1: ['resource', 'resource'] },
  resource: { 1: ['attributes', 'pair', 'repeated'] },
  scopeLogs: { 1: ['scope', 'scope'] },
  scope: { 1: ['name', TEXT], 3: ['attributes', 'pair', 'repeated'] },
  record: {
    1: ['timeUnixNano', TIME],
    2: ['severityNumber', INTEGER],
    3: ['severityText', TEXT],
    5: ['body', 'value'],
    6: ['attributes', 'pair', 'repeated'],
    9: ['traceId', bytesAs('hex')],
    10: ['spanId', bytesAs('hex')],
    11: ['observedTimeUnixNano', TIME],
    12: ['eventName', TEXT],
  },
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

/** The repeated field that leads from each message to the next level. */
const NEXT: Partial<Record<Message, readonly [number: number, message: Message]>> = {
  request: [1, 'resourceLogs'],
  resourceLogs: [2, 'scopeLogs'],
  scopeLogs: [2, 'record'],
};

/** Throws an error with the reason if the bytes are not such a request; also later, while its parts are read. */
export const decodeRequest = (bytes: Buffer): Part => partOf('request', bytes);

const partOf = (message: Message, bytes: Buffer): Part => ({
  fields: fieldsOf(message, bytes),
  parts: partsOf(message, bytes),
});

function* partsOf(message: Message, bytes: Buffer): Generator<Part> {
  const next = NEXT[message];
  if (next === undefined) return;
  const reader = protobuf.Reader.create(bytes);
  while (reader.pos < bytes.length) {
    const tag = reader.uint32();
    if (tag >>> 3 !== next[0]) reader.skipType(tag & 7);
    else if ((tag & 7) === DELIMITED) yield partOf(next[1], reader.bytes() as Buffer);
    else throw new Error(`${next[1]} has the wrong type`);
  }
}

function fieldsOf(outermost: Message, bytes: Buffer): Record<string, unknown> {
  const reader = protobuf.Reader.create(bytes);
  let [fields, skippedBytes] = [0, 0];
  const decode = (message: Message, length: number, depth: number): Record<string, unknown> => {
    if (depth > JSON_NESTING_MAX) throw new Error(`it is nested more than ${JSON_NESTING_MAX} levels deep`);
    const end = reader.pos + length;
    const decoded: Record<string, unknown> = {};
    while (reader.pos < end) {
      const from = reader.pos;
      const tag = reader.uint32();
      const field = MESSAGES[message][tag >>> 3];
      if (field === undefined) {
        reader.skipType(tag & 7);
        skippedBytes += reader.pos - from;
        continue;
      }
      if (++fields > RECORD_VALUES_MAX) throw new Error(`a record has more than ${RECORD_VALUES_MAX} fields`);
      const [name, type, repeated] = field;
      if ((tag & 7) !== (typeof type === 'string' ? DELIMITED : type.wireType))
        throw new Error(`${name} has the wrong type`);
      const value = typeof type === 'string' ? decode(type, reader.uint32(), depth + 1) : type.read(reader);
      if (reader.pos - skippedBytes > RECORD_BYTES_MAX)
        throw new Error(`a record has more than ${RECORD_BYTES_MAX} bytes`);
      if (repeated === undefined) decoded[name] = value;
      else ((decoded[name] ??= []) as unknown[]).push(value);
    }
    if (reader.pos > end) throw new Error('a field is longer than its message');
    return decoded;
  };
  return decode(outermost, bytes.length, 1);
}
