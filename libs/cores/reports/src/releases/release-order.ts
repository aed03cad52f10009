/** This file decides whether a rollout is a rollback, and to which release a rollback should go. */
import { ORDINARY_SHARE } from '../policy/index.js';
import type { ReleaseRecord } from './release-record.js';

export interface SeenVersion {
  readonly version: string;
  /** This is the start of its latest rollout. */
  readonly startedMs: number;
  /** This is the start of its first rollout, which gives the order in which the versions were released. */
  readonly firstStartedMs: number;
  lastSeenMs: number;
  /** True if its latest heartbeat has announced a stop. */
  hasLeft?: boolean;
  readonly record: ReleaseRecord;
  /** True if the version was withdrawn by a rollback, has had a crash loop, or has failed more than its predecessor. */
  isRejected: boolean;
}

const NUMBERED = /^v?(\d+)\.(\d+)\.(\d+)$/;

/** Compares two versions by their numbers. Returns 0 if they are equal, or if either is not of the form `1.2.3`. */
function compareNumbers(version: string, other: string): number {
  const [numbers, otherNumbers] = [NUMBERED.exec(version), NUMBERED.exec(other)];
  if (numbers === null || otherNumbers === null) return 0;
  return [1, 2, 3].map((part) => Number(numbers[part]) - Number(otherNumbers[part])).find(Boolean) ?? 0;
}

/**
 * True if the version was released before the other. Numbers decide where both versions have them, because a
 * coordinator that has started recently has not seen the earlier rollouts.
 */
export const isReleasedBefore = (version: SeenVersion, other: SeenVersion): boolean =>
  (compareNumbers(version.version, other.version) || version.firstStartedMs - other.firstStartedMs) < 0;

/**
 * Returns the version to which a rollback of `newest` should go, or null if none is known to be better. The healthy
 * version that ran last is preferred to one that only failed less than `newest`.
 */
export function chooseRollbackTarget(newest: SeenVersion, all: readonly SeenVersion[]): string | null {
  const candidates = all.filter((other) => !other.isRejected && isReleasedBefore(other, newest));
  candidates.sort((a, b) => b.lastSeenMs - a.lastSeenMs);
  const target =
    candidates.find(({ record }) => record.failedShare < ORDINARY_SHARE) ??
    candidates.find(({ record }) => record.failedShare < newest.record.failedShare);
  return target?.version ?? null;
}
