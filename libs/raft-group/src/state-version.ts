/**
 * The version of the agreed state: which one this build reads, and what is said to those that read less. A build that
 * meets a newer state ends before it changes anything: to go on could mean to say what is not so.
 */

/**
 * Highest version that this build reads. The first release reads 1. A later one needs a line in `docs/upgrades.md`, and
 * whatever begins with it says so: commands in `libs/membership/src/command-versions.ts`.
 */
export const STATE_VERSION_MAX = 2;

/** Nothing was applied or written. */
export class StateTooNew extends Error {
  override readonly name = 'StateTooNew';

  constructor(
    readonly version: number,
    readonly versionMax: number,
  ) {
    super(stateTooNew(version, versionMax));
  }
}

/** Why a coordinator of an older release is refused, in words for both sides. */
export function readsTooLittle(nodeId: string, versionMax: number, version: number): string {
  return `'${nodeId}' reads the agreed state up to version ${versionMax}, and the group has version ${version}: start it with a release that reads version ${version}, see docs/upgrades.md`;
}

/** In words for the operator, with the way back. */
export function stateTooNew(version: number, versionMax: number): string {
  return `the agreed state has version ${version}, and this release reads it up to version ${versionMax}: start the newer release again, see docs/upgrades.md`;
}

/** What a member said of itself. */
export interface Reader {
  readonly nodeId: string;
  /** Highest version that it reads; null when it did not say. */
  readonly versionMax: number | null;
  /** Why it did not; empty when it did. */
  readonly trouble: string;
}

/** Why the state cannot have that version now, in words for an operator; null when it can. */
export function raisingHindrance(to: number, readers: readonly Reader[]): string | null {
  const reasons = readers.flatMap(({ nodeId, versionMax, trouble }) => {
    if (versionMax === null)
      return [`'${nodeId}' does not say what it reads (${trouble}): start it, or remove it from the group`];
    return versionMax < to ? [`'${nodeId}' reads up to version ${versionMax}: start it with a later release`] : [];
  });
  return reasons.length === 0 ? null : `version ${to} of the agreed state has to wait: ${reasons.join('; ')}`;
}
