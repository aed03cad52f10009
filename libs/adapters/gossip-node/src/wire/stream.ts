/**
 * Assembles one message from the chunks of a stream. Neither side closes the stream after it, so its end must be found
 * by parsing. Complete values are not scanned again for each chunk.
 */
import type { Knowledge, Message } from '@muster/gossip';
import { encodeStream, type Secrecy, STREAM_BYTES_MAX, uncompressed, withoutLabel } from './envelope.js';
import { Fields } from './fields.js';
import { decodeKnowledge, encodeKnowledge } from './knowledge.js';
import { decodeMessage, encodeMessage, TYPE } from './messages.js';
import { EndOfInput, ForeignError, Unpacker, WireError } from './msgpack.js';

export type StreamMessage =
  | { readonly kind: 'knowledge'; readonly knowledge: Knowledge }
  | { readonly kind: 'message'; readonly message: Message }
  /** An error reported by the other side. */
  | { readonly kind: 'error'; readonly text: string };

export const encodeExchange = (knowledge: Knowledge, secrecy: Secrecy): Buffer =>
  encodeStream(encodeKnowledge(knowledge), secrecy);
export const encodeOnStream = (message: Message, secrecy: Secrecy): Buffer =>
  encodeStream(encodeMessage(message), secrecy);

export class StreamReader {
  private buffer = Buffer.alloc(0);
  private length = 0;
  /** Where the message begins, after the label; -1 while that is not known. */
  private start = -1;
  /** End offset of the complete values so far, and the number still expected. */
  private measured = 0;
  private valuesLeft = 1;
  private bytesAfter = 0;

  constructor(private readonly secrecy: Secrecy) {}

  /** Size of the buffer. */
  get bytes(): number {
    return this.buffer.length;
  }

  /** Null until the message is complete. Throws `WireError`. */
  take(piece: Buffer): StreamMessage | null {
    this.add(piece);
    const all = this.buffer.subarray(0, this.length);
    if (this.start < 0 && !this.isLabelRead(all)) return null;
    const type = all[this.start];
    if (type === undefined) return null;
    if (this.secrecy.keys === null) {
      if (type === TYPE.encrypted) throw new ForeignError('it is encrypted, and we have no key');
      return this.isWhole(all, type) ? decode(all.subarray(this.start)) : null;
    }
    if (type !== TYPE.encrypted) throw new ForeignError('it is not encrypted');
    const head = all.subarray(this.start, this.start + 5);
    if (head.length < 5) return null;
    const sealedBytes = head.readUInt32BE(1);
    if (sealedBytes > STREAM_BYTES_MAX) throw new WireError(`it announces ${sealedBytes} bytes`);
    if (all.length < this.start + 5 + sealedBytes) return null;
    const sealed = all.subarray(this.start + 5, this.start + 5 + sealedBytes);
    return decode(this.secrecy.keys.open(sealed, Buffer.concat([head, Buffer.from(this.secrecy.label)])));
  }

  private add(piece: Buffer): void {
    const wanted = this.length + piece.length;
    if (wanted > STREAM_BYTES_MAX) throw new WireError(`it has more than ${STREAM_BYTES_MAX} bytes`);
    if (wanted > this.buffer.length) {
      const larger = Buffer.allocUnsafe(Math.max(wanted, Math.min(2 * this.buffer.length, STREAM_BYTES_MAX)));
      larger.set(this.buffer.subarray(0, this.length));
      this.buffer = larger;
    }
    this.buffer.set(piece, this.length);
    this.length = wanted;
  }

  private isLabelRead(all: Buffer): boolean {
    const labelEnd = all[0] === TYPE.label ? 2 + (all[1] ?? 0) : 0;
    if (all.length === 0 || (all[0] === TYPE.label && all.length < Math.max(2, labelEnd))) return false;
    withoutLabel(all, this.secrecy.label);
    this.start = labelEnd;
    this.measured = this.start + 1;
    return true;
  }

  /** A message is one value, except an exchange: a header, a value per node, then `UserStateLen` bytes. */
  private isWhole(all: Buffer, type: number): boolean {
    const unpacker = new Unpacker(all, this.measured);
    try {
      for (; this.valuesLeft > 0; this.valuesLeft -= 1) {
        const value = unpacker.next();
        if (type === TYPE.exchange && this.measured === this.start + 1) {
          const header = new Fields(value);
          this.valuesLeft += header.uint('Nodes', STREAM_BYTES_MAX);
          this.bytesAfter = header.uint('UserStateLen', STREAM_BYTES_MAX);
        }
        this.measured = unpacker.at;
      }
    } catch (error) {
      if (error instanceof EndOfInput) return false;
      throw error;
    }
    return all.length >= this.measured + this.bytesAfter;
  }
}

function decode(bytes: Buffer): StreamMessage {
  const plain = bytes[0] === TYPE.compressed ? uncompressed(bytes, STREAM_BYTES_MAX) : bytes;
  if (plain[0] === TYPE.exchange) return { kind: 'knowledge', knowledge: decodeKnowledge(plain.subarray(1)) };
  if (plain[0] === TYPE.error) return { kind: 'error', text: Fields.of(plain.subarray(1)).text('Error', 4096) };
  if (plain[0] === TYPE.user) throw new WireError('a message for users on a stream, which serf does not send');
  const message = decodeMessage(plain);
  if (message === null) throw new WireError('a message of no use');
  return { kind: 'message', message };
}
