/** Encodes any text as a name that is safe in a path and in a Redis key. */
import { randomBytes } from 'node:crypto';
import { refused } from './store-error.js';

const NAMESPACE_BYTES_MAX = 80;

/**
 * Percent-encodes everything except lower-case letters, digits, `-` and `_`. The result has no dots, slashes or braces,
 * and cannot collide on a case-insensitive file system.
 */
export function safeName(namespace: string): string {
  const bytes = Buffer.from(namespace);
  if (bytes.length === 0 || bytes.length > NAMESPACE_BYTES_MAX || !namespace.isWellFormed())
    throw refused(`a namespace has 1 to ${NAMESPACE_BYTES_MAX} bytes, unlike ${JSON.stringify(namespace)}`);
  return [...bytes].map((byte) => (isPlain(byte) ? String.fromCodePoint(byte) : `%${hex(byte)}`)).join('');
}

/** Versions are random. A counter in the backend would repeat numbers after a failover lost its last writes. */
export const newVersion = (): string => randomBytes(12).toString('base64url');

const isPlain = (byte: number): boolean => /[a-z0-9_-]/.test(String.fromCodePoint(byte));
const hex = (byte: number): string => byte.toString(16).padStart(2, '0');
