/** Reasons to refuse a release, one line each with the remedy. Pure: release.mjs gathers the facts and acts. */
import { compareVersions, stepBetween, wantedVersion } from './version.mjs';

const FILES_NAMED = 3;
const STEPS = ['patch', 'minor', 'major'];

/**
 * `facts`: `wanted` as it was typed, `last` release and `current` version, `branch`, `changed` files, existing `tags`,
 * `strays` of version.mjs, and what changelog.mjs knows of `unreleased` changes.
 */
export function refusals(facts) {
  const version = wantedVersion(facts.last, facts.wanted);
  return [
    ...(version === null
      ? [`'${facts.wanted}' is no version: say patch, minor, major, or one like ${wantedVersion(facts.last, 'minor')}`]
      : versionRefusals(version, facts)),
    ...checkoutRefusals(facts),
  ];
}

function versionRefusals(version, { last, current, tags, unreleased }) {
  const next = wantedVersion(last, unreleased.step);
  if (tags.includes(`v${version}`)) return [`${version} is released already: the next one is ${next} or later`];
  if (compareVersions(version, last) <= 0)
    return [`${version} is not newer than the last release, ${last}: say ${next}`];
  if (compareVersions(version, current) < 0)
    return [`${version} is older than ${current}, as this checkout calls itself: say ${next}`];
  if (STEPS.indexOf(stepBetween(last, version)) < STEPS.indexOf(unreleased.step))
    return [
      `CHANGELOG.md lists changes under ${unreleased.headings.join(', ')}, which ask for a ${unreleased.step} release: say ${next}`,
    ];
  return [];
}

function checkoutRefusals({ branch, changed, strays, unreleased }) {
  const found = [];
  if (branch !== 'main') found.push(`this is ${branch || 'no branch'}, and releases are made on main: git switch main`);
  if (changed.length > 0) {
    const more = changed.length > FILES_NAMED ? ` and ${changed.length - FILES_NAMED} more` : '';
    found.push(`not committed: ${changed.slice(0, FILES_NAMED).join(', ')}${more}: commit or stash them`);
  }
  if (unreleased.headings.length === 0)
    found.push('CHANGELOG.md has no entry under [Unreleased]: say there what is new for users');
  for (const stray of strays) found.push(`${stray}: write the same version there`);
  return found;
}
