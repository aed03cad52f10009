/**
 * Decides the next step of a coordinator that has no group, such that only one group is ever founded.
 *
 * Exactly `expect` coordinators found a group, after each has durably promised that same set of members. Promises are
 * ranked by round, then by name. A coordinator gives up a promise only for a higher one, and only when it can no longer
 * be fulfilled: a member of the set has promised a higher one, or has returned with another store.
 *
 * Of two overlapping sets, at most one is therefore founded. With fewer than twice `expect` coordinators, all sets
 * overlap. A coordinator that sees an existing group joins it.
 */
import type { FoundingPromise, RaftIntroduction } from '@muster/contracts';
import type { Newcomer } from './directory.js';

export interface Unformed extends Newcomer {
  readonly cluster: string;
  readonly expect: number;
  /** Highest supported state version. Default 1. */
  readonly stateVersionMax?: number;
}

export type FormationStep =
  /** `promise` must be durable before it is announced. */
  | { readonly kind: 'wait'; readonly promise: FoundingPromise | null; readonly detail: string }
  | { readonly kind: 'found'; readonly clusterId: string; readonly members: readonly Newcomer[] }
  | { readonly kind: 'join'; readonly clusterId: string; readonly via: readonly RaftIntroduction[] };

/** Derives the id of a group from its founders, the same on every coordinator. */
type ClusterIdOf = (cluster: string, members: readonly Newcomer[]) => string;

interface Seen {
  readonly clusterIdOf: ClusterIdOf;
  readonly self: Unformed;
  readonly promise: FoundingPromise | null;
  /** Other coordinators without a group, whatever their `expect`. */
  readonly unformed: readonly RaftIntroduction[];
  readonly formed: readonly RaftIntroduction[];
}

export function formationStep(
  self: Unformed,
  promise: FoundingPromise | null,
  introductions: readonly RaftIntroduction[],
  clusterIdOf: ClusterIdOf,
): FormationStep {
  const others = introductions.filter(({ cluster, storeId }) => cluster === self.cluster && storeId !== self.storeId);
  const formed = others.filter(({ clusterId }) => clusterId !== null);
  const seen: Seen = {
    clusterIdOf,
    self,
    promise,
    formed,
    unformed: others.filter(({ clusterId }) => clusterId === null),
  };
  return formed.length > 0 ? belong(seen) : form(seen);
}

/**
 * The state version of a new group: the highest that all founders supported when they promised. 1 if the group was not
 * founded by this promise.
 */
export function firstVersionOf(
  cluster: string,
  clusterId: string,
  promise: FoundingPromise | null,
  clusterIdOf: ClusterIdOf,
): number {
  if (promise === null || clusterIdOf(cluster, promise.members) !== clusterId) return 1;
  return Math.min(...promise.members.map(({ stateVersionMax = 1 }) => stateVersionMax));
}

/** Negative when `a` ranks higher. */
export function compareRank(a: FoundingPromise, b: FoundingPromise): number {
  return b.round - a.round || compare(keyOf(a), keyOf(b));
}

function belong({ self, promise, formed, clusterIdOf }: Seen): FormationStep {
  const ids = [...new Set(formed.map(({ clusterId }) => clusterId ?? ''))];
  if (promise !== null && includes(promise, self.storeId)) {
    const clusterId = clusterIdOf(self.cluster, promise.members);
    // Another founder was quicker: it saw that all have promised.
    if (ids.includes(clusterId)) return { kind: 'found', clusterId, members: promise.members };
  }
  const [clusterId] = ids;
  if (clusterId !== undefined && ids.length === 1) return { kind: 'join', clusterId, via: formed };
  const groups = formed.map(({ nodeId, clusterId: id }) => `'${nodeId}' to ${id ?? ''}`).join(', ');
  return {
    kind: 'wait',
    promise,
    detail: `more than one group is called '${self.cluster}' (${groups}): give this coordinator the addresses of one group only`,
  };
}

function form(seen: Seen): FormationStep {
  const { self, promise, unformed, clusterIdOf } = seen;
  const problem = disagreement(self, unformed);
  if (problem !== null) return { kind: 'wait', promise, detail: problem };
  if (promise !== null && isKept(seen, promise))
    return { kind: 'found', clusterId: clusterIdOf(self.cluster, promise.members), members: promise.members };
  if (promise !== null && !isVoid(seen, promise)) return { kind: 'wait', promise, detail: missing(seen, promise) };
  const next = preferred(seen);
  if (next !== null) return { kind: 'wait', promise: next, detail: missing(seen, next) };
  const names = [self, ...unformed]
    .map(({ nodeId }) => `'${nodeId}'`)
    .toSorted()
    .join(', ');
  return {
    kind: 'wait',
    promise,
    detail: `${unformed.length + 1} of ${self.expect} coordinators see each other (${names}): start the others, or correct cluster.coordinators`,
  };
}

function disagreement(self: Unformed, unformed: readonly RaftIntroduction[]): string | null {
  const other = unformed.find(({ expect }) => expect !== self.expect);
  if (other !== undefined)
    return `'${other.nodeId}' expects ${other.expect} coordinators and '${self.nodeId}' ${self.expect}: give all the same raft.expect`;
  const names = [self, ...unformed].map(({ nodeId }) => nodeId);
  const twice = names.find((name, position) => names.indexOf(name) !== position);
  return twice === undefined ? null : `two coordinators are called '${twice}': give each its own node.id`;
}

/** Whether all members of the set have made the same promise. */
function isKept({ self, unformed }: Seen, promise: FoundingPromise): boolean {
  const isPromisedBy = (storeId: string): boolean => {
    if (storeId === self.storeId) return true;
    const reported = unformed.find((other) => other.storeId === storeId)?.promise ?? null;
    return reported !== null && compareRank(reported, promise) === 0;
  };
  return includes(promise, self.storeId) && promise.members.every(({ storeId }) => isPromisedBy(storeId));
}

/** Whether a member of the set can never make this promise. */
function isVoid({ unformed }: Seen, promise: FoundingPromise): boolean {
  return promise.members.some((member) => {
    const named = unformed.find(({ nodeId }) => nodeId === member.nodeId);
    if (named === undefined) return false;
    return named.storeId !== member.storeId || (named.promise !== null && compareRank(named.promise, promise) < 0);
  });
}

/**
 * The next promise: the first `expect` coordinators by name, ranked above our previous promise. Reuses the addresses of
 * an existing promise for the same stores.
 */
function preferred({ self, promise, unformed }: Seen): FoundingPromise | null {
  const candidates = [self, ...unformed].toSorted((a, b) => compare(a.nodeId, b.nodeId));
  if (candidates.length < self.expect) return null;
  const members = candidates.slice(0, self.expect).map(({ nodeId, storeId, httpUrl, raftUrl, stateVersionMax }) => ({
    nodeId,
    storeId,
    httpUrl,
    raftUrl,
    ...(stateVersionMax === undefined ? {} : { stateVersionMax }),
  }));
  const reported = unformed.flatMap((other) => (other.promise === null ? [] : [other.promise]));
  const same = reported.filter((other) => storesOf(other) === storesOf({ members })).toSorted(compareRank)[0];
  const round = Math.max(0, promise?.round ?? 0, ...reported.map((other) => other.round));
  const next: FoundingPromise = { round, members: [...(same?.members ?? members)] };
  return promise === null || compareRank(next, promise) < 0 ? next : { ...next, round: round + 1 };
}

function missing({ self, unformed }: Seen, promise: FoundingPromise): string {
  const waited = promise.members.filter(({ storeId }) => {
    if (storeId === self.storeId) return false;
    const reported = unformed.find((other) => other.storeId === storeId)?.promise ?? null;
    return reported === null || compareRank(reported, promise) !== 0;
  });
  const names = waited.map(({ nodeId, httpUrl }) => `'${nodeId}' at ${httpUrl}`).join(', ');
  const members = promise.members.map(({ nodeId }) => `'${nodeId}'`).join(', ');
  return `${members} are to found the group${names === '' ? '' : `, and ${names} has not agreed yet: start it; if its data folder is lost, start it with an empty one under the same name`}`;
}

function includes({ members }: FoundingPromise, storeId: string): boolean {
  return members.some((member) => member.storeId === storeId);
}

function storesOf({ members }: Pick<FoundingPromise, 'members'>): string {
  return JSON.stringify(members.map(({ nodeId, storeId }) => [nodeId, storeId]));
}

function keyOf({ members }: FoundingPromise): string {
  return JSON.stringify([
    members.map(({ nodeId }) => nodeId),
    members.map(({ storeId }) => storeId),
    members.map(({ httpUrl, raftUrl }) => [httpUrl, raftUrl]),
  ]);
}

function compare(a: string, b: string): number {
  if (a === b) return 0;
  return a < b ? -1 : 1;
}
