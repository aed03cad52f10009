/** Summarises the reports of consumers for operators. Pure. */
import { ALL_PARTS } from '@muster/log-query';
import type { Peer } from './peers.js';
import type { Overview } from './schemas.js';

type Entry = Overview['databases'][number];

export const overviewOf = (names: readonly string[], peers: readonly Peer[]): Overview => ({
  databases: names.map((name) =>
    entryOf(
      name,
      peers.filter(({ database }) => database === name),
    ),
  ),
});

/** The lowest number of complete, up-to-date copies that any part has. */
export function copiesMin(answering: readonly Peer[]): number {
  const holdersOf = (part: number) =>
    answering.filter(({ complete, isCurrent }) => isCurrent && complete.includes(part));
  return Math.min(...ALL_PARTS.map((part) => new Set(holdersOf(part).map(({ database }) => database)).size));
}

function entryOf(name: string, peers: readonly Peer[]): Entry {
  const answering = peers.filter(({ fault }) => fault === null);
  const [first] = answering;
  const entry = (state: Entry['state'], detail = ''): Entry => ({
    name,
    state,
    detail,
    partsComplete: first?.complete.length ?? 0,
    partsFilling: first?.filling.length ?? 0,
    consumers: peers.map(({ nodeId }) => nodeId).toSorted(),
  });
  if (first === undefined) return entry('away', peers[0]?.fault ?? 'no consumer reports it');
  if (answering.some(({ id }) => id !== first.id))
    return entry('conflict', 'its consumers use different databases: give each database a name of its own');
  if (first.filling.length > 0) return entry('filling');
  return entry(answering.some(({ isCurrent }) => isCurrent) ? 'current' : 'behind');
}
