/** Computes the age and TTL of a stored value by this host's clock. */
import type { StoredValue } from './shared-store.js';

export interface Timed {
  readonly version: string;
  readonly putUnixMs: number;
  readonly expiresUnixMs: number | null;
}

export function timedValue({ version, putUnixMs, expiresUnixMs }: Timed, value: string): StoredValue {
  const nowMs = Date.now();
  return {
    value,
    version,
    ageMs: Math.max(0, nowMs - putUnixMs),
    ttlMs: expiresUnixMs === null ? null : Math.max(0, expiresUnixMs - nowMs),
  };
}
