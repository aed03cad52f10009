/** Leases: what holders send to coordinators, and what `GET /cluster/leases` answers. See `docs/guides/leases.md`. */
import { z } from 'zod';
import { incarnationSchema, nodeIdSchema, serviceSchema } from './identity.js';

export const LEASE_TTL_MS_MAX = 366 * 86_400_000;
/** In UTF-16 units, which leaves room for any 500 characters. */
export const LEASE_NAME_LENGTH_MAX = 1000;
export const LEASE_STEPS_MAX = 100;
export const LEASE_WAIT_MS_MAX = 30_000;
export const LEASE_WAIT_TOKENS_MAX = 20_000;
export const JOB_ERROR_LENGTH_MAX = 1000;

const name = z.string().min(1).max(LEASE_NAME_LENGTH_MAX);
const id = z.string().min(1).max(256);
const token = z.int().min(1);
/** A socket that one process keeps until it ends. The part before the dot names its host and network namespace. */
const lifeline = z.string().regex(/^\w{1,32}\.[\w-]{1,64}$/);
const durationMs = z.int().min(0).max(LEASE_TTL_MS_MAX);
const ttlMs = z.int().min(1).max(LEASE_TTL_MS_MAX);

/**
 * `lead`: the caller waits for its turn, and grants are events. `job`: it does not wait. `tick`: a job whose name is
 * used once, and is forgotten when it expires.
 */
export const leaseUseSchema = z.enum(['lead', 'job', 'tick']);
export type LeaseUse = z.infer<typeof leaseUseSchema>;

/** The runs that have failed in a row, and the error of the last one. */
export const jobFailureSchema = z.object({ count: z.int().min(1), error: z.string().max(JOB_ERROR_LENGTH_MAX) });
export type JobFailure = z.infer<typeof jobFailureSchema>;

/** Sent by a caller that is willing to hand the lease over and to take it over. Repeated every 10 s while it waits. */
export const candidateStatusSchema = z.object({
  /** Why another member should have the lease: a critical check fails, it is drained, or its runs keep failing. */
  impairment: z.enum(['check', 'drain', 'runs']).nullable(),
  /** The result of the runs under the current grant. `pending`: none has succeeded yet, and too few have failed. */
  runs: z.enum(['pending', 'ok', 'failing']),
  /** With `failing`, and with `pending` after the failure of a job that runs rarely. */
  failure: jobFailureSchema.optional(),
});
export type CandidateStatus = z.infer<typeof candidateStatusSchema>;
const status = candidateStatusSchema.optional();

/** Sent with the release by a process that exists for one run. The leading coordinator counts the failures in a row. */
export const runResultSchema = z.object({
  /** Null if the run has succeeded. */
  error: z.string().max(JOB_ERROR_LENGTH_MAX).nullable(),
  failureThreshold: z.int().min(1),
  /** If the job runs rarely, its first failure is a problem already. */
  reportsRareFailure: z.boolean().optional(),
});
export type RunResult = z.infer<typeof runResultSchema>;

/** Each step may be repeated when its answer is lost. */
export const leaseStepSchema = z.discriminatedUnion('kind', [
  z.object({
    kind: z.literal('acquire'),
    name,
    /** Renewals and the release must name it. Random for each acquisition. */
    owner: id,
    /** The same in each retry, so that a retry finds an earlier success. */
    requestId: id,
    use: leaseUseSchema.default('job'),
    ttlMs,
    /** Time from the holder's proven exit until the lease is free. Null: only its time to live frees it. */
    afterCrashMs: durationMs.nullable().default(null),
    /** The caller checks the token wherever it writes, so the verdict `crashed` needs no proof of the exit. */
    isFenced: z.boolean().optional(),
    status,
  }),
  /** The lease then ends `ttlMs` from now, which may be earlier than before. */
  z.object({ kind: z.literal('renew'), name, owner: id, ttlMs, status }),
  /** Nobody gets the lease for `keepMs`. */
  z.object({
    kind: z.literal('release'),
    name,
    owner: id,
    keepMs: durationMs.default(0),
    status,
    run: runResultSchema.optional(),
  }),
  /** The caller was connected to this lifeline, and has then found its name free. */
  z.object({ kind: z.literal('witness'), name, lifeline }),
]);
export type LeaseStep = z.infer<typeof leaseStepSchema>;

const caller = { service: serviceSchema, nodeId: nodeIdSchema } as const;

export const leaseRequestSchema = z.object({
  ...caller,
  /** The incarnation of the member that holds the lease in its own process. Without it, no crash frees the lease. */
  incarnation: incarnationSchema.optional(),
  /** The caller's own lifeline, by which witnesses on its host see it end. */
  lifeline: lifeline.optional(),
  /** The environment that the caller names. Default: that of its member. */
  environment: z.string().max(256).optional(),
  /** The `group` of the last answer that the caller got. */
  group: id.optional(),
  steps: z.array(leaseStepSchema).min(1).max(LEASE_STEPS_MAX),
});
export type LeaseRequest = z.infer<typeof leaseRequestSchema>;

export const leaseResultSchema = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('granted'), token }),
  /** Another owner holds the lease, with that token. With a `lifeline`, the caller may be its witness. */
  z.object({ kind: z.literal('held'), token, nodeId: z.string(), lifeline: lifeline.optional() }),
  /** The lease cannot be granted at the moment. */
  z.object({ kind: z.literal('later'), reason: z.string(), retryInMs: z.int().min(0) }),
  /** A limit is reached. */
  z.object({ kind: z.literal('refused'), reason: z.string() }),
  /** `successor` names a healthy member if the holder is impaired. The holder should then end its work and release. */
  z.object({ kind: z.literal('renewed'), successor: z.string().optional() }),
  z.object({ kind: z.literal('released') }),
  /** The answer to a witness. */
  z.object({ kind: z.literal('noted') }),
  /** The owner does not hold the lease. */
  z.object({ kind: z.literal('lost'), reason: z.string() }),
]);
export type LeaseResult = z.infer<typeof leaseResultSchema>;

export const leaseAnswerSchema = z.object({
  /** Identifies the group of coordinators. It changes with a new founding, and with a recovery. */
  group: z.string(),
  /** The request was forwarded to the leader. Sending it there directly costs less. */
  isForwarded: z.boolean(),
  /** One for each step, in their order. */
  results: z.array(leaseResultSchema),
});
export type LeaseAnswer = z.infer<typeof leaseAnswerSchema>;

export const leaseWaitSchema = z.object({
  ...caller,
  tokens: z.array(token).min(1).max(LEASE_WAIT_TOKENS_MAX),
  waitMs: z.int().min(0).max(LEASE_WAIT_MS_MAX),
});
export type LeaseWait = z.infer<typeof leaseWaitSchema>;

export const leaseWaitAnswerSchema = z.object({
  /** The tokens whose grants have ended. After a timeout: the tokens that this coordinator does not know. */
  ended: z.array(token),
});
export type LeaseWaitAnswer = z.infer<typeof leaseWaitAnswerSchema>;

export const leaseEndSchema = z.enum(['released', 'expired', 'crashed']);
export type LeaseEnd = z.infer<typeof leaseEndSchema>;

export const leaseViewSchema = z.object({
  service: z.string(),
  name: z.string(),
  use: leaseUseSchema,
  /** Null while it is free. */
  holder: z
    .object({
      nodeId: z.string(),
      token,
      /** With `released` and `crashed` nobody holds it any more, and it is not free yet. */
      state: z.enum(['held', 'released', 'crashed']),
      sinceUnixMs: z.int().min(0),
      ageMs: z.int().min(0),
      /** Time until it is free, unless it is renewed. */
      freeInMs: z.int().min(0),
    })
    .nullable(),
  /** The previous holder; null if none is known. */
  last: z
    .object({
      nodeId: z.string(),
      token,
      cause: leaseEndSchema,
      /** For people: `billing-1 crashed`. */
      reason: z.string(),
      heldMs: z.int().min(0),
      endedAtUnixMs: z.int().min(0),
    })
    .nullable(),
});
export type LeaseView = z.infer<typeof leaseViewSchema>;

export const clusterLeasesSchema = z.object({
  /** False if the list may be out of date. */
  hasQuorum: z.boolean(),
  /** Why no lease is granted at present; null if they are. */
  hindrance: z.string().nullable(),
  /** How many leases there are on all pages. */
  total: z.int().min(0).optional(),
  /** The free ones last; otherwise by service, then by name. */
  leases: z.array(leaseViewSchema),
});
export type ClusterLeases = z.infer<typeof clusterLeasesSchema>;
