/** What producers and consumers answer about log records and stored events. */
import { z } from 'zod';
import { clusterEventSchema } from './cluster-event.js';
import { logRecordSchema } from './log-record.js';

/** The response of `POST /logs` at a producer, sent once the bus has the records. */
export const logsAcceptedSchema = z.object({
  accepted: z.int().min(1),
  /** Those of the first 10,000 records, in the order of the request. */
  ids: z.array(z.string()),
  /** Present if the records have U+FFFD in place of bytes that could not be decoded. */
  warning: z.string().optional(),
});

export const storedLogSchema = logRecordSchema.omit({ v: true, timeUnixMs: true }).extend({ time: z.iso.datetime() });
export type StoredLog = z.infer<typeof storedLogSchema>;

/** With several databases: parts of the records for which an answer may be incomplete. */
export const missingPartsSchema = z.object({
  reason: z.enum(['unanswered', 'filling', 'behind', 'no-quorum']),
  /** The databases that should hold these parts. */
  databases: z.array(z.string()),
  parts: z.array(z.int()),
  /** The errors of the databases that failed to answer this query. */
  detail: z.string().optional(),
});
export type MissingParts = z.infer<typeof missingPartsSchema>;

/** Absent with one database; empty if the answer is complete. */
const missing = z.array(missingPartsSchema).optional();
const nextCursor = z.string().nullable();
/** `GET /logs` at a consumer, newest first. `nextCursor`: give it as `cursor` for the next page; null on the last one. */
export const storedLogsSchema = z.object({ items: z.array(storedLogSchema), nextCursor, missing });
/** `GET /events` at a consumer, in the same way. */
export const storedEventsSchema = z.object({ items: z.array(clusterEventSchema), nextCursor });
export const logCountSchema = z.object({
  count: z.int().min(0),
  /** With `steps`: the count of each part of the period, oldest first. */
  counts: z.array(z.int().min(0)).optional(),
  missing,
});
