/** Finds out where the members of a problem run, if the cluster mixes environments or programs under one name. */
import { type Mixture, mixtureAround, mixturesOf, originOf, type Tagged } from '@muster/membership';
import type { Facts } from '../input/facts.js';
import type { Cause } from '../links/cause.js';
import { filterByKind } from '../symptoms/symptom.js';
import type { ConcernedMember, Origins } from './verdict.js';

type Process = Tagged & { readonly nodeId: string };

const NO_ORIGINS: Origins = { nodeIdsByOrigin: new Map(), sharedOrigin: undefined };
/**
 * Caches which environments or programs are mixed under one name, so that all incidents of one evaluation share one
 * pass over the members.
 */
const mixturesByFacts = new WeakMap<Facts, readonly Mixture[]>();

export function findOrigins(members: readonly ConcernedMember[], causes: readonly Cause[], facts: Facts): Origins {
  const mixtures = mixturesByFacts.get(facts) ?? findMixtures(facts);
  mixturesByFacts.set(facts, mixtures);
  if (mixtures.length === 0) return NO_ORIGINS;
  const crashes = causes.flatMap(({ symptoms }) => filterByKind('crash', symptoms)).map(({ crash }) => crash);
  const nodeIds = new Set([...members, ...crashes].map(({ nodeId }) => nodeId));
  const originByNodeId = new Map<string, string>();
  for (const node of [...facts.members, ...listCrashedAtStart(facts)]) {
    const mixture = nodeIds.has(node.nodeId) && mixtureAround(node, mixtures);
    if (mixture) originByNodeId.set(node.nodeId, originOf(node, mixture));
  }
  const nodeIdsByOrigin = Map.groupBy(originByNodeId.keys(), (nodeId) => originByNodeId.get(nodeId) ?? '');
  const isShared = nodeIdsByOrigin.size === 1 && originByNodeId.size === nodeIds.size;
  return { nodeIdsByOrigin, sharedOrigin: isShared ? [...nodeIdsByOrigin.keys()][0] : undefined };
}

/**
 * Lists the processes that crashed at their start. They never became members, but they belong to an environment too.
 */
const listCrashedAtStart = ({ reports }: Facts): Process[] =>
  (reports?.crashes ?? []).flatMap(({ nodeId, service, tags = {}, isAtStart }) =>
    isAtStart ? { nodeId, service, tags, httpUrl: null } : [],
  );

function findMixtures(facts: Facts): readonly Mixture[] {
  const ofMembers = mixturesOf(facts.members);
  const crashed = listCrashedAtStart(facts);
  if (crashed.length === 0) return ofMembers;
  // A process that crashed at its start has no port yet, so it would wrongly look like a different program.
  return [...ofMembers, ...mixturesOf([...facts.members, ...crashed]).filter(({ kind }) => kind !== 'program')];
}
