/** The responses below `GET /cluster/history/` at a gateway, and below `GET /history/` at a consumer. */
import { z } from 'zod';
import { exclusionSchema, failingSchema, memberMarkSchema, memberStatusSchema } from './member.js';
import { reasonFactsField } from './reasons.js';

/**
 * `up`: takes requests and answers them. `down`: has failed; for a service, no member is up. `off`: not in service by
 * intent, or not listed. `unknown`: nothing reliable is stored about that time.
 */
export const conditionSchema = z.enum(['up', 'down', 'off', 'unknown']);
export type Condition = z.infer<typeof conditionSchema>;

/** Time spent in each condition. The four add up to the length of the period. */
export const durationsSchema = z.object({ upMs: z.int(), downMs: z.int(), offMs: z.int(), unknownMs: z.int() });
export type Durations = z.infer<typeof durationsSchema>;

/** The period that a response covers, without its end. It never reaches into the future. */
export const periodSchema = z.object({ fromUnixMs: z.int(), toUnixMs: z.int() });
export type Period = z.infer<typeof periodSchema>;

export const memberChangeSchema = z.object({
  atUnixMs: z.int(),
  nodeId: z.string(),
  service: z.string(),
  zone: z.string(),
  /** Null for a member that was not known before. */
  from: memberStatusSchema.nullable(),
  to: memberStatusSchema,
  marks: z.array(memberMarkSchema),
  /** With `isTotal`, the member counts as down. */
  failing: failingSchema.optional(),
  excluded: exclusionSchema.optional(),
  /** Why it changed: the reason of the new status, or what happened beside the status. */
  reason: z.string(),
  reasonFacts: reasonFactsField,
});
export type MemberChange = z.infer<typeof memberChangeSchema>;

export const availabilitySchema = durationsSchema.extend({
  /** The service, or the node id. */
  name: z.string(),
  /** upMs / (upMs + downMs); null if both are 0. */
  availability: z.number().min(0).max(1).nullable(),
  /** Outages that began in the period. */
  failureCount: z.int(),
  /** Mean time between failures: upMs / failureCount; null without a failure. */
  betweenFailuresMs: z.int().nullable(),
  /** Mean length of the outages that began and were recovered from in the period; null without one. */
  recoveryMs: z.int().nullable(),
  /** The period in equal parts, oldest first; as many as `steps` asked for. */
  steps: z.array(durationsSchema),
});
export type Availability = z.infer<typeof availabilitySchema>;

/** The part of an outage that is known and lies in the period. */
export const outageSchema = periodSchema.extend({
  cause: memberChangeSchema,
  /** The condition that followed; null if the outage lasted to the end of the period. */
  next: conditionSchema.nullable(),
});
export type Outage = z.infer<typeof outageSchema>;

export const servicesHistorySchema = periodSchema.extend({
  /** Least available first. */
  services: z.array(availabilitySchema.extend({ memberFailureCount: z.int() })),
});
export type ServicesHistory = z.infer<typeof servicesHistorySchema>;

/** Each list is cut off at `limit`; its count is the total. Outages and changes are newest first. */
export const memberHistorySchema = z.object({
  ...periodSchema.shape,
  ...availabilitySchema.shape,
  outages: z.array(outageSchema),
  outageCount: z.int(),
  changes: z.array(memberChangeSchema),
  changeCount: z.int(),
});
export type MemberHistory = z.infer<typeof memberHistorySchema>;

export const serviceHistorySchema = memberHistorySchema.extend({
  /** Least available first. */
  members: z.array(availabilitySchema),
  memberCount: z.int(),
});
export type ServiceHistory = z.infer<typeof serviceHistorySchema>;

export const membersAtSchema = z.object({
  atUnixMs: z.int(),
  /** False if nothing reliable is stored about that time. Then `members` is empty. */
  isKnown: z.boolean(),
  /** By service and name. `change` is the latest before that time; null where the condition is unknown. */
  members: z.array(
    z.object({
      nodeId: z.string(),
      service: z.string(),
      condition: conditionSchema,
      change: memberChangeSchema.nullable(),
    }),
  ),
});
export type MembersAt = z.infer<typeof membersAtSchema>;
