/**
 * What `GET /cluster/members/:id/why` answers: the evidence behind a member's state and behind the last verdict about
 * it.
 */
import { z } from 'zod';
import { UNREACHED_WHYS } from './beat.js';
import { checkSeenSchema } from './checked.js';
import { incarnationSchema, nodeIdSchema, probeUrlSchema, urlSchema } from './identity.js';
import { exclusionSchema, failingSchema, memberMarkSchema, memberStatusSchema } from './member.js';
import { probeResultSchema } from './probe.js';
import { reasonFactsField } from './reasons.js';

/** What kind of evidence there is; see `docs/concepts/detection.md`. */
export const EVIDENCE_CLASSES = [
  'alive',
  'late',
  'left',
  'replaced',
  'crashed',
  'stalled',
  'hung',
  'unreachable',
  'overloaded',
  'evicted',
] as const;
export const evidenceClassSchema = z.enum(EVIDENCE_CLASSES);
export type EvidenceClass = z.infer<typeof evidenceClassSchema>;

export const probeSeenSchema = z.object({
  /** Node id of the prober. */
  by: nodeIdSchema,
  result: probeResultSchema,
  /** Age of the result when the evidence was collected. Milliseconds. */
  ageMs: z.number().min(0),
  mainLagMs: z.number().min(0),
});

/** Phi at a given length of silence, computed from the recent gaps between beats. */
export const phiPointSchema = z.object({ silenceMs: z.number().min(0), phi: z.number().min(0).max(300) });

export const evidenceSchema = z.object({
  class: evidenceClassSchema,
  /** Observed time since the last sign of life. Milliseconds. */
  silenceMs: z.number().min(0),
  phi: z.number().min(0).max(300),
  /** Silence after which the member is suspected, and after which it is DOWN regardless of probes. Milliseconds. */
  suspectAfterMs: z.number().min(0),
  givenUpAfterMs: z.number().min(0),
  /** Mean and deviation of the gaps between its beats. Milliseconds. */
  gapMeanMs: z.number().min(0),
  gapDeviationMs: z.number().min(0),
  mainLagMs: z.number().min(0),
  /** The member has no embedded agent, so its event loop, if any, is not measured. Absent: false. */
  isLoopUnmeasured: z.boolean().optional(),
  /** The direct lane to this coordinator. */
  lane: z.enum(['open', 'closed', 'none']),
  /** Its host closed that lane while its heartbeats were on time, as when a container is killed. Missing: no. */
  hasHungUp: z.boolean().optional(),
  /** Newest first, at most 16. */
  probes: z.array(probeSeenSchema).max(16),
  phiTrace: z.array(phiPointSchema).max(32),
  /** Members that want to pass requests to it, and cannot connect. Missing: none. */
  unreachedBy: z
    .array(z.object({ by: nodeIdSchema, why: z.enum(UNREACHED_WHYS) }))
    .max(16)
    .optional(),
});
export type Evidence = z.infer<typeof evidenceSchema>;

const processSchema = z.object({
  incarnation: incarnationSchema,
  httpUrl: urlSchema.nullable(),
  probeUrl: probeUrlSchema.nullable(),
});

export const whySchema = z.object({
  nodeId: nodeIdSchema,
  incarnation: incarnationSchema,
  status: memberStatusSchema,
  reason: z.string(),
  reasonFacts: reasonFactsField,
  changedAtUnixMs: z.int().min(0),
  index: z.int().min(0),
  term: z.int().min(0),
  marks: z.array(memberMarkSchema),
  /** The mark `failing`, with the present figures where this coordinator has them. */
  failing: failingSchema.optional(),
  excluded: exclusionSchema.optional(),
  /** Sentences on what the member has reported: crashes, limits, failing routes and calls. Absent: nothing. */
  reported: z.array(z.string()).optional(),
  /** Null for a member that serves no HTTP. Absent where that is not known. */
  httpUrl: urlSchema.nullable().optional(),
  /** Only for a checked member, which has no evidence from heartbeats. */
  checks: z.array(checkSeenSchema).optional(),
  /** The current evidence; null for a member that this coordinator has not observed. */
  now: evidenceSchema.nullable(),
  /** Why a verdict is withheld despite the evidence (self-check, brake, damping, no leader); empty if none is. */
  withheld: z.string(),
  /** The same for programs. `cause` is `leaderless`, `blind`, `unconfirmed`, `brake`, `damped`, `follower` or `refused`. */
  withheldFacts: z.object({ cause: z.string(), detail: z.string() }).optional(),
  /** Why this coordinator cannot trust its own view of the member; empty if it can. */
  doubt: z.string(),
  /** As in the status. */
  isUnknown: z.boolean().optional(),
  /**
   * Partition of the heartbeats topic that carries its beats, and how long ago our own beat came through it; null when
   * unknown.
   */
  canary: z.object({ partition: z.int().min(0), ageMs: z.number().min(0) }).nullable(),
  damping: z.object({
    penalty: z.number().min(0),
    suppressAt: z.number(),
    reuseBelow: z.number(),
    untilUnixMs: z.int().nullable(),
  }),
  brake: z.string(),
  /** Author and reason of each mark, as far as the history reaches. Absent in answers that hold only evidence. */
  marked: z
    .array(
      z.object({ mark: memberMarkSchema, reason: z.string(), reasonFacts: reasonFactsField, atUnixMs: z.int().min(0) }),
    )
    .optional(),
  /** Only for a JOINING member: the consecutive beats required, and the earliest time of admission. */
  admission: z
    .object({ beats: z.int().min(0), notBeforeUnixMs: z.int().min(0) })
    .nullable()
    .optional(),
  /** Two processes seen with this node id within the last 10 minutes. Missing or null if there was only one. */
  doubled: z
    .object({
      older: processSchema,
      newer: processSchema,
      /** When the older process was last seen. Milliseconds since 1970. */
      seenUnixMs: z.int().min(0),
      /** Whether the older process still sends beats. */
      isLive: z.boolean(),
      /** For people: what is wrong, with both addresses, and what to do. */
      detail: z.string().max(512),
    })
    .nullable()
    .optional(),
  /**
   * Only for a DOWN or LEFT member: when it will be forgotten if nothing changes. `others`: how many members of its
   * service must be HEALTHY to forget it sooner as replaced, and how many are; null if only time counts.
   */
  forgetting: z
    .object({
      atUnixMs: z.int().min(0),
      others: z.object({ needed: z.int().min(1), healthy: z.int().min(0) }).nullable(),
    })
    .nullable()
    .optional(),
  /**
   * The last SUSPECT or DOWN that this coordinator proposed about it, with what it knew then; null when there is none.
   */
  lastVerdict: z
    .object({
      status: memberStatusSchema,
      index: z.int(),
      atUnixMs: z.int(),
      reason: z.string(),
      reasonFacts: reasonFactsField,
      observers: z.array(nodeIdSchema),
      evidence: evidenceSchema,
    })
    .nullable(),
});
export type Why = z.infer<typeof whySchema>;
