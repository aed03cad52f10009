/**
 * Message framing. Packets, from the outside in: label, encryption, checksum, compression, compound message. Streams:
 * label, encryption with its length, compression.
 */
import { crc32 } from 'node:zlib';
import type { Message } from '@muster/gossip';
import { Fields } from './fields.js';
import { compress, expand } from './lzw.js';
import { type KeyRing, SEAL_BYTES } from './key-ring.js';
import { decodeMessage, encodeMessage, TYPE } from './messages.js';
import { ForeignError, Packer, WireError } from './msgpack.js';

export interface Secrecy {
  /** Null: nothing is encrypted, and encrypted input is unreadable. */
  readonly keys: KeyRing | null;
  /** Keeps clusters apart that share a network; empty is none. */
  readonly label: string;
}

/** Upper bound of a UDP packet. */
const PACKET_BYTES_MAX = 65_536;
/** Size limit of a stream message, also after decompression. */
export const STREAM_BYTES_MAX = 20 * 1024 * 1024;
const LABEL_BYTES_MAX = 255;
const MESSAGES_MAX = 255;

/** Caches encodings, because a message is sent many times. */
const encoded = new WeakMap<Message, Buffer>();
export function bytesOf(message: Message): Buffer {
  let bytes = encoded.get(message);
  if (bytes === undefined) encoded.set(message, (bytes = encodeMessage(message)));
  return bytes;
}

export function encodePacket(messages: readonly Message[], isChecked: boolean, { keys, label }: Secrecy): Buffer {
  const bodies = messages.slice(0, MESSAGES_MAX).map(bytesOf);
  const [only] = bodies;
  let packet = bodies.length === 1 && only !== undefined ? only : compound(bodies);
  if (isChecked && keys === null) {
    const head = Buffer.allocUnsafe(5);
    head.writeUInt8(TYPE.checksum);
    head.writeUInt32BE(crc32(packet), 1);
    packet = Buffer.concat([head, packet]);
  }
  if (keys !== null) packet = keys.seal(packet, Buffer.from(label));
  return label === '' ? packet : Buffer.concat([labelHead(label), packet]);
}

function compound(bodies: readonly Buffer[]): Buffer {
  const head = Buffer.allocUnsafe(2 + 2 * bodies.length);
  head.writeUInt8(TYPE.compound);
  head.writeUInt8(bodies.length, 1);
  for (const [at, body] of bodies.entries()) head.writeUInt16BE(body.length, 2 + 2 * at);
  return Buffer.concat([head, ...bodies]);
}

const labelHead = (label: string): Buffer => {
  const text = Buffer.from(label);
  return Buffer.concat([Buffer.of(TYPE.label, text.length), text]);
};

export function checkLabel(label: string): string {
  if (Buffer.byteLength(label) <= LABEL_BYTES_MAX) return label;
  throw new RangeError(`the label has more than ${LABEL_BYTES_MAX} bytes`);
}

export interface Opened {
  readonly messages: readonly Message[];
  /** The error of the first invalid message. Valid ones are still returned. */
  readonly problem: WireError | null;
}

/** Throws `WireError` for a packet of which nothing can be read. */
export function decodePacket(packet: Buffer, secrecy: Secrecy): Opened {
  let bytes: Buffer = withoutLabel(packet, secrecy.label);
  if (secrecy.keys !== null) bytes = secrecy.keys.open(bytes, Buffer.from(secrecy.label));
  if (bytes[0] === TYPE.checksum) {
    if (bytes.length < 5 || bytes.readUInt32BE(1) !== crc32(bytes.subarray(5)))
      throw new WireError('its checksum is wrong');
    bytes = bytes.subarray(5);
  }
  if (bytes[0] === TYPE.compressed) bytes = uncompressed(bytes, PACKET_BYTES_MAX);
  const messages: Message[] = [];
  let problem: WireError | null = null;
  for (const body of bytes[0] === TYPE.compound ? parts(bytes) : [bytes]) {
    try {
      const message = decodeMessage(body);
      if (message !== null) messages.push(message);
    } catch (error) {
      if (!(error instanceof WireError)) throw error;
      problem ??= error;
    }
  }
  return { messages, problem };
}

/** Strips the label. Throws if it is not ours. */
export function withoutLabel(bytes: Buffer, label: string): Buffer {
  const isLabelled = bytes[0] === TYPE.label;
  const end = isLabelled ? 2 + (bytes[1] ?? 0) : 0;
  const theirs = bytes.subarray(isLabelled ? 2 : 0, end).toString();
  if (theirs === label) return bytes.subarray(end);
  throw new ForeignError(`it has the label '${theirs}', and ours is '${label}'`);
}

function parts(bytes: Buffer): Buffer[] {
  const count = bytes[1] ?? 0;
  let at = 2 + 2 * count;
  if (bytes.length < at) throw new WireError('a compound message is truncated');
  return Array.from({ length: count }, (_, index) => {
    const length = bytes.readUInt16BE(2 + 2 * index);
    at += length;
    if (at > bytes.length) throw new WireError('a compound message is truncated');
    return bytes.subarray(at - length, at);
  });
}

/** `bytes` begin with the type. */
export function uncompressed(bytes: Buffer, bytesMax: number): Buffer {
  const fields = Fields.of(bytes.subarray(1));
  if (fields.uint('Algo') !== 0) throw new WireError(`compressed in way ${fields.uint('Algo')}`);
  return expand(fields.bytes('Buf', bytesMax), bytesMax);
}

export function encodeStream(message: Buffer, { keys, label }: Secrecy): Buffer {
  let bytes: Buffer = Buffer.concat([Buffer.of(TYPE.compressed), Packer.pack({ Algo: 0, Buf: compress(message) })]);
  if (bytes.length >= message.length) bytes = message;
  const head = label === '' ? Buffer.alloc(0) : labelHead(label);
  if (keys === null) return Buffer.concat([head, bytes]);
  const sealed = Buffer.allocUnsafe(5);
  sealed.writeUInt8(TYPE.encrypted);
  sealed.writeUInt32BE(bytes.length + SEAL_BYTES, 1);
  return Buffer.concat([head, sealed, keys.seal(bytes, Buffer.concat([sealed, Buffer.from(label)]))]);
}
