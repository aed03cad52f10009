/**
 * Decides whether a consumer has the database of its group. Pure.
 *
 * Each member of the group carries a label with the id of its database. The group's database is that of its running
 * members, so nothing needs to be reset when all of them move to another.
 */
import { OPEN, type Verdict } from '@muster/messaging';

export interface Seat {
  readonly databaseId: string;
  /** When the consumer was admitted. Decides only between consumers that were admitted at the same time. */
  readonly sinceUnixMs: number;
  readonly nodeId: string;
}

export const formatLabel = ({ databaseId, sinceUnixMs, nodeId }: Seat): string =>
  `${databaseId} ${sinceUnixMs} ${nodeId}`;

function parseLabel(label: string): Seat {
  const [databaseId = '', sinceUnixMs = '', nodeId = ''] = label.split(' ');
  return { databaseId, sinceUnixMs: Number(sinceUnixMs), nodeId };
}

/** @param isMember Whether the consumer with the seat `own` is already in the group. */
export function judgeDatabase(own: Seat, isMember: boolean, labels: readonly string[]): Verdict {
  const [senior] = [...labels.map(parseLabel), ...(isMember ? [own] : [])].toSorted(
    (a, b) => a.sinceUnixMs - b.sinceUnixMs || (a.databaseId < b.databaseId ? -1 : 1),
  );
  if (senior === undefined || senior.databaseId === own.databaseId) return OPEN;
  return {
    state: 'refused',
    reason: `this consumer has another database than ${senior.nodeId} of its group, so it stores and answers nothing: give all the same database.url. To change the database, stop all consumers first`,
  };
}
