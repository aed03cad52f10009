/** What `GET /cluster/status` answers on coordinator and gateway, and what `GET /cluster/watch` streams. */
import { z } from 'zod';
import { vitalsSchema } from './beat.js';
import { BRAKE_STEPS, brakeSchema } from './brake.js';
import { memberRecordSchema, memberStatusSchema } from './member.js';
import { clusterIdSchema, consistencySchema } from './raft.js';
import { reasonFactsField } from './reasons.js';

/** One named share of the health score. */
export const scoreTermSchema = z.object({
  name: z.string(),
  /** How good this dimension is. 0..1. */
  value: z.number().min(0).max(1),
  /** Its share in the score. 0..1. */
  weight: z.number().min(0).max(1),
});
export type ScoreTerm = z.infer<typeof scoreTermSchema>;

/** The member's next status if nothing changes, and the latest time for it. */
export const nextStatusSchema = z.object({ status: memberStatusSchema, atUnixMs: z.int().min(0) });
export type NextStatus = z.infer<typeof nextStatusSchema>;

/**
 * A factor on the sum of the score's terms, caused by one severe fault: `heartbeat`, `errors`, `checks`, `moving` (the
 * main loop is stalled) or `served` (nobody can connect to the member).
 */
export const healthGateSchema = z.object({ factor: z.number().min(0).max(1), by: z.string() });
export type HealthGate = z.infer<typeof healthGateSchema>;

export const memberStatusViewSchema = memberRecordSchema.omit({ v: true }).extend({
  status: memberStatusSchema,
  /** 0..100, higher is better; 0 when DOWN or LEFT. */
  healthScore: z.number().min(0).max(100),
  healthTerms: z.array(scoreTermSchema),
  /** Suspicion from silence. 0..300; for display, decisions use deadlines. */
  phiScore: z.number().min(0).max(300),
  /** ISO 8601; the coordinator's wall clock when the last beat arrived. */
  lastHeartbeatTime: z.iso.datetime(),
  vitals: vitalsSchema.nullable(),
  /**
   * Whether this incarnation presented a token for its name, service and address. Absent if none is required, and in a
   * coordinator's first 20 s for a member that has not connected to it yet.
   */
  isAuthenticated: z.boolean().optional(),
  /**
   * The status may be out of date: the coordinator is behind or cut off, and has had no sign of life for longer than it
   * would take to suspect the member. Absent or false otherwise.
   */
  isUnknown: z.boolean().optional(),
  /** The next status if nothing changes. Null if time alone changes nothing; absent if unknown. */
  next: nextStatusSchema.nullable().optional(),
  /** Null where the terms add up to the score. Absent where that is not known. */
  healthGate: healthGateSchema.nullable().optional(),
});
export type MemberStatusView = z.infer<typeof memberStatusViewSchema>;

export const clusterStatusSchema = z.object({
  cluster: z.string(),
  totalNodes: z.int().min(0),
  healthyNodes: z.int().min(0),
  hasQuorum: z.boolean(),
  leaderId: z.string().nullable(),
  /** Log index and term that this answer reflects. */
  index: z.int().min(0),
  term: z.int().min(0),
  /** Time since the last contact: of a coordinator with its group, of a gateway with a coordinator. Milliseconds. */
  ageMs: z.number().min(0),
  /** The requested read consistency. */
  consistency: consistencySchema.optional(),
  /** The coordinator that answered. */
  servedBy: z.string().optional(),
  /** True if the coordinator listens beyond loopback and requires no token: whoever reaches it can change members. */
  isExposed: z.boolean().optional(),
  /** `gossip`: the gateway added information from gossip while it had no contact with a quorum. */
  source: z.literal('gossip').optional(),
  /** With `source`: how many of `totalNodes` take part in gossip. Nothing is learnt about the others. */
  gossipNodes: z.int().min(0).optional(),
  /** The active brakes. */
  brakes: z.array(brakeSchema).default([]),
  /** The Raft group that `index` belongs to; a newly founded group restarts the count. Absent without a group. */
  clusterId: clusterIdSchema.nullable().optional(),
  /** Only on pages: the value of `after` for the next page, or null on the last. */
  nextAfter: z.string().nullable().optional(),
  membership: z.record(z.string(), memberStatusViewSchema),
});
export type ClusterStatus = z.infer<typeof clusterStatusSchema>;

/** A beat-to-beat reading of one member, for the stream. */
export const pulseSchema = memberStatusViewSchema.pick({
  nodeId: true,
  incarnation: true,
  healthScore: true,
  healthTerms: true,
  phiScore: true,
  lastHeartbeatTime: true,
  vitals: true,
  isAuthenticated: true,
  isUnknown: true,
  next: true,
  healthGate: true,
});
export type Pulse = z.infer<typeof pulseSchema>;

/** All active brakes. `news` is the change that caused this message, if any (zone null: the whole cluster). */
export const brakesMessageSchema = z.object({
  kind: z.literal('brakes'),
  index: z.int(),
  term: z.int(),
  brakes: z.array(brakeSchema),
  news: z
    .object({
      step: z.enum(BRAKE_STEPS),
      zone: z.string().nullable(),
      reason: z.string(),
      reasonFacts: reasonFactsField,
    })
    .optional(),
});
export const removedMessageSchema = z.object({
  kind: z.literal('removed'),
  index: z.int(),
  term: z.int(),
  nodeId: z.string(),
});

/**
 * Server-sent events of `GET /cluster/watch`; the SSE `event:` name is `kind`, `id:` the log index. First a `snapshot`,
 * then a `member` per change (several may share an index: they were agreed together, and only the last has the id),
 * `brakes` when one engages, grows or is released, a `removed` per reaped member, and a `pulse` every second and when
 * quorum or leader change.
 */
export const watchMessageSchema = z.discriminatedUnion('kind', [
  z.object({
    kind: z.literal('snapshot'),
    status: clusterStatusSchema,
    /**
     * Only for a reader that asked with `known`. The status then lists only the members that have changed since.
     * `memberCount` is the number of all members, whatever their status.
     */
    partial: z.object({ removed: z.array(z.string()), memberCount: z.int() }).optional(),
  }),
  /** `update` describes a change other than of the status. */
  z.object({
    kind: z.literal('member'),
    index: z.int(),
    term: z.int(),
    from: memberStatusSchema.nullable(),
    member: memberStatusViewSchema,
    update: z.string().max(512).optional(),
    updateFacts: reasonFactsField,
  }),
  brakesMessageSchema,
  removedMessageSchema,
  /** `ageMs` as in the status. */
  z.object({
    kind: z.literal('pulse'),
    hasQuorum: z.boolean(),
    leaderId: z.string().nullable(),
    index: z.int(),
    term: z.int(),
    ageMs: z.number().min(0).optional(),
    /** As in the status: a group may be founded after the snapshot. */
    clusterId: clusterIdSchema.nullable().optional(),
    pulses: z.array(pulseSchema),
  }),
]);
export type WatchMessage = z.infer<typeof watchMessageSchema>;
