/** The result of decoding untrusted bytes: a value or a reason, never an exception. */
import { z } from 'zod';
import { JSON_NESTING_MAX, surveyJson } from './json-survey.js';
import { BusError } from './message-bus.js';

export type Decoded<T> =
  | { readonly kind: 'ok'; readonly value: T }
  | { readonly kind: 'malformed'; readonly reason: string }
  | { readonly kind: 'unknown-version'; readonly reason: string; readonly version: unknown }
  | { readonly kind: 'too-large'; readonly reason: string };

const ISSUES_SHOWN_MAX = 10;
const NAME_CHARS_SHOWN_MAX = 128;

/** A value's fault, named by its path: `vitals.cpuProcess: Too big: expected number to be <=1`. */
export function describeIssues({ issues }: z.ZodError): string {
  const shown = issues.slice(0, ISSUES_SHOWN_MAX).map(({ path, message }) => {
    const name = path.map((step) => String(step).slice(0, NAME_CHARS_SHOWN_MAX)).join('.');
    return `${name || '(root)'}: ${message}`;
  });
  return [...shown, ...(issues.length > shown.length ? [`and ${issues.length - shown.length} more`] : [])].join('; ');
}

/** A wire format with one number for its version, kept in the field `v`. */
export interface Format<T> {
  readonly name: string;
  readonly version: number;
  readonly schema: z.ZodType<T>;
  /** Fast path for common values. Returns what the schema would, or null to fall back to the schema. */
  readonly read?: (json: unknown) => T | null;
  /** Largest encoding that is accepted. Bytes. */
  readonly bytesMax: number;
}

const utf8 = new TextDecoder('utf-8', { fatal: true });
const encoder = new TextEncoder();

/** Encodes as UTF-8 JSON, fields in schema order. Throws for an invalid value, or `BUS_RECORD_TOO_LARGE`. */
export function encode<T>(format: Format<T>, value: T): Uint8Array {
  const bytes = encoder.encode(JSON.stringify(format.read?.(value) ?? format.schema.parse(value)));
  if (bytes.byteLength > format.bytesMax)
    throw new BusError('BUS_RECORD_TOO_LARGE', false, sizeReason(format, bytes.byteLength));
  return bytes;
}

const sizeReason = ({ name, bytesMax }: { name: string; bytesMax: number }, byteLength: number): string =>
  `${name} of ${byteLength} bytes, at most ${bytesMax} are taken`;

const valuesReason = (name: string, valuesMax: number): string => `${name} has more than ${valuesMax} values`;

/** Counts the values before parsing. Null if the text may be parsed. */
export function whyTooManyValues(name: string, text: string, valuesMax: number): string | null {
  // Each value takes two characters, so ordinary texts need no count.
  if (text.length <= 2 * valuesMax) return null;
  const { isTooDeep, values } = surveyJson(text);
  if (isTooDeep) return `${name} is nested more than ${JSON_NESTING_MAX} levels deep`;
  return values > valuesMax ? valuesReason(name, valuesMax) : null;
}

/** `valuesMax` limits what the schema is given: it describes every fault, at about a kilobyte each. */
export function decode<T>(format: Format<T>, bytes: Uint8Array, valuesMax = Infinity): Decoded<T> {
  if (bytes.byteLength > format.bytesMax) {
    return { kind: 'too-large', reason: sizeReason(format, bytes.byteLength) };
  }
  let json: unknown;
  try {
    const text = utf8.decode(bytes);
    const reason = whyTooManyValues(format.name, text, valuesMax);
    if (reason !== null) return { kind: 'too-large', reason };
    json = JSON.parse(text);
  } catch (error) {
    return {
      kind: 'malformed',
      reason: `${format.name} is not JSON in UTF-8: ${error instanceof Error ? error.message : String(error)}`,
    };
  }
  return decodeJson(format, json, valuesMax);
}

/** The same for a value that was already parsed, such as an HTTP body. */
export function decodeJson<T>(format: Format<T>, json: unknown, valuesMax = Infinity): Decoded<T> {
  const read = format.read?.(json) ?? null;
  if (read !== null) return { kind: 'ok', value: read };
  const version = typeof json === 'object' && json !== null && 'v' in json ? json.v : undefined;
  if (typeof version === 'number' && version !== format.version) {
    return {
      kind: 'unknown-version',
      version,
      reason: `${format.name} has version ${version}, this build reads version ${format.version}: upgrade the reader first`,
    };
  }
  if (valuesMax < Infinity && hasMoreValues(json, valuesMax))
    return { kind: 'too-large', reason: valuesReason(format.name, valuesMax) };
  const parsed = format.schema.safeParse(json);
  if (parsed.success) return { kind: 'ok', value: parsed.data };
  return { kind: 'malformed', reason: `${format.name}: ${describeIssues(parsed.error)}` };
}

/** Stops at the first fault, and describes none. */
export const isValid = ({ schema }: Format<unknown>, json: unknown, valuesMax: number): boolean =>
  !hasMoreValues(json, valuesMax) && schema.validate(json);

function hasMoreValues(json: unknown, valuesMax: number): boolean {
  const values = [json];
  for (const value of values) {
    if (typeof value !== 'object' || value === null) continue;
    const inner: readonly unknown[] = Array.isArray(value) ? value : Object.values(value);
    if (values.length + inner.length > valuesMax) return true;
    values.push(...inner);
  }
  return false;
}
