/** Fits a reading into a log record: fills in defaults, cuts what is too long and marks that as `truncated`. Pure. */
import { LOG_FORMAT, type LogRecord } from '@muster/contracts';
import type { Attributes, Reading } from './reading.js';

export type LineRecord = Pick<LogRecord, 'timeUnixMs' | 'level' | 'service' | 'message' | 'attributes'>;

export interface Defaults {
  /** Time of arrival. Milliseconds since 1970. */
  readonly nowUnixMs: number;
  readonly service: string;
  /** True when the end of the line is missing. */
  readonly isCut: boolean;
}

/** Maximum length of the message and of each attribute. */
export const TEXT_CHARS_MAX = 32_768;
const NAME_CHARS_MAX = 128;
/** Reserves 2048 bytes for id, source and producer. */
const BYTES_MAX = LOG_FORMAT.bytesMax - 2048;
/** The worst case: a control character escaped in JSON. */
const CHARACTER_BYTES_MAX = 6;
/** Allowance per attribute for JSON punctuation and a numeric value. */
const ATTRIBUTE_BYTES = 32;

export function fitted(reading: Reading, { nowUnixMs, service, isCut }: Defaults): LineRecord {
  const message = (reading.message ?? '').slice(0, TEXT_CHARS_MAX);
  const { attributes, isWhole } = fittedAttributes(reading.attributes, message);
  const isTruncated = isCut || !isWhole || message.length < (reading.message ?? '').length;
  return {
    timeUnixMs: reading.timeUnixMs ?? nowUnixMs,
    level: reading.level ?? 'info',
    service: reading.service ?? service,
    message,
    attributes: isTruncated ? { ...attributes, truncated: true } : attributes,
  };
}

function fittedAttributes(all: Attributes, message: string): { attributes: Attributes; isWhole: boolean } {
  let [chars, isLong] = [message.length, false];
  for (const name in all) {
    const value = all[name];
    const length = typeof value === 'string' ? value.length : 0;
    chars += name.length + length + ATTRIBUTE_BYTES;
    if (length > TEXT_CHARS_MAX || name.length > NAME_CHARS_MAX) isLong = true;
  }
  if (!isLong && chars * CHARACTER_BYTES_MAX <= BYTES_MAX) return { attributes: all, isWhole: true };
  // Only what might be too large is measured.
  const attributes: Attributes = {};
  let [room, isWhole] = [BYTES_MAX - jsonBytes(message), !isLong];
  for (const [name, value] of Object.entries(all)) {
    const shortName = name.slice(0, NAME_CHARS_MAX);
    const shortValue = typeof value === 'string' ? value.slice(0, TEXT_CHARS_MAX) : value;
    const bytes = jsonBytes(shortName) + jsonBytes(shortValue) + 2;
    if (bytes > room) {
      isWhole = false;
      continue;
    }
    room -= bytes;
    attributes[shortName] = shortValue!;
  }
  return { attributes, isWhole };
}

const jsonBytes = (value: unknown): number => Buffer.byteLength(JSON.stringify(value));
