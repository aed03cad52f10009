/** The responses of `GET /cluster/history` and `GET /cluster/events?format=json`. */
import { z } from 'zod';
import { clusterEventSchema } from './cluster-event.js';

/** Maximum and default period of `GET /cluster/history`. */
export const HISTORY_MINUTES_MAX = 24 * 60;
export const HISTORY_MINUTES_DEFAULT = 60;

/** The peak number of unhealthy members in each time step, oldest first. */
export const clusterHistorySchema = z.object({
  /** Begin of the first step. Milliseconds since 1970. */
  fromUnixMs: z.int().min(0),
  stepMs: z.int().min(1),
  /** Members that were SUSPECT, DEGRADED or DOWN. Null for steps before the start of the retained history. */
  notWell: z.array(z.int().min(0).nullable()),
  /** The members in `notWell` that were DOWN. */
  down: z.array(z.int().min(0).nullable()),
});
export type ClusterHistory = z.infer<typeof clusterHistorySchema>;

/** Maximum and default number of events on a page. */
export const EVENTS_LIMIT_MAX = 1000;
export const EVENTS_LIMIT_DEFAULT = 100;

/** Onwards from `since`: oldest first. */
export const eventPageSchema = z.object({
  events: z.array(clusterEventSchema),
  /** Pass as `since` for the next page. */
  nextSince: z.int().min(0),
  /** Changes after `since` up to this index are no longer kept; null when none is missing. */
  missingUpToIndex: z.int().min(0).nullable(),
});
export type EventPage = z.infer<typeof eventPageSchema>;

/**
 * Back from `before`, or from now: newest first, and only what the filters name. Events of one log entry are never on
 * two pages.
 */
export const pastEventsSchema = z.object({
  events: z.array(clusterEventSchema),
  /** Pass as `before` for the next page; null if no older events are available. */
  nextBefore: z.int().min(1).nullable(),
  /** Why older events are unavailable, and what to do; null if none are missing. */
  missing: z.string().nullable(),
});
export type PastEvents = z.infer<typeof pastEventsSchema>;
