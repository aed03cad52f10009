/**
 * Decodes the protobuf form of an OTLP `ExportLogsServiceRequest` into its JSON form. Pure.
 *
 * A generated decoder would build millions of objects from a few megabytes. This one stops at a limit.
 */
import { JSON_NESTING_MAX } from '@muster/contracts';
import protobuf from 'protobufjs/minimal.js';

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

const FIELDS_MAX = 1_000_000;
const [VARINT, FIXED_64, DELIMITED] = [0, 1, 2];

const bytesAs = (encoding: BufferEncoding): Scalar => ({
  wireType: DELIMITED,
  read: (reader) => (reader.bytes() as Buffer).toString(encoding),
});
const digits = ({ low, high }: { readonly low: number; readonly high: number }): string =>
  String((BigInt(high) << 32n) | BigInt(low >>> 0));
const TEXT = bytesAs('utf8');
const TIME: Scalar = { wireType: FIXED_64, read: (reader) => digits(reader.fixed64()) };
const INTEGER: Scalar = { wireType: VARINT, read: (reader) => digits(reader.int64()) };

/** The fields that are used, by their numbers in `logs.proto` and `common.proto`. */
const MESSAGES: Readonly<Record<Message, Readonly<Record<number, Field>>>> = {
  request: { 1: ['resourceLogs', 'resourceLogs', 'repeated'] },
  resourceLogs: { 1: ['resource', 'resource'], 2: ['scopeLogs', 'scopeLogs', 'repeated'] },
  resource: { 1: ['attributes', 'pair', 'repeated'] },
  scopeLogs: { 1: ['scope', 'scope'], 2: ['logRecords', 'record', 'repeated'] },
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

/** Throws an error with the reason if the bytes are not such a request. */
export function decodeRequest(bytes: Buffer): unknown {
  const reader = protobuf.Reader.create(bytes);
  let fields = 0;
  const decode = (message: Message, length: number, depth: number): object => {
    if (depth > JSON_NESTING_MAX) throw new Error(`it is nested more than ${JSON_NESTING_MAX} levels deep`);
    const end = reader.pos + length;
    const decoded: Record<string, unknown> = {};
    while (reader.pos < end) {
      if (++fields > FIELDS_MAX) throw new Error(`it has more than ${FIELDS_MAX} fields; send smaller batches`);
      const tag = reader.uint32();
      const field = MESSAGES[message][tag >>> 3];
      if (field === undefined) {
        reader.skipType(tag & 7);
        continue;
      }
      const [name, type, repeated] = field;
      if ((tag & 7) !== (typeof type === 'string' ? DELIMITED : type.wireType))
        throw new Error(`${name} has the wrong type`);
      const value = typeof type === 'string' ? decode(type, reader.uint32(), depth + 1) : type.read(reader);
      if (repeated === undefined) decoded[name] = value;
      else ((decoded[name] ??= []) as unknown[]).push(value);
    }
    if (reader.pos > end) throw new Error('a field is longer than its message');
    return decoded;
  };
  return decode('request', bytes.length, 1);
}
