/** What a row of the table says about a cause, and the phrases that rows share. */
import type { Problem, ProblemCause } from '@muster/contracts';
import { formatCount, formatNames, formatNumber, formatSeconds, formatZone, plain } from '@muster/explain';
import {
  type Address,
  isHandler,
  isJob,
  isOtherRelease,
  nameOf,
  nounsOf,
  productOf,
  type Rollout,
  type Target,
} from '@muster/reports';
import type { Watched } from '../input/facts.js';
import type { RatedIncident } from '../severity/severity.js';
import { type Trait, TRAITS } from '../topology/members.js';
import type { Context, Service } from '../topology/topology.js';
import { sharedRolloutOf } from '../topology/rollouts.js';
import type { Faults } from '../verdict/of-causes.js';

/** A problem as it is now. Its opening is the time at which the facts say that the trouble began. */
export type Finding = Omit<Problem, 'closedAtUnixMs' | 'partOf' | 'earlier' | 'returns'> &
  Partial<Omit<Faults, 'fault'>>;

export interface Description extends Pick<
  Finding,
  'kind' | 'title' | 'reason' | 'advice' | 'cause' | 'timeline' | 'service' | 'group' | 'kafka' | 'zone'
> {
  /** Those that it is about. Default: none. */
  readonly members?: readonly (Pick<Watched, 'nodeId'> & Partial<Watched>)[];
  /** Default: when its first symptom began. */
  readonly openedAtUnixMs?: number;
  /** Set if it is about some members of this service. The message then says how the others are. */
  readonly of?: Service;
}

export type Row<C> = (cause: C, context: Context, incident: RatedIncident) => Description;

export const TITLE_LENGTH_MAX = 300;
export const REASON_LENGTH_MAX = 700;

export function cut(given: string, lengthMax: number): string {
  const text = plain(given);
  return (text.length <= lengthMax ? text : `${text.slice(0, lengthMax - 1)}…`).toWellFormed();
}

export const idsOf = (members: readonly Pick<Watched, 'nodeId'>[]): string[] => members.map(({ nodeId }) => nodeId);
export const nounOf = (route: string): string => (isHandler(route) ? 'message' : isJob(route) ? 'run' : 'request');

/** `web-1 has crashed`, `2 members of web have crashed`. */
export const titleOf = (
  { name }: Service,
  members: readonly Watched[],
  [one, many]: readonly [string, string],
): string =>
  members.length === 1 ? `${members[0]?.nodeId} ${one}` : `${formatNumber(members.length)} members of ${name} ${many}`;

/** Names the member that the sentence is about, if there are several. */
export const ofOne = (first: Watched, members: readonly Watched[], sentence: string): string =>
  members.length === 1 ? sentence : `${first.nodeId}: ${sentence}`;

export const dependency = (address: Address): ProblemCause => ({
  kind: 'dependency',
  name: nameOf(address),
  product: productOf(address),
});

export const connection = (callers: readonly string[], target: Target): ProblemCause => ({
  kind: 'connection',
  name: `the ${nounsOf(target)[1]} of ${formatNames(callers)} to ${target.name}`,
});

export const formatTrait = (trait: Trait, value: string): string =>
  trait === 'zone' ? formatZone(value) : `${trait} ${value}`;

/**
 * Says what sets the failing members apart; empty if nothing does. For a single member only the version is compared,
 * because its host or zone proves nothing.
 */
export function sharedSentence(failing: readonly Watched[], all: readonly Watched[]): string {
  const nodeIds = new Set(idsOf(failing));
  const others = all.filter(({ nodeId }) => !nodeIds.has(nodeId));
  const [first] = failing;
  // The record of a member that has left describes an earlier process.
  if (first === undefined || first.status === 'LEFT' || others.length === 0) return '';
  const code = others.every(({ tags }) => isOtherRelease(tags, first.tags)) ? 'release' : 'version';
  for (const trait of nodeIds.size === 1 ? ([code] as const) : ([code, 'host', 'zone'] as const)) {
    const of = TRAITS[trait];
    const value = of(first);
    if (value === undefined || failing.some((one) => of(one) !== value) || others.some((one) => of(one) === value))
      continue;
    const rest = others.length === 1 ? 'the other member' : `the ${formatCount(others.length, 'other member')}`;
    return `${nodeIds.size === 1 ? 'It has' : 'They share'} ${formatTrait(trait, value)}, unlike ${rest}.`;
  }
  return '';
}

export const formatRollout = ({ version, track }: Pick<Rollout, 'version' | 'track'>): string =>
  `${track === undefined ? 'version' : 'release'} ${version}`;

/** Words that state a recent rollout, if all these members are of it. They blame nothing. */
export function rolloutWordsOf(
  service: Service,
  members: readonly Watched[],
  { facts }: Context,
): Record<'title' | 'reason' | 'advice', string> {
  const rollout = sharedRolloutOf(service.name, members, facts);
  if (rollout === undefined) return { title: '', reason: '', advice: '' };
  return {
    title: ` on the new ${formatRollout(rollout)}`,
    reason: `Its rollout began ${formatSeconds(rollout.agoMs)} ago.`,
    advice: `If this came with ${rollout.version}, roll back to ${rollout.previous}.`,
  };
}

const NODE_IDS_MAX = 10;

export function named(
  all: NonNullable<Description['members']>,
): Pick<Finding, 'nodeIds' | 'memberCount' | 'downCount'> {
  const members = [...new Map(all.map((one) => [one.nodeId, one])).values()];
  const downCount = members.filter(({ status }) => status === 'DOWN').length;
  return {
    nodeIds: idsOf(members).slice(0, NODE_IDS_MAX),
    memberCount: members.length,
    ...(downCount > 0 && { downCount }),
  };
}
