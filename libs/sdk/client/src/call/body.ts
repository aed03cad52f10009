/**
 * A request body. A buffered body can be resent. A stream can be read only once, so it stays untouched until an
 * instance accepts the connection.
 */
import { Readable } from 'node:stream';

export interface Body {
  /** Null for a stream. */
  readonly bytes: Uint8Array | null;
  /** The content type implied by the body, such as a form's. */
  readonly contentType: string | null;
  /** True once a stream was opened; it cannot be resent. */
  isUsed: boolean;
  /** For a stream, call this only once. */
  open(): Readable;
}

export type BodyGiven = RequestInit['body'] | AsyncIterable<Uint8Array | string> | Readable | undefined;

/** Null for none. */
export async function bodyOf(given: unknown): Promise<Body | null> {
  if (given === undefined || given === null) return null;
  if (ArrayBuffer.isView(given)) return whole(new Uint8Array(given.buffer, given.byteOffset, given.byteLength), null);
  if (isIterable(given)) return stream(given);
  if (typeof given === 'object' && Object.getPrototypeOf(given) === Object.prototype)
    throw new TypeError(
      'the body is an object: write JSON.stringify(…), and the header content-type: application/json',
    );
  const wrapped = new Response(given as ConstructorParameters<typeof Response>[0]);
  return whole(new Uint8Array(await wrapped.arrayBuffer()), wrapped.headers.get('content-type'));
}

const whole = (bytes: Uint8Array, contentType: string | null): Body => ({
  bytes,
  contentType,
  isUsed: false,
  open: () => Readable.from([bytes]),
});

function stream(given: AsyncIterable<unknown>): Body {
  return {
    bytes: null,
    contentType: null,
    isUsed: false,
    open() {
      this.isUsed = true;
      return given instanceof Readable ? given : Readable.from(given);
    },
  };
}

const isIterable = (given: unknown): given is AsyncIterable<unknown> =>
  typeof given === 'object' && given !== null && Symbol.asyncIterator in given;
