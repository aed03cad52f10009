/** Flattens nested values into the attributes of a log record. Pure. */
import type { Attributes } from './reading.js';

/** Maximum parts of a dotted name such as `http.headers.host`. Deeper values and arrays become JSON text. */
const DEPTH_MAX = 3;
/** Each leaf repeats the names above it. A longer prefix would be cut off with the name anyway. */
const PREFIX_CHARS_MAX = 128;

type Leaf = Attributes[string];

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/**
 * Calls `take` with every value that is to be one attribute, and its name. Values that `isWhole` recognises are not
 * taken apart.
 */
export function eachLeaf(
  object: Readonly<Record<string, unknown>>,
  take: (name: string, value: unknown) => void,
  isWhole: (name: string, value: object) => boolean = () => false,
  prefix = '',
  depth = 1,
): void {
  for (const key of Object.keys(object)) {
    const name = prefix === '' ? key : `${prefix}.${key}`;
    const value = object[key];
    if (depth < DEPTH_MAX && isObject(value) && !isWhole(name, value))
      eachLeaf(value, take, isWhole, name.slice(0, PREFIX_CHARS_MAX), depth + 1);
    else take(name, value);
  }
}

export function leafOf(value: unknown): Leaf {
  if (typeof value === 'string' || typeof value === 'boolean' || value === null) return value;
  if (typeof value === 'number') return Number.isFinite(value) ? value : String(value);
  return JSON.stringify(value) ?? '';
}

/** Skips the empty name and `__proto__`. */
export function setAttribute(into: Attributes, name: string, value: unknown): void {
  if (name !== '' && name !== '__proto__') into[name] = leafOf(value);
}

/** Tens of thousands of attributes would block the process for a second per record. */
const ATTRIBUTES_MAX = 4096;

/** Like `setAttribute`, up to `ATTRIBUTES_MAX` times; after that it marks the record as `truncated`. */
export function limitedSetter(into: Attributes): (name: string, value: unknown) => void {
  let count = 0;
  return (name, value) => {
    if (++count <= ATTRIBUTES_MAX) setAttribute(into, name, value);
    else into['truncated'] = true;
  };
}
