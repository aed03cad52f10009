/**
 * `GET /cluster/watch?detail=brief`: the live view without per-member details. With 1,000 members it costs a few
 * kilobytes a second instead of hundreds.
 */
import { z } from 'zod';
import {
  brakesMessageSchema,
  clusterStatusSchema,
  healthGateSchema,
  memberStatusViewSchema,
  nextStatusSchema,
  removedMessageSchema,
} from './cluster-status.js';
import { memberStatusSchema } from './member.js';
import { reasonFactsField } from './reasons.js';

/**
 * The detail levels of the live view. A client that names one can resume with `Last-Event-ID`: it gets the changes
 * since then, or a snapshot if they are no longer kept. A client that names none always starts with a full snapshot.
 */
export const WATCH_DETAILS = ['full', 'brief'] as const;
export const watchDetailSchema = z.enum(WATCH_DETAILS);
export type WatchDetail = z.infer<typeof watchDetailSchema>;

/** The term that lowers a member's score most; for `checks`, also the first failing check. */
export const worstTermSchema = z.object({ term: z.string(), check: z.string().optional() });
export type WorstTerm = z.infer<typeof worstTermSchema>;

/** A member without vitals, terms and suspicion. */
export const briefMemberSchema = memberStatusViewSchema
  .omit({ vitals: true, healthTerms: true, phiScore: true })
  .extend({
    healthScore: z.int().min(0).max(100),
    /** Null if the score is good or unknown. */
    worst: worstTermSchema.nullable(),
  });
export type BriefMember = z.infer<typeof briefMemberSchema>;

export const briefStatusSchema = clusterStatusSchema.extend({ membership: z.record(z.string(), briefMemberSchema) });
export type BriefStatus = z.infer<typeof briefStatusSchema>;

/** Facts of a member that change without a change of its status, as they are now. */
export const briefFactsSchema = z.object({
  nodeId: z.string(),
  next: nextStatusSchema.nullable().optional(),
  isUnknown: z.boolean().optional(),
  healthGate: healthGateSchema.nullable().optional(),
  worst: worstTermSchema.nullable(),
});
export type BriefFacts = z.infer<typeof briefFactsSchema>;

/** Like `WatchMessage`, but a pulse holds only what changed since the previous one. */
export const briefMessageSchema = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('snapshot'), status: briefStatusSchema }),
  z.object({
    kind: z.literal('member'),
    index: z.int(),
    term: z.int(),
    from: memberStatusSchema.nullable(),
    member: briefMemberSchema,
    update: z.string().max(512).optional(),
    updateFacts: reasonFactsField,
  }),
  brakesMessageSchema,
  removedMessageSchema,
  z.object({
    kind: z.literal('pulse'),
    hasQuorum: z.boolean(),
    leaderId: z.string().nullable(),
    index: z.int(),
    term: z.int(),
    /** As in the status. */
    ageMs: z.number().min(0),
    /** Node id and whole score of each member whose score changed. */
    scores: z.array(z.tuple([z.string(), z.int().min(0).max(100)])),
    /** The members whose facts changed. Absent: none. */
    facts: z.array(briefFactsSchema).optional(),
  }),
]);
export type BriefMessage = z.infer<typeof briefMessageSchema>;
