/**
 * This file describes what differs between a process and an earlier process of the same service. Something that is
 * known for only one of the two processes is never reported as a difference.
 */
import type { Environment } from '@muster/contracts';
import { formatNames } from '@muster/explain';
import { releaseIn } from '@muster/membership';
import {
  formatAddressName,
  isOtherRelease,
  type Change,
  areAllCallsKnown,
  listAddressesOnlyIn,
  listReplacedAddresses,
} from '@muster/reports';

const NAMED_MAX = 5;
const SET_BY_PM2 = 'exec_interpreter';
/** pm2 sets its own options as variables in lower case, and sets more of them at a reload than at a start. */
const PM2_OPTION = /^(?!\w+_proxy$)[a-z]/;

/**
 * Describes the targets that only the new process calls. A target that only the earlier process called is no difference
 * by itself, because the new process may not have needed that target yet.
 */
export function describeTargetDifferences(change: Change): string[] {
  if (!areAllCallsKnown(change.before)) return [];
  const added = listAddressesOnlyIn(change.now, change.before);
  if (added.length === 0) return [];
  const replaced = added.flatMap((address) => listReplacedAddresses(address, change));
  const replacedPlaces = [...new Set(replaced.map(({ place }) => place))];
  const names = formatNames(added.map(formatAddressName));
  if (replacedPlaces.length === 0) return [`it also calls ${names}`];
  return [`it calls ${names} instead of ${formatNames(replacedPlaces)}`];
}

export function describeEnvironmentDifferences(change: Change): string[] {
  const before = change.before.environment;
  const now = change.now.environment;
  if (before === undefined || now === undefined) return [];
  return [
    ...describeVariableChanges(before, now, change.now.role === 'crashed'),
    ...describeLibraryChanges(before, now).slice(0, NAMED_MAX),
  ];
}

/** Says whether the release or the version has changed. The list is empty if the processes report neither. */
export function formatVersions({ before, now }: Change): string[] {
  if (isOtherRelease(before.tags, now.tags)) {
    return [`the release went from ${releaseIn(before.tags)} to ${releaseIn(now.tags)}`];
  }
  if (before.version === undefined || now.version === undefined) return [];
  if (before.version === now.version) return ['the version is the same'];
  return [`the version went from ${before.version} to ${now.version}`];
}

function describeLibraryChanges(before: Environment, now: Environment): string[] {
  const oldVersions = readLibraryVersions(before);
  return [...readLibraryVersions(now)].flatMap(([name, version]) => {
    const oldVersion = oldVersions.get(name);
    const hasChanged = oldVersion !== undefined && oldVersion !== version;
    return hasChanged ? `${name} went from ${oldVersion} to ${version}` : [];
  });
}

/**
 * Maps Node and each library to its version. If a program loads several copies of a library, all versions are named.
 */
function readLibraryVersions({ node, libraries }: Environment): Map<string, string> {
  const versions = new Map([['Node', node]]);
  for (const library of libraries.split(' ')) {
    const separatorIndex = library.lastIndexOf('@');
    const name = library.slice(0, separatorIndex);
    const version = library.slice(separatorIndex + 1);
    versions.set(name, versions.has(name) ? `${versions.get(name)} and ${version}` : version);
  }
  return versions;
}

const listVariableNames = ({ variables = '' }: Environment): string[] => variables.match(/[^ +]+/g) ?? [];

/**
 * Returns the given variable names that are not set in the environment. The environment lists its variables in
 * sorted order, and that list may be cut off. A name that sorts after the cut is not returned, because that
 * variable may be set.
 */
function listMissingVariables(environment: Environment, names: readonly string[]): string[] {
  const listedNames = listVariableNames(environment);
  const listed = new Set(listedNames);
  const wouldBeListed = (name: string): boolean => !environment.isTruncated || name < (listedNames.at(-1) ?? '');
  return names.filter((name) => !listed.has(name) && wouldBeListed(name));
}

function describeVariableChanges(before: Environment, now: Environment, hasCrashed: boolean): string[] {
  if (before.variables === undefined || now.variables === undefined) return [];
  // A `+` marks a variable that the program set after its start. If the new process has crashed and has no
  // such variable, these variables do not count as missing, because the crash may have come before it
  // loaded its `.env` file.
  const hasCrashedEarly = hasCrashed && !now.variables.includes('+');
  const expectedNames = hasCrashedEarly
    ? before.variables.split(' ').filter((name) => name && !name.endsWith('+'))
    : listVariableNames(before);
  const isUnderPm2 = [before, now].some((environment) => listVariableNames(environment).includes(SET_BY_PM2));
  const isOwn = (name: string): boolean => !isUnderPm2 || !PM2_OPTION.test(name);
  return [
    ...describeVariables(listMissingVariables(now, expectedNames.filter(isOwn)), 'no longer set'),
    ...describeVariables(listMissingVariables(before, listVariableNames(now).filter(isOwn)), 'newly set'),
  ];
}

function describeVariables(names: readonly string[], state: string): string[] {
  if (names.length === 0) return [];
  return [`${formatNames(names, NAMED_MAX)} ${names.length === 1 ? 'is' : 'are'} ${state}`];
}
