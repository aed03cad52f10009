/**
 * Moves parts between databases when their list changes. A database that gains a part stores its new records at once,
 * and copies the older ones from a holder. The previous holder keeps the part until all new holders have it complete.
 */
import { holdersOf } from './placement.js';

/** What a consumer reports about its database. */
export interface Holding {
  readonly database: string;
  /** The list of databases that the consumer is configured with, sorted. */
  readonly databases: readonly string[];
  /** Parts of which it has every record up to its offsets. */
  readonly complete: readonly number[];
  /** Parts of which it may lack older records. */
  readonly filling: readonly number[];
}

export interface Copy {
  readonly parts: readonly number[];
  /** The parts are complete once they were copied from all of these databases. */
  readonly sources: readonly string[];
}

/**
 * The copies that are possible now; `peers` is in order of preference. If no database has a part complete, as in a new
 * cluster, it is copied from all others. That waits until all of them answer, since an absent one may have the records.
 */
export function copiesFor(own: Holding, peers: readonly Holding[]): Copy[] {
  const others = own.databases.filter((name) => name !== own.database);
  const areAllThere = others.every((name) => peers.some(({ database }) => database === name));
  const copies = new Map<string, { parts: number[]; sources: string[] }>();
  for (const part of own.filling) {
    const source = peers.find(({ database, complete }) => database !== own.database && complete.includes(part));
    if (source === undefined && !areAllThere) continue;
    const sources = source === undefined ? others : [source.database];
    const copy = copies.get(sources.join()) ?? { parts: [], sources };
    copy.parts.push(part);
    copies.set(sources.join(), copy);
  }
  return [...copies.values()];
}

/** Parts that the database may stop storing. None while consumers disagree about the list, as during a rollout. */
export function releasable(own: Holding, peers: readonly Holding[]): number[] {
  if (peers.some(({ databases }) => databases.join() !== own.databases.join())) return [];
  return [...own.complete, ...own.filling].filter((part) =>
    holdersOf(part, own.databases).every(
      (name) =>
        name !== own.database && peers.some(({ database, complete }) => database === name && complete.includes(part)),
    ),
  );
}
