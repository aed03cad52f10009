/** Builds the phrases that the texts of several causes share. */
import type { Exit, Failing } from '@muster/contracts';
import {
  asSentence,
  faultDetailOf,
  formatCount,
  formatExit,
  formatFault,
  formatMs,
  formatNumber,
  formatShare,
  plain,
} from '@muster/explain';
import { isHandler, isJob, isOtherRelease } from '@muster/reports';
import type { Watched } from '../input/facts.js';
import type { Sighting } from '../input/observation.js';
import { type Trait, TRAITS } from '../topology/members.js';
import type { Service } from '../topology/topology.js';
import { nameTrait } from '../verdict/suspects.js';

export type Verbs = readonly [singular: string, plural: string];

export const listNodeIds = (members: readonly Pick<Watched, 'nodeId'>[]): string[] =>
  members.map(({ nodeId }) => nodeId);

/** Joins the sentences that are present. */
export const joinSentences = (...sentences: readonly (string | false | undefined)[]): string =>
  sentences.filter(Boolean).join(' ');

/** Chooses a sentence about a fact. Each of the three cases needs its own, so that a missing record never reads as "none". */
export const wordSighting = (sighting: Sighting, sentences: Readonly<Record<Sighting, string>>): string =>
  sentences[sighting];

/** Formats a duration that is only an estimate. */
export const formatRoughMs = (ms: number): string => (ms < 1 ? 'less than 1 ms' : `about ${formatMs(ms)}`);

export const chooseVerb = (count: number, singular: string, plural: string): string =>
  count === 1 ? singular : plural;

/** Returns `request` for a route, `message` for a message handler, and `run` for a job. */
export function chooseWorkNoun(route: string): string {
  if (isHandler(route)) return 'message';
  return isJob(route) ? 'run' : 'request';
}

/** Makes a sentence of last words. It is empty if there are none. */
export const quoteLastWords = (lastWords: Exit | undefined): string =>
  lastWords ? asSentence(formatExit(lastWords)) : '';

/** Makes a sentence of what a member fails at. It is empty if the member has no such mark. */
export const quoteMark = (failing: Failing | undefined): string =>
  failing ? asSentence(formatFault(faultDetailOf(failing))) : '';

/** Says where to begin with an error. `place` is where it was thrown, if that is known. */
export const adviseOnPlace = (service: string, place: string | undefined): string =>
  place === undefined
    ? `Search the logs of ${service} for the error in the details, and check what has changed in its input.`
    : `Fix the error in ${service} at ${plain(place)}, and check what has changed in its input.`;

/** Returns a title such as `web-1 crashed` or `2 members of web crashed`. */
export const formatMembersTitle = (service: Service, members: readonly Watched[], [singular, plural]: Verbs): string =>
  members.length === 1
    ? `${members[0]?.nodeId} ${singular}`
    : `${formatNumber(members.length)} members of ${service.name} ${plural}`;

/** Puts the member's node id before a sentence about it, unless the problem concerns only that member. */
export const attributeSentence = (member: Watched, members: readonly Watched[], sentence: string): string =>
  members.length === 1 ? sentence : `${member.nodeId}: ${sentence}`;

/**
 * Says which version, host or zone all failing members have and no other member has. For a single member only the
 * version is compared, because its host or zone proves nothing.
 */
export function formatSharedTrait(failing: readonly Watched[], members: readonly Watched[]): string {
  const failingIds = new Set(listNodeIds(failing));
  const others = members.filter(({ nodeId }) => !failingIds.has(nodeId));
  const [first] = failing;
  // A member that has left is not compared, because its record describes an earlier process.
  if (first === undefined || first.status === 'LEFT' || others.length === 0) return '';
  const codeTrait = others.every(({ tags }) => isOtherRelease(tags, first.tags)) ? 'release' : 'version';
  const traits: readonly Trait[] = failingIds.size === 1 ? [codeTrait] : [codeTrait, 'host', 'zone'];
  for (const trait of traits) {
    const value = TRAITS[trait](first);
    const hasValue = (member: Watched): boolean => TRAITS[trait](member) === value;
    if (value === undefined || !failing.every(hasValue) || others.some(hasValue)) continue;
    const rest = others.length === 1 ? 'the other member' : `the ${formatCount(others.length, 'other member')}`;
    return `${failingIds.size === 1 ? 'It has' : 'They share'} ${nameTrait(trait, value)}, unlike ${rest}.`;
  }
  return '';
}

/** The share is undefined if nothing has been learned. A sample cannot show that something never happens. */
export function formatUsualShare(share: number | undefined): string {
  if (share === undefined) return 'as since it was first seen';
  return `usually ${share < 0.01 ? 'under 1%' : formatShare(share)}`;
}
