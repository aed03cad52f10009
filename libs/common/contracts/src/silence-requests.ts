/** The operator routes that begin and end silences. `GET /cluster/problems` lists them. */
import { z } from 'zod';
import { operatorRequestSchema } from './coordinator-api.js';
import { MUTE_MS_MAX, problemKeySchema } from './problems.js';
import { scheduleSchema, silenceSchema } from './silences.js';

const forMs = z.int().min(1000, 'must be at least a second').max(MUTE_MS_MAX, 'must be at most 30 days');

/** `POST /cluster/problems/silence`. The same request again replaces its silence. No request shortens another silence. */
export const silenceRequestSchema = z.discriminatedUnion('kind', [
  operatorRequestSchema.extend({ kind: z.literal('acknowledged'), key: problemKeySchema }),
  operatorRequestSchema.extend({
    kind: z.literal('expected'),
    /** An open or lately closed problem. Either this or `hosts`. */
    key: problemKeySchema.optional(),
    /** The id of one of its symptoms. Needed if it lists several. */
    symptom: z.string().max(64).optional(),
    /** `*.example.com` or `hooks-*.example.com:443`. */
    hosts: z.string().max(260).optional(),
    /** Absent: until it grows. */
    forMs: forMs.optional(),
  }),
  operatorRequestSchema.extend({
    kind: z.literal('maintenance'),
    key: problemKeySchema,
    /** With a schedule: of each period, 22 hours at most. */
    forMs,
    /** Either this or `schedule`. Without both, it begins now. */
    fromUnixMs: z.int().min(0).optional(),
    schedule: scheduleSchema.strict().optional(),
  }),
]);
export type SilenceRequest = z.input<typeof silenceRequestSchema>;

/** `POST /cluster/problems/unsilence`. */
export const unsilenceRequestSchema = operatorRequestSchema.extend({ id: z.string().min(1).max(64) });
export type UnsilenceRequest = z.input<typeof unsilenceRequestSchema>;

/** The answer of both routes. */
export const silenceResultSchema = z.object({
  /** The silence that has begun or ended. */
  silence: silenceSchema,
  /** The keys of the open problems to which it applies now. */
  keys: z.array(z.string()),
  /** The receivers that have got one of those problems. */
  notifiedReceivers: z.array(z.string()).optional(),
  /** Other silences of the same kind and subject that overlap or continue it, or that hold after its end. Absent: none. */
  overlapping: z.array(silenceSchema).optional(),
  /** Until when they cover the subject together with it. Absent: there are none, or one has no fixed end. */
  coveredUntilUnixMs: z.int().min(0).optional(),
});
export type SilenceResult = z.infer<typeof silenceResultSchema>;
