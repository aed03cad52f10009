/**
 * HTTP bodies about the Raft group, for coordinators and operators: identity, peers and joining. `raftUrl` is
 * `raft://host:port`. A coordinator is identified by node id and store id, never by its address.
 */
import { z } from 'zod';
import { nodeIdSchema, urlSchema } from './identity.js';

const RAFT_URL = /^raft:\/\/(\[[0-9A-Fa-f:.]+\]|[A-Za-z0-9._-]+):\d{1,5}$/;
export const raftUrlSchema = z.string().regex(RAFT_URL, 'must be raft://host:port').max(512);

/** Determines which commands and rules apply. The first release supports version 1 and reports no version. */
export const stateVersionSchema = z.int().min(1);

/** Created with the data folder, so a coordinator with a wiped disk counts as a different member. */
export const storeIdSchema = z.uuid();
export const clusterIdSchema = z.uuid();

/**
 * `forming`: waits until all expected coordinators agree on the first members; `joining`: waits to be taken into a
 * group that exists; `removed`: was taken out of the group for good; `shutdown`: has stopped. The others are Raft's
 * roles.
 */
export const RAFT_STATES = ['forming', 'joining', 'follower', 'candidate', 'leader', 'removed', 'shutdown'] as const;
export const raftStateSchema = z.enum(RAFT_STATES);
export type RaftState = z.infer<typeof raftStateSchema>;

/** Why a coordinator does not count towards those that may fail. */
export const hindranceSchema = z.object({
  /** `silent`, `slow-disk`, `behind`, `cut-off` or `no-quorum`. Later releases may add others. */
  kind: z.string(),
  /** For `cut-off`: the voter at the other end of the broken link. */
  from: nodeIdSchema.optional(),
});
export type Hindrance = z.infer<typeof hindranceSchema>;

export const raftPeerSchema = z.object({
  nodeId: nodeIdSchema,
  storeId: storeIdSchema,
  httpUrl: urlSchema,
  raftUrl: raftUrlSchema,
  /** False for a learner, which receives the log and has no vote. */
  voter: z.boolean(),
  /** Highest entry that the peer is known to hold; null if only the leader knows it. */
  matchIndex: z.int().min(0).nullable(),
  /** Time since the peer's last message; null if there was none. Milliseconds. */
  silentMs: z.number().min(0).nullable(),
  /** Round trip of a heartbeat, smoothed; null where only the leader knows. Milliseconds. */
  rttMs: z.number().min(0).nullable(),
  /** The leader's verdict; null if the peer counts. Absent without a leader. */
  hindrance: hindranceSchema.nullable().optional(),
});
export type RaftPeer = z.infer<typeof raftPeerSchema>;

/** What `GET /raft/status` answers. */
export const raftStatusSchema = z.object({
  cluster: z.string(),
  nodeId: nodeIdSchema,
  storeId: storeIdSchema,
  /** Null until the group is formed or joined. */
  clusterId: clusterIdSchema.nullable(),
  state: raftStateSchema,
  /** What the coordinator waits for, or what is wrong; empty if all is well. */
  detail: z.string(),
  term: z.int().min(0),
  leaderId: nodeIdSchema.nullable(),
  commitIndex: z.int().min(0),
  appliedIndex: z.int().min(0),
  lastIndex: z.int().min(0),
  snapshotIndex: z.int().min(0),
  hasQuorum: z.boolean(),
  /**
   * Age of the local state: time since a majority answered (leader), or since the leader's last message (follower).
   * Null before the first contact. Milliseconds.
   */
  contactAgeMs: z.number().min(0).nullable(),
  /** Members, ourselves among them, by node id. */
  peers: z.array(raftPeerSchema),
  /** Version of the agreed state, as far as it is known here. Absent: 1. */
  stateVersion: stateVersionSchema.optional(),
  /** Highest state version that this coordinator supports. Absent: 1. */
  stateVersionMax: stateVersionSchema.optional(),
});
export type RaftStatus = z.infer<typeof raftStatusSchema>;

/**
 * The founding members, sorted by node id, with their initial addresses. A promise that conflicts with an earlier one
 * has a later round.
 */
export const foundingPromiseSchema = z.object({
  round: z.int().min(0),
  members: z
    .array(
      z.object({
        nodeId: nodeIdSchema,
        storeId: storeIdSchema,
        httpUrl: urlSchema,
        raftUrl: raftUrlSchema,
        stateVersionMax: stateVersionSchema.optional(),
      }),
    )
    .min(1)
    .max(7),
});
export type FoundingPromise = z.infer<typeof foundingPromiseSchema>;

/**
 * What `GET /raft/introduction?nonce=N` answers: all that another coordinator needs to form a group with us, or to join
 * ours. The header `x-muster-signature` holds the HMAC-SHA-256 of nonce and body under the secret of the cluster.
 */
export const raftIntroductionSchema = z.object({
  cluster: z.string(),
  nodeId: nodeIdSchema,
  storeId: storeIdSchema,
  clusterId: clusterIdSchema.nullable(),
  httpUrl: urlSchema,
  raftUrl: raftUrlSchema,
  /** Coordinators that have to agree before a group is formed. Count. */
  expect: z.int().min(1).max(7),
  /**
   * The only members with which we promise to found the group, as long as they still can; null until we see them all.
   */
  promise: foundingPromiseSchema.nullable(),
  leaderId: nodeIdSchema.nullable(),
  leaderHttpUrl: urlSchema.nullable(),
  /** Highest state version that this coordinator supports. Absent: 1. */
  stateVersionMax: stateVersionSchema.optional(),
});
export type RaftIntroduction = z.infer<typeof raftIntroductionSchema>;

/** The response of `GET /raft/join-nonce`: the leader's nonce for signing a join. Valid once, for a few seconds. */
export const raftJoinNonceSchema = z.object({ nonce: z.string().regex(/^[0-9a-z-]{16,160}$/) });
export type RaftJoinNonce = z.infer<typeof raftJoinNonceSchema>;

/**
 * `POST /raft/join`: a coordinator asks to be taken in. Signed like an introduction, over a nonce of the leader, which
 * comes along in the header `x-muster-nonce`. Any member takes it and passes it to the leader.
 */
export const raftJoinSchema = z.strictObject({
  cluster: z.string(),
  nodeId: nodeIdSchema,
  storeId: storeIdSchema,
  httpUrl: urlSchema,
  raftUrl: raftUrlSchema,
});
export type RaftJoin = z.infer<typeof raftJoinSchema>;
export const raftJoinAnswerSchema = z.object({
  clusterId: clusterIdSchema,
  peers: z.array(raftPeerSchema.pick({ nodeId: true, storeId: true, httpUrl: true, raftUrl: true, voter: true })),
});
export type RaftJoinAnswer = z.infer<typeof raftJoinAnswerSchema>;

/** Read consistency: the local state, the leader's state, or a state that includes every acknowledged change. */
export const CONSISTENCIES = ['stale', 'leader', 'linearizable'] as const;
export const consistencySchema = z.enum(CONSISTENCIES);
export type Consistency = z.infer<typeof consistencySchema>;

/** Headers of every answer about the cluster: the log index, term and age of its data, and who served it. */
export const READ_HEADERS = {
  index: 'x-muster-index',
  term: 'x-muster-term',
  ageMs: 'x-muster-age-ms',
  servedBy: 'x-muster-served-by',
} as const;
/** Marks a forwarded request, which is never forwarded again. */
export const FORWARDED_HEADER = 'x-muster-forwarded-by';
export const SIGNATURE_HEADER = 'x-muster-signature';
export const NONCE_HEADER = 'x-muster-nonce';

/** `POST /raft/transfer`: the new leader; without `to`, the most up-to-date voter. */
export const raftTransferSchema = z.strictObject({ to: nodeIdSchema.optional() });
export const raftTransferAnswerSchema = z.object({
  from: nodeIdSchema,
  leaderId: nodeIdSchema,
  /** Time from the request at the old leader until the new leader is known. Milliseconds. */
  tookMs: z.number().min(0),
});
export type RaftTransferAnswer = z.infer<typeof raftTransferAnswerSchema>;

/** `POST /raft/upgrade`: the target state version; by default the newest that the leader supports. */
export const raftUpgradeSchema = z.strictObject({ to: stateVersionSchema.optional() });
export const raftUpgradeAnswerSchema = z.object({
  /** Version before; the same as `stateVersion` when there was nothing to do. */
  from: stateVersionSchema,
  stateVersion: stateVersionSchema,
});
export type RaftUpgradeAnswer = z.infer<typeof raftUpgradeAnswerSchema>;

export const SAVED_STATE_FORMAT = 'muster-snapshot';
/** What `GET /raft/snapshot` gives and `POST /raft/restore` takes back: the agreed state at one index of the log. */
export const savedStateSchema = z.object({
  format: z.literal(SAVED_STATE_FORMAT),
  v: z.literal(1),
  cluster: z.string(),
  clusterId: clusterIdSchema.nullable(),
  index: z.int().min(0),
  term: z.int().min(0),
  savedAtUnixMs: z.int().min(0),
  savedBy: nodeIdSchema,
  /** SHA-256 of the JSON of `state`. Hex. */
  digest: z.string().regex(/^[0-9a-f]{64}$/),
  /**
   * SHA-256 of the state with sorted keys; a match of either digest is enough. Absent in snapshots of earlier releases.
   */
  sortedDigest: z
    .string()
    .regex(/^[0-9a-f]{64}$/)
    .optional(),
  state: z.looseObject({ v: z.int(), members: z.array(z.looseObject({})) }),
});
export type SavedState = z.infer<typeof savedStateSchema>;

/** `POST /raft/restore`. `confirm`: the name of the cluster whose state is replaced. */
export const raftRestoreSchema = z.strictObject({
  confirm: z.string().max(64).default(''),
  snapshot: savedStateSchema,
});
export const raftRestoreAnswerSchema = z.object({
  index: z.int().min(0),
  term: z.int().min(0),
  members: z.int().min(0),
});
export type RaftRestoreAnswer = z.infer<typeof raftRestoreAnswerSchema>;
