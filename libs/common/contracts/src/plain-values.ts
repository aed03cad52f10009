/** Checks for the generated reader of beats. They take what is obviously valid, and leave the rest to the schemas. */

export type Fields = Readonly<Record<string, unknown>>;

const TAGS_MAX = 32;
const URL_LENGTH_MAX = 512;
/**
 * Scheme, a lower-case name or a dotted address, a port, a plain path: nothing in it that parsing of URLs could reject
 * or change.
 */
const PLAIN_URL =
  /^https?:\/\/(?:(?:(?:25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)\.){3}(?:25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)|(?:(?!0x|xn--)\d*[a-z][a-z0-9-]*\.)*(?!0x|xn--)\d*[a-z][a-z0-9-]*)(?::(?:[1-5]?\d{1,4}|6[0-4]\d{3}))?(?:\/[A-Za-z0-9._~/-]*)?$/;

/** True for a URL that `urlSchema` certainly accepts. Any other URL must be checked by the schema. */
export const isPlainUrl = (value: unknown): value is string =>
  isText(value, 0, URL_LENGTH_MAX) && PLAIN_URL.test(value);

export const isFields = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
export const isText = (value: unknown, min: number, max: number): value is string =>
  typeof value === 'string' && value.length >= min && value.length <= max;
export const isWhole = (value: unknown, min: number, max: number): value is number =>
  Number.isSafeInteger(value) && (value as number) >= min && (value as number) <= max;
export const isNumber = (value: unknown, min: number, max: number): value is number =>
  Number.isFinite(value) && (value as number) >= min && (value as number) <= max;

/** Null if an item is left to the schema. */
export function readList<T>(json: unknown, lengthMax: number, readItem: (item: unknown) => T | null): T[] | null {
  if (!Array.isArray(json) || json.length > lengthMax) return null;
  const items: T[] = [];
  for (const given of json as readonly unknown[]) {
    const item = readItem(given);
    if (item === null) return null;
    items.push(item);
  }
  return items;
}

export function readTags(json: unknown): Record<string, string> | null {
  if (!isFields(json)) return null;
  const tags: Record<string, string> = {};
  let count = 0;
  for (const key of Object.keys(json)) {
    const value = json[key];
    count += 1;
    if (count > TAGS_MAX || key === '__proto__' || !isText(key, 1, 64) || !isText(value, 0, 256)) return null;
    tags[key] = value;
  }
  return tags;
}
