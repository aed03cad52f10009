/**
 * A fast path for decoding typical log records in bulk, several times as fast as the schema. Other values are left to
 * the schema. A property test checks that every result equals the schema's.
 */
import { SERVICE } from './patterns.js';
import type { LogLevel, LogRecord } from './log-record.js';

const LEVELS: Readonly<Record<LogLevel, true>> = {
  trace: true,
  debug: true,
  info: true,
  warn: true,
  error: true,
  fatal: true,
};
const UUID = /^[0-9a-f]{8}-[0-9a-f]{4}-[1-8][0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$/;

/** Returns the record, or null if the schema must decide. */
export function readLog(json: unknown): LogRecord | null {
  if (typeof json !== 'object' || json === null) return null;
  const { v, id, timeUnixMs, level, service, source, producerId, message, attributes } = json as Partial<LogRecord>;
  if (v !== 1 || typeof id !== 'string' || !UUID.test(id) || !isTime(timeUnixMs)) return null;
  if (typeof level !== 'string' || !Object.hasOwn(LEVELS, level)) return null;
  if (typeof service !== 'string' || !SERVICE.test(service)) return null;
  if (!isShort(source, 256) || !isShort(producerId, 128) || !isShort(message, 32_768)) return null;
  return isFlat(attributes) ? { v, id, timeUnixMs, level, service, source, producerId, message, attributes } : null;
}

const isTime = (value: unknown): value is number => Number.isSafeInteger(value) && (value as number) >= 0;
const isShort = (value: unknown, max: number): value is string =>
  typeof value === 'string' && value.length >= 1 && value.length <= max;

function isFlat(value: unknown): value is LogRecord['attributes'] {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return false;
  for (const [name, each] of Object.entries(value)) {
    const isLeaf = typeof each === 'string' || typeof each === 'boolean' || each === null || Number.isFinite(each);
    if (!isLeaf || name === '__proto__') return false;
  }
  return true;
}
