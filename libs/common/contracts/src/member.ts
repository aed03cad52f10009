/** A member as the cluster agreed on it: the record kept in `cluster.membership`, one per node. */
import { z } from 'zod';
import { checkedSchema } from './checked.js';
import { decode, type Decoded, encode, type Format } from './decoded.js';
import { factsField } from './facts.js';
import {
  incarnationSchema,
  nodeIdSchema,
  probeUrlSchema,
  resourcesSchema,
  serviceSchema,
  tagsSchema,
  urlSchema,
  zoneSchema,
} from './identity.js';
import { MEMBER_STATUSES } from './member-terms.js';
import { faultDetailSchema, reasonFactsField } from './reasons.js';

export const memberStatusSchema = z.enum(MEMBER_STATUSES);
export type MemberStatus = z.infer<typeof memberStatusSchema>;

/** True while a member counts as part of the cluster. */
export const isLive = (status: MemberStatus): boolean => status !== 'DOWN' && status !== 'LEFT';

/**
 * Marks beside the status; each takes the member's traffic away. An operator sets `cordoned` and `draining`. A member
 * is `damped` for a while after repeated failures.
 */
export const MEMBER_MARKS = ['cordoned', 'draining', 'damped'] as const;
export const memberMarkSchema = z.enum(MEMBER_MARKS);
export type MemberMark = z.infer<typeof memberMarkSchema>;

/**
 * The mark `failing`: the member is alive and does not do its job. It has a field of its own, because released readers
 * refuse a record with an unknown value in `marks`.
 */
export const failingSchema = z.object({
  /**
   * `check`: a critical check fails. `unreached`: no gateway can connect to it. `stuck`: a Kafka consumer makes no
   * progress. `errors`: its requests fail. `slow`: it answers much slower than its peers. More may be added.
   */
  cause: z.string().min(1).max(32),
  /** For people, with names and figures, as of the time of the mark: `it fails the check database: refused`. */
  detail: z.string().max(512),
  /** The same for programs. */
  detailFacts: factsField(faultDetailSchema),
  /** With the cause `errors`: the status from 400 to 499 with which it refuses what its peers serve. */
  refusedStatus: z.int().min(400).max(499).optional(),
  /** The member does hardly any of its job, or none. History counts it as down. */
  isTotal: z.boolean(),
  /** The member gets no requests while another member can take them. */
  isOut: z.boolean(),
  sinceUnixMs: z.int().min(0),
});
export type Failing = z.infer<typeof failingSchema>;

/** A member as it names itself when its address is asked. It may belong to another cluster. */
export const answererSchema = z.object({
  nodeId: nodeIdSchema,
  service: serviceSchema,
  environment: z.string().max(256).optional(),
});
export type Answerer = z.infer<typeof answererSchema>;

/** What an agent answers at `IDENTITY_PATH`: the members that run in its process. */
export const identityAnswerSchema = z.object({ members: z.array(answererSchema) });

/** Why a member is listed, but gets no requests and is in no discovery answer, not even as a last resort. */
export const exclusionSchema = z.object({
  /**
   * `environment`: it names another environment than its service, and gets no leases either. `token`: tokens are
   * required, and it has shown none. `address`: another service or environment has answered at its address. More may be
   * added.
   */
  cause: z.string().min(1).max(32),
  /** For people: `it names the environment staging, and shop is in production`. */
  detail: z.string().max(512),
  /** With the cause `environment`: that of its service. Absent if the members of the service name none. */
  environment: z.string().optional(),
  /** With the cause `address`: that `host:port`, and who has answered there. */
  address: z.string().optional(),
  answeredBy: answererSchema.optional(),
});
export type Exclusion = z.infer<typeof exclusionSchema>;

export const memberRecordSchema = z.object({
  v: z.literal(1),
  nodeId: nodeIdSchema,
  incarnation: incarnationSchema,
  status: memberStatusSchema,
  /** Why the member has this status, for people: `no heartbeat for 12.0 s (phi 16.2)`. */
  reason: z.string().max(512),
  /** The same for programs. */
  reasonFacts: reasonFactsField,
  service: serviceSchema,
  zone: zoneSchema,
  tags: tagsSchema,
  resources: resourcesSchema,
  httpUrl: urlSchema.nullable(),
  probeUrl: probeUrlSchema.nullable().default(null),
  /** Sorted, each at most once. */
  marks: z.array(memberMarkSchema).max(MEMBER_MARKS.length).default([]),
  /** From version 3 of the agreed state on. */
  failing: failingSchema.optional(),
  /**
   * The member is DOWN, and its service has as many HEALTHY members as before. From version 3 of the agreed state on.
   */
  isReplaced: z.boolean().optional(),
  /**
   * The node id of a newer member of another service that announces this member's address, while this one is out of
   * service. From version 5 of the agreed state on.
   */
  addressTakenBy: nodeIdSchema.optional(),
  /**
   * The member is SUSPECT or DOWN because its agent reported a blocked event loop, which had lasted this long at the
   * time of that verdict. Milliseconds. From version 7 of the agreed state on.
   */
  eventLoopBlockedMs: z.int().min(0).optional(),
  /** From version 6 of the agreed state on. */
  excluded: exclusionSchema.optional(),
  /** The member has no agent, and coordinators check it. From version 3 of the agreed state on. */
  checked: checkedSchema.optional(),
  /** Wall time of the change to this status, by the coordinator that proposed it. Milliseconds since 1970. */
  changedAtUnixMs: z.int().min(0),
  /** Raft index and term of the change. */
  index: z.int().min(1),
  term: z.int().min(1),
});
export type MemberRecord = z.infer<typeof memberRecordSchema>;

/** The size limit fits every valid record, even with each character escaped. */
export const MEMBER_FORMAT: Format<MemberRecord> = {
  name: 'member record',
  version: 1,
  schema: memberRecordSchema,
  bytesMax: 98_304,
};
export const encodeMember = (record: MemberRecord): Uint8Array => encode(MEMBER_FORMAT, record);
export const decodeMember = (bytes: Uint8Array): Decoded<MemberRecord> => decode(MEMBER_FORMAT, bytes);
