/**
 * Which versions of the agreed state this release supports. A release that meets a newer state stops before it changes
 * anything, because it could misread that state.
 */

/**
 * The first release supports version 1. A new version needs a line in `docs/operating/upgrades.md`, and its commands are
 * registered in `libs/cores/membership/src/command-versions.ts`.
 */
export const STATE_VERSION_MAX = 7;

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

/** The message with which a coordinator of an older release is refused. */
export function unsupportedVersion(nodeId: string, versionMax: number, version: number): string {
  return `'${nodeId}' reads the agreed state up to version ${versionMax}, and the group has version ${version}: start it with a release that reads version ${version}, see docs/operating/upgrades.md`;
}

/** The message with which an older release refuses to start. */
export function stateTooNew(version: number, versionMax: number): string {
  return `the agreed state has version ${version}, and this release reads it up to version ${versionMax}: start the newer release again, see docs/operating/upgrades.md`;
}

/** A member's answer to the question which versions it supports. */
export interface Reader {
  readonly nodeId: string;
  /** Null if it did not answer. */
  readonly versionMax: number | null;
  /** Why it did not answer; otherwise empty. */
  readonly problem: string;
}

/** Why the state cannot be raised to version `to` now, for an operator; null if it can. */
export function upgradeRefusal(to: number, readers: readonly Reader[]): string | null {
  const reasons = readers.flatMap(({ nodeId, versionMax, problem }) => {
    if (versionMax === null)
      return [
        `'${nodeId}' does not report which versions it supports (${problem}): start it, or remove it from the group`,
      ];
    return versionMax < to ? [`'${nodeId}' reads up to version ${versionMax}: start it with a later release`] : [];
  });
  return reasons.length === 0 ? null : `version ${to} of the agreed state has to wait: ${reasons.join('; ')}`;
}
