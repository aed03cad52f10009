/** Sorts the member rows, and keeps their order stable while the user reads. Pure. */
import { stateOf, STATES } from '@muster/explain';
import type { Member } from '../../live/brief-message.js';

export const COLUMNS = ['state', 'name', 'service', 'zone', 'score', 'since'] as const;
export type Column = (typeof COLUMNS)[number];
export interface Sort {
  readonly by: Column;
  readonly isReversed: boolean;
}

/** Parses `score`, or `-score` for reverse order. The default puts the worst states first. */
export function readSort(text: string | null): Sort {
  const isReversed = text?.startsWith('-') === true;
  const by = COLUMNS.find((column) => column === text?.replace('-', '')) ?? 'state';
  return { by, isReversed };
}

/** The `sort` parameter after a click on a column; empty for the default order. */
export const sortAfter = (sort: Sort, column: Column): string => {
  const isReversed = sort.by === column && !sort.isReversed;
  return column === 'state' && !isReversed ? '' : `${isReversed ? '-' : ''}${column}`;
};

/** Since when a mark has held each of these members out of rotation. */
export type MarkedSince = Readonly<Record<string, number | undefined>>;

const text = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);
const COMPARE: Readonly<Record<Column, (a: Member, b: Member, marked: MarkedSince) => number>> = {
  state: (a, b) => STATES.indexOf(stateOf(a)) - STATES.indexOf(stateOf(b)),
  name: () => 0,
  service: (a, b) => text(a.service, b.service),
  zone: (a, b) => text(a.zone, b.zone),
  score: (a, b) => a.healthScore - b.healthScore,
  since: (a, b, marked) => (marked[b.nodeId] ?? b.changedAtUnixMs) - (marked[a.nodeId] ?? a.changedAtUnixMs),
};

/** `members` must be sorted by name. Ties keep that order. */
export function sorted(
  members: readonly Member[],
  { by, isReversed }: Sort,
  marked: MarkedSince = {},
): readonly Member[] {
  if (by === 'name') return isReversed ? members.toReversed() : members;
  const compare = COMPARE[by];
  return members.toSorted((a, b) => (isReversed ? -compare(a, b, marked) : compare(a, b, marked)));
}

/** Keeps the previous order and appends new rows, so that nothing moves while the user reads. */
export function kept(before: readonly string[], wanted: readonly string[]): readonly string[] {
  const known = new Set(before);
  const added = wanted.filter((nodeId) => !known.has(nodeId));
  return added.length === 0 ? before : [...before, ...added];
}

export const isSame = (a: readonly string[], b: readonly string[]): boolean =>
  a === b || (a.length === b.length && a.every((one, at) => one === b[at]));
