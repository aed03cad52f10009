/**
 * The position at which a reader of the live view resumes: a log index, and the identity of that log. A recreated
 * cluster counts from the start, so its indexes cannot be compared with earlier ones. Pure.
 */
import { AppError } from '@muster/service-host';

export interface Cursor {
  readonly index: number;
  /** Prefix of the cluster id; empty if there is none. */
  readonly cluster: string;
}

const PLACE = /^(\d{1,15})(?:-([0-9a-f]{8}))?$/;

/** `4711-1f3a9c02`, or `4711` where the cluster has no id. */
export function eventIdOf(index: number, clusterId: string | null | undefined): string {
  const cluster = clusterPart(clusterId);
  return cluster === '' ? String(index) : `${index}-${cluster}`;
}

export const clusterPart = (clusterId: string | null | undefined): string => (clusterId ?? '').slice(0, 8);

/** Null for a missing or empty id. Throws for a malformed one; `name` says where it came from. */
export function cursorOf(lastEventId: string | undefined, name = 'Last-Event-ID'): Cursor | null {
  if (lastEventId === undefined || lastEventId === '') return null;
  const [, index, cluster = ''] = PLACE.exec(lastEventId) ?? [];
  if (index !== undefined) return { index: Number(index), cluster };
  throw new AppError(
    'QUERY_INVALID',
    `${name} is '${lastEventId.slice(0, 40)}': send the id of the last event as it came, or leave it out to begin with a snapshot`,
    { statusCode: 400 },
  );
}
