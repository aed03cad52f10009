/** Rate limits for sign-in attempts, shared by all processes on one store. */
import { createHash } from 'node:crypto';
import type { SharedStore } from '@muster/shared-store';
import { sourceOf } from './address.js';

/** Attempts allowed per window. Further ones are refused until the window ends. */
export interface TryLimits {
  /** Length of the window. Milliseconds. */
  readonly withinMs: number;
  /** Per user and address. */
  readonly ofBoth: number;
  /** Per address, which many people may share. */
  readonly ofAddress: number;
  /** Per user. High, because anybody who exhausts it locks the user out for the window. */
  readonly ofUser: number;
}

export const TRY_LIMITS: TryLimits = { withinMs: 600_000, ofBoth: 10, ofAddress: 200, ofUser: 300 };

export class Tries {
  constructor(
    private readonly store: SharedStore,
    private readonly limits: TryLimits = TRY_LIMITS,
  ) {}

  /** Counts an attempt before it is verified, so parallel ones count too. Returns the wait in milliseconds, or 0. */
  async count(name: string, address: string): Promise<number> {
    const { withinMs, ofBoth, ofAddress, ofUser } = this.limits;
    const { both, byAddress, byName } = keysOf(name, address);
    // An attempt refused by one limit does not count against the later ones.
    for (const [key, max] of [
      [both, ofBoth],
      [byAddress, ofAddress],
      [byName, ofUser],
    ] as const) {
      const { count, ttlMs } = await this.store.increment(key, withinMs);
      if (count > max) return Math.max(1, ttlMs);
    }
    return 0;
  }

  /** Resets the user's counts after a successful sign-in. */
  async forget(name: string, address: string): Promise<void> {
    const { both, byName } = keysOf(name, address);
    await Promise.all([this.store.delete(both), this.store.delete(byName)]);
  }
}

/** Names and addresses of people stay out of the store. */
function keysOf(name: string, address: string): { both: string; byAddress: string; byName: string } {
  const source = sourceOf(address);
  const key = (...parts: readonly string[]): string =>
    `tries/${createHash('sha256').update(JSON.stringify(parts)).digest('base64url')}`;
  return { both: key('both', name, source), byAddress: key('address', source), byName: key('name', name) };
}
