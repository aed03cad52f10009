/** The stored record of a session, its encoding, and how changes merge into it. Pure. */

/** Whatever JSON can hold. */
export type Json = null | boolean | number | string | readonly Json[] | { readonly [key: string]: Json };
export type Data = Readonly<Record<string, Json>>;

export interface SessionRecord {
  readonly user: string;
  /** Fixed at sign-in, such as the role; short, because the cookie carries them too. */
  readonly claims: Data;
  readonly data: Data;
  readonly startedUnixMs: number;
  /** Absolute expiry, regardless of use. */
  readonly endsUnixMs: number;
}

/** Keys to set; undefined removes one. Keys that are not named stay as they are, whoever changed them meanwhile. */
export type Changes = Readonly<Record<string, Json | undefined>>;
/** A function gets the data after all earlier changes, and may run more than once. */
export type Change = Changes | ((data: Data) => Changes);

const RECORD_FORMAT = 1;

export function changed(record: SessionRecord, change: Change): SessionRecord {
  const changes = typeof change === 'function' ? change(record.data) : change;
  const kept = Object.entries(record.data).filter(([key]) => !Object.hasOwn(changes, key));
  const set = Object.entries(changes).filter((entry): entry is [string, Json] => entry[1] !== undefined);
  return { ...record, data: Object.fromEntries([...kept, ...set]) };
}

export const encoded = (record: SessionRecord): string => JSON.stringify({ v: RECORD_FORMAT, ...record });

/** Null for a record that this release cannot read. */
export function decoded(text: string): SessionRecord | null {
  let found: unknown;
  try {
    found = JSON.parse(text);
  } catch {
    return null;
  }
  if (!isMap(found)) return null;
  const { v, user, claims, data, startedUnixMs, endsUnixMs } = found;
  const isRight =
    v === RECORD_FORMAT &&
    typeof user === 'string' &&
    isMap(claims) &&
    isMap(data) &&
    typeof startedUnixMs === 'number' &&
    typeof endsUnixMs === 'number';
  return isRight ? { user, claims: claims as Data, data: data as Data, startedUnixMs, endsUnixMs } : null;
}

export const isMap = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
