/**
 * Decides whether a consumer has the database of its group. Pure.
 *
 * Each member of the group carries a label with the id of its database. The group's database is that of its running
 * members, so nothing needs to be reset when all of them move to another. One exception: a consumer without
 * `database.url` may only have forgotten it, so it yields to a configured database that has stored for this group before.
 */
import { OPEN, type Verdict } from '@muster/messaging';

/** `fallback`: there is no `database.url`. `proven`: there is one, and that database has stored for this group. */
export type Standing = 'fallback' | 'configured' | 'proven';

export interface Seat {
  readonly databaseId: string;
  /** When the consumer was admitted. Decides only between consumers that were admitted at the same time. */
  readonly sinceUnixMs: number;
  readonly nodeId: string;
  readonly standing: Standing;
}

export const formatLabel = ({ databaseId, sinceUnixMs, nodeId, standing }: Seat): string =>
  `${databaseId} ${sinceUnixMs} ${nodeId} ${standing}`;

function parseLabel(label: string): Seat {
  const [databaseId = '', sinceUnixMs = '', nodeId = '', standing = 'configured'] = label.split(' ');
  return { databaseId, sinceUnixMs: Number(sinceUnixMs), nodeId, standing: standing as Standing };
}

/** @param isMember Whether the consumer with the seat `own` is already in the group. */
export function judgeDatabase(own: Seat, isMember: boolean, labels: readonly string[]): Verdict {
  const members = [...labels.map(parseLabel), ...(isMember ? [own] : [])];
  const isAnyProven = [...members, own].some(({ standing }) => standing === 'proven');
  const [senior] = members
    .filter(({ standing }) => !isAnyProven || standing !== 'fallback')
    .toSorted((a, b) => a.sinceUnixMs - b.sinceUnixMs || (a.databaseId < b.databaseId ? -1 : 1));
  if (senior === undefined || senior.databaseId === own.databaseId) return OPEN;
  return {
    state: 'refused',
    reason: `this consumer has another database than ${senior.nodeId} of its group, so it stores and answers nothing: give all the same database.url. To change the database, stop all consumers first, this one too`,
  };
}

/** Whether a refusal may outlast the members that caused it. It may not if they only lacked a `database.url`. */
export const mayBecomeFinal = (own: Seat, labels: readonly string[]): boolean =>
  own.standing === 'fallback' || labels.some((label) => parseLabel(label).standing !== 'fallback');
