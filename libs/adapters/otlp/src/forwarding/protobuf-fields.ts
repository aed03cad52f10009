/** Reads single fields of a small protobuf message. Malformed bytes make these functions throw. */
import protobuf from 'protobufjs/minimal.js';

const WIRE_TYPE = { varint: 0, bytes: 2 };

export const messagesAt = (message: Uint8Array, field: number): Uint8Array[] =>
  valuesAt(message, field, WIRE_TYPE.bytes, (reader) => reader.bytes());

export const numberAt = (message: Uint8Array, field: number): number =>
  valuesAt(message, field, WIRE_TYPE.varint, (reader) => reader.uint32())[0] ?? 0;

function valuesAt<T>(message: Uint8Array, field: number, wireType: number, read: (reader: protobuf.Reader) => T): T[] {
  const reader = protobuf.Reader.create(message);
  const values: T[] = [];
  while (reader.pos < reader.len) {
    const tag = reader.uint32();
    if (tag >>> 3 === field && (tag & 7) === wireType) values.push(read(reader));
    else reader.skipType(tag & 7);
  }
  return values;
}
