/** Checked members as readers see them: programs without an agent, which coordinators check. */
import { z } from 'zod';

export const CHECKS_MAX = 8;
/** Keeps a member record within the size that released readers accept. Bytes. */
const CHECKED_BYTES_MAX = 16_384;

const text = z.string().max(512);

/** What a client of Consul's API has written and expects to read back. */
export const consulServiceSchema = z.object({
  id: text.min(1),
  name: text.min(1),
  host: text,
  port: z.int().min(0).max(65_535),
  tags: z.array(text),
  meta: z.record(text, text),
  /** The address from which it registered. Replicas that send the same id differ in this. */
  caller: text,
});
export type ConsulService = z.infer<typeof consulServiceSchema>;

const checkViewSchema = z.object({
  name: z.string().min(1).max(64),
  /** Its id in Consul's API. */
  id: text.optional(),
  /** Without credentials and query. Null for a TTL check, which the program reports itself. */
  url: text.nullable(),
  /** The interval, or the time to live. Milliseconds. */
  everyMs: z.int().min(1),
});

export const checkedSchema = z
  .object({
    /** Where it was registered: `file`, `api` or `consul`. More may be added. */
    source: z.string().max(32),
    checks: z.array(checkViewSchema).max(CHECKS_MAX),
    consul: consulServiceSchema.optional(),
  })
  .refine(
    (checked) => new TextEncoder().encode(JSON.stringify(checked)).length <= CHECKED_BYTES_MAX,
    `its tags, meta and checks must have at most ${CHECKED_BYTES_MAX} bytes together`,
  );
export type Checked = z.infer<typeof checkedSchema>;

/**
 * - `passing`, `warning`, `failing`: the program answered, or reported, that.
 * - `refused`: nothing listens at the address.
 * - `stalled`: the connection was accepted, and no answer came in time.
 * - `silent`: no connection, or no report in time.
 */
export const CHECK_OUTCOMES = ['passing', 'warning', 'failing', 'refused', 'stalled', 'silent'] as const;
export interface CheckOutcome {
  readonly result: (typeof CHECK_OUTCOMES)[number];
  /** For people. Never holds the body of an answer. */
  readonly detail: string;
}

/** A check with its latest result at one coordinator. */
export const checkSeenSchema = checkViewSchema.extend({
  /** Null before the first one. */
  result: z.enum(CHECK_OUTCOMES).nullable(),
  detail: z.string(),
  /** Milliseconds; 0 without a result. */
  ageMs: z.number().min(0),
});
export type CheckSeen = z.infer<typeof checkSeenSchema>;
