/**
 * `GET /cluster/watch?detail=brief`: the live view for people, without what only a look at one member needs. At 1,000
 * members a second costs a few kilobytes instead of hundreds.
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

/**
 * The detail levels of the live view. A client that names one can resume with `Last-Event-ID`: it gets the changes
 * since then, or a snapshot if they are no longer kept. A client that names none always starts with a full snapshot.
 */
export const WATCH_DETAILS = ['full', 'brief'] as const;
export const watchDetailSchema = z.enum(WATCH_DETAILS);
export type WatchDetail = z.infer<typeof watchDetailSchema>;

/** What costs a member most of its score: a term of it, and of the term `checks` the first check that fails. */
export const worstTermSchema = z.object({ term: z.string(), check: z.string().optional() });
export type WorstTerm = z.infer<typeof worstTermSchema>;

/** A member without vitals, terms and suspicion. */
export const briefMemberSchema = memberStatusViewSchema
  .omit({ vitals: true, healthTerms: true, phiScore: true })
  .extend({
    /** Whole. */
    healthScore: z.int().min(0).max(100),
    /** Null while its score is good, and where nothing is known of it. */
    worst: worstTermSchema.nullable(),
  });
export type BriefMember = z.infer<typeof briefMemberSchema>;

export const briefStatusSchema = clusterStatusSchema.extend({ membership: z.record(z.string(), briefMemberSchema) });
export type BriefStatus = z.infer<typeof briefStatusSchema>;

/** Facts of a member that change without a change of its status, as they are now. */
export const briefFactsSchema = z.object({
  nodeId: z.string(),
  next: nextStatusSchema.nullable().optional(),
  healthGate: healthGateSchema.nullable().optional(),
  worst: worstTermSchema.nullable(),
});
export type BriefFacts = z.infer<typeof briefFactsSchema>;

/** As `WatchMessage`; a pulse tells only what changed since the one before. */
export const briefMessageSchema = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('snapshot'), status: briefStatusSchema }),
  z.object({
    kind: z.literal('member'),
    index: z.int(),
    term: z.int(),
    from: memberStatusSchema.nullable(),
    member: briefMemberSchema,
    update: z.string().max(512).optional(),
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
    /** Members of which anything of this changed. Absent: none. */
    facts: z.array(briefFactsSchema).optional(),
  }),
]);
export type BriefMessage = z.infer<typeof briefMessageSchema>;
