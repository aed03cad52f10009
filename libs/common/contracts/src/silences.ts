/** Silences: acknowledgements, expected trouble, maintenance and recurring warnings. See `docs/guides/on-call.md`. */
import { z } from 'zod';

export const WEEKDAYS = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'] as const;
export type Weekday = (typeof WEEKDAYS)[number];

/** When a repeated maintenance begins. */
export const scheduleSchema = z.object({
  /** Absent: every day. */
  days: z.array(z.enum(WEEKDAYS)).min(1).max(7).optional(),
  /** `02:30`, on the clocks of the time zone. */
  time: z.string().max(64),
  /** `Europe/Berlin`, `UTC` or `+01:00`. A new schedule with an ambiguous abbreviation, such as `BST`, is refused. */
  timeZone: z.string().max(64),
});
export type Schedule = z.infer<typeof scheduleSchema>;

/** What a problem says of a silence that applies to it. */
export const silenceNoteSchema = z.object({
  id: z.string(),
  /** `acknowledged`, `expected`, `maintenance`, or `recurring` for a warning that was sent before. More may be added. */
  kind: z.string(),
  /** `ada`, `an operator`, or `Muster` for a recurring warning. */
  by: z.string(),
  /** The operator's words. May be empty. */
  reason: z.string(),
  /** For a recurring warning: when it was last sent. */
  createdAtUnixMs: z.int().min(0),
});
export type SilenceNote = z.infer<typeof silenceNoteSchema>;

export const silenceSchema = silenceNoteSchema.extend({
  /** Absent for a pattern of hosts. */
  key: z.string().optional(),
  /** The keys of the other names that the server had when the silence began. It applies to those too. Absent: none. */
  aliases: z.array(z.string()).optional(),
  /** The one symptom that is expected, or recurs. */
  symptom: z.object({ id: z.string(), title: z.string(), routeIds: z.array(z.string()).optional() }).optional(),
  hosts: z.string().optional(),
  schedule: scheduleSchema.optional(),
  /** The current or next period of a maintenance. */
  window: z.object({ fromUnixMs: z.int().min(0), untilUnixMs: z.int().min(0) }).optional(),
  /** When the silence ends at the latest. Absent: at no fixed time. */
  untilUnixMs: z.int().min(0).optional(),
});
export type Silence = z.infer<typeof silenceSchema>;
