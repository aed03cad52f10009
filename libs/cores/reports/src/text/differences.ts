/** What differs between a process and one before it. What is known of only one of them is no difference. */
import type { Environment } from '@muster/contracts';
import { formatNames } from '@muster/explain';
import { releaseIn } from '@muster/membership';
import { nameOf } from '../addresses.js';
import { type Change, onlyIn, replacedBy } from '../starts.js';
import { isOtherRelease } from '../releases.js';

const NAMED_MAX = 5;

/** A target that is merely missing may not have been needed yet. */
export function targetDifferences(change: Change): string[] {
  const added = change.before.calls === undefined ? [] : onlyIn(change.now, change.before);
  if (added.length === 0) return [];
  const former = [...new Set(added.flatMap((one) => replacedBy(one, change)).map(({ place }) => place))];
  const names = formatNames(added.map(nameOf));
  return [former.length === 0 ? `it also calls ${names}` : `it calls ${names} instead of ${formatNames(former)}`];
}

export function environmentDifferences({ before: { environment: before }, now: start }: Change): string[] {
  const now = start.environment;
  if (before === undefined || now === undefined) return [];
  const old = versionsIn(before);
  const versions = [...versionsIn(now)].flatMap(([name, version]) =>
    (old.get(name) ?? version) === version ? [] : `${name} went from ${old.get(name)} to ${version}`,
  );
  return [...variableDifferences(before, now, start.role === 'crashed'), ...versions.slice(0, NAMED_MAX)];
}

/** The version or release to go back to; undefined if nothing was rolled out. */
export function rollbackOf({ before, now }: Change): string | undefined {
  if (isOtherRelease(before.tags, now.tags)) return releaseIn(before.tags);
  return before.version === now.version ? undefined : before.version;
}

/** Empty without versions and releases. */
export function formatVersions({ before, now }: Change): string[] {
  if (isOtherRelease(before.tags, now.tags))
    return [`the release went from ${releaseIn(before.tags)} to ${releaseIn(now.tags)}`];
  if (before.version === undefined || now.version === undefined) return [];
  return [
    `the version ${before.version === now.version ? 'is the same' : `went from ${before.version} to ${now.version}`}`,
  ];
}

/** A program may load several copies of a library. */
function versionsIn({ node, libraries }: Environment): Map<string, string> {
  const versions = new Map([['Node', node]]);
  for (const one of libraries.split(' ')) {
    const at = one.lastIndexOf('@');
    const [name, version] = [one.slice(0, at), one.slice(at + 1)];
    versions.set(name, versions.has(name) ? `${versions.get(name)} and ${version}` : version);
  }
  return versions;
}

const namesIn = ({ variables = '' }: Environment): string[] => variables.match(/[^ +]+/g) ?? [];

function missingIn(environment: Environment, names: readonly string[]): string[] {
  const own = namesIn(environment);
  const known = new Set(own);
  return names.filter((name) => !known.has(name) && (!environment.isTruncated || name < (own.at(-1) ?? '')));
}

function variableDifferences(before: Environment, now: Environment, hasCrashed: boolean): string[] {
  if (before.variables === undefined || now.variables === undefined) return [];
  // It may have crashed before it could load its `.env` file.
  const isEarly = hasCrashed && !now.variables.includes('+');
  const expected = isEarly
    ? before.variables.split(' ').filter((name) => name && !name.endsWith('+'))
    : namesIn(before);
  const clause = (names: readonly string[], state: string): string[] =>
    names.length === 0 ? [] : [`${formatNames(names, NAMED_MAX)} ${names.length === 1 ? 'is' : 'are'} ${state}`];
  return [
    ...clause(missingIn(now, expected), 'no longer set'),
    ...clause(missingIn(before, namesIn(now)), 'newly set'),
  ];
}
