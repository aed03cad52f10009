/** A member's tags, as serf encodes them in memberlist's node metadata. */
import { META_BYTES_MAX } from './messages.js';
import { Packer, Unpacker, WireError } from './msgpack.js';

/** Marks the tag-map format. The older format holds only the role, without a mark. */
const MARK = 0xff;

export type Tags = Readonly<Record<string, string>>;

export const fitInMeta = (tags: Tags): boolean => Packer.pack(tags).length < META_BYTES_MAX;

export function encodeTags(tags: Tags): Uint8Array {
  const meta = Buffer.concat([Buffer.of(MARK), Packer.pack(tags)]);
  if (meta.length <= META_BYTES_MAX) return meta;
  throw new RangeError(`the tags take ${meta.length} bytes together, and members pass on ${META_BYTES_MAX}`);
}

/** Unmarked metadata becomes the `role` tag. Malformed metadata gives no tags. */
export function decodeTags(meta: Uint8Array): Tags {
  const bytes = Buffer.from(meta);
  if (bytes[0] !== MARK) return bytes.length === 0 ? {} : { role: bytes.toString() };
  try {
    const tags = new Unpacker(bytes, 1).next();
    if (!(tags instanceof Map)) return {};
    return Object.fromEntries([...tags].map(([name, value]) => [name, textOf(value)]));
  } catch (error) {
    if (error instanceof WireError) return {};
    throw error;
  }
}

const textOf = (value: unknown): string =>
  value instanceof Uint8Array ? Buffer.from(value).toString() : String(value);
