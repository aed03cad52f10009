/** Parses the detail level and resume position of a `/cluster/watch` request. Pure. */
import type { IncomingHttpHeaders } from 'node:http';
import { PARAMETER_SCHEMAS, WATCH_DETAILS, type WatchDetail, watchDetailSchema } from '@muster/contracts';
import { AppError } from '@muster/service-host';
import { type Cursor, cursorOf } from './cursor.js';

export interface WatchQuery {
  /** Null if not given: full detail, always starting with a snapshot, as in the first release. */
  readonly detail: WatchDetail | null;
  /** Where the reader resumes; null to begin with a snapshot. */
  readonly cursor: Cursor | null;
}

export function watchQuery({
  url,
  headers,
}: {
  readonly url: string;
  readonly headers: IncomingHttpHeaders;
}): WatchQuery {
  const text = new URL(url, 'http://here').searchParams.get('detail') ?? '';
  if (text === '') return { detail: null, cursor: null };
  const detail = watchDetailSchema.safeParse(text);
  if (!detail.success)
    throw new AppError('QUERY_INVALID', `detail is '${text.slice(0, 40)}': give one of ${WATCH_DETAILS.join(', ')}`, {
      statusCode: 400,
    });
  const id = headers['last-event-id'];
  return { detail: detail.data, cursor: cursorOf(Array.isArray(id) ? id[0] : id) };
}

/** The position up to which the reader has all changes from an earlier stream; null if not given. */
export const knownCursor = ({ url }: { readonly url: string }): Cursor | null =>
  cursorOf(new URL(url, 'http://here').searchParams.get('known') ?? undefined, 'known');

/** OpenAPI descriptions of the parameters. */
export const WATCH_KNOWN = {
  name: 'known',
  in: 'query',
  required: false,
  description:
    'For gateways, without `detail`: the index up to which the reader has all changes, and the first 8 characters of the cluster id, as in `4711-1f3a9c02`. The snapshot of a large cluster may then be `partial`.',
  schema: PARAMETER_SCHEMAS.form('event-id'),
};
export const WATCH_DETAIL = {
  name: 'detail',
  in: 'query',
  required: false,
  description:
    '`brief` omits vitals and score terms, `full` includes them. With either, a client that reconnects with Last-Event-ID gets only what changed since. If omitted: like `full`, but always starting with a snapshot.',
  schema: { type: 'string', enum: WATCH_DETAILS },
};
export const LAST_EVENT_ID = {
  name: 'Last-Event-ID',
  in: 'header',
  required: false,
  description: 'The id of the last event, as it came. Browsers send it by themselves.',
  schema: { type: 'string' },
};
