/**
 * Encodes entries and snapshots as JSON. Each result owns its buffer, because it is posted to another thread.
 *
 * A snapshot is encoded in pieces: its top-level arrays, a few elements at a time.
 */

/** Array elements per call of `JSON.stringify`. */
const ELEMENTS = 16;
const PIECE_CHARS = 64 * 1024;

const encoder = new TextEncoder();
const decoder = new TextDecoder();

export const encodeState = (value: unknown): Uint8Array => encoder.encode(JSON.stringify(value));
export const decodeState = (bytes: Uint8Array): unknown => JSON.parse(decoder.decode(bytes));

/** The same bytes as `encodeState`, in pieces. The value must not be mutated meanwhile. */
export function* encodePieces(value: object): Generator<Uint8Array, void, void> {
  let text = '';
  for (const piece of textPieces(value)) {
    text += piece;
    if (text.length < PIECE_CHARS) continue;
    yield encoder.encode(text);
    text = '';
  }
  if (text !== '') yield encoder.encode(text);
}

function* textPieces(value: object): Generator<string, void, void> {
  let before = '{';
  for (const [name, part] of Object.entries(value) as [string, unknown][]) {
    const head = `${before}${JSON.stringify(name)}:`;
    if (Array.isArray(part)) {
      yield head;
      yield* arrayPieces(part);
    } else {
      // Like `JSON.stringify`, omit properties that JSON cannot represent.
      const text = JSON.stringify(part) as string | undefined;
      if (text === undefined) continue;
      yield head + text;
    }
    before = ',';
  }
  yield before === '{' ? '{}' : '}';
}

function* arrayPieces(elements: readonly unknown[]): Generator<string, void, void> {
  yield '[';
  for (let from = 0; from < elements.length; from += ELEMENTS)
    yield `${from === 0 ? '' : ','}${JSON.stringify(elements.slice(from, from + ELEMENTS)).slice(1, -1)}`;
  yield ']';
}
