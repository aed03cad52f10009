/** A dead letter as the command line knows it: its id, its facts, and whether a retry can succeed. Pure. */
import {
  type BusRecord,
  decodeClusterEvent,
  decodeLog,
  EVENTS_TOPIC,
  HEARTBEATS_TOPIC,
  LOGS_TOPIC,
} from '@muster/contracts';
import { DEAD_LETTER_HEADERS as HEADERS } from '@muster/messaging';
import { CliError, EXIT } from '../../exit-codes.js';

export const TOPIC_OF = { logs: LOGS_TOPIC.name, events: EVENTS_TOPIC.name, heartbeats: HEARTBEATS_TOPIC.name };
export type Source = keyof typeof TOPIC_OF;

export interface Letter {
  /** Its place in the dead-letter topic: `logs:OFFSET`, or `logs:PARTITION.OFFSET` outside partition 0. */
  readonly id: string;
  readonly source: Source;
  /** ISO 8601. */
  readonly failedAt: string;
  readonly reason: string;
  /** Where the record was when it failed. */
  readonly origin: { readonly topic: string; readonly partition: string | null; readonly offset: string | null };
  /** The value was too large to be kept. */
  readonly isValueDropped: boolean;
  /** As it was published. */
  readonly record: Pick<BusRecord, 'key' | 'value' | 'headers'>;
}

const ADDED_HEADERS: readonly string[] = Object.values(HEADERS);

export const letterOf = (
  source: Source,
  partition: number,
  { key, value, headers, offset, timestampUnixMs }: BusRecord,
): Letter => ({
  id: `${source}:${partition === 0 ? '' : `${partition}.`}${offset}`,
  source,
  failedAt: headers[HEADERS.failedAt] ?? new Date(timestampUnixMs).toISOString(),
  reason: headers[HEADERS.reason] ?? 'no reason was recorded',
  origin: {
    topic: TOPIC_OF[source],
    partition: headers[HEADERS.partition] ?? null,
    offset: headers[HEADERS.offset] ?? null,
  },
  isValueDropped: HEADERS.droppedBytes in headers,
  record: {
    key,
    value,
    headers: Object.fromEntries(Object.entries(headers).filter(([name]) => !ADDED_HEADERS.includes(name))),
  },
});

export function sourceOf(id: string): Source {
  const [, source = ''] = /^(\w+):(?:\d+\.)?\d+$/.exec(id) ?? [];
  if (Object.hasOwn(TOPIC_OF, source)) return source as Source;
  throw new CliError(
    EXIT.usage,
    `"${id}" is not the id of a dead letter, such as logs:17; \`muster dlq list\` shows them`,
  );
}

export const withValue = (letter: Letter, value: Uint8Array): Letter => ({
  ...letter,
  isValueDropped: false,
  record: { ...letter.record, value },
});

/** Null if it may be retried. An invalid record would only come back as one more dead letter. */
export function whyNoRetry({ source, isValueDropped, record: { value } }: Letter): string | null {
  if (source === 'heartbeats') return 'old heartbeats are not replayed';
  if (isValueDropped) return 'its value was too large to be kept';
  if (value === null) return 'it has no value';
  const decoded = source === 'logs' ? decodeLog(value) : decodeClusterEvent(value);
  return decoded.kind === 'ok' ? null : `still invalid: ${decoded.reason}`;
}
