/**
 * Validates a saved state before it is proposed. Pure. All coordinators apply a committed entry, also after each
 * restart, so an unreadable state would break the group permanently.
 */
import { answererSchema, checkSchema, describeIssues, memberRecordSchema } from '@muster/contracts';
import { membershipRules, rulesIn } from '@muster/membership';
import { z } from 'zod';
import type { SavedAgreement } from '../agreement/commands.js';

/** The rules present in every state version. */
const RULES = Object.keys(rulesIn(1, membershipRules({ stabilisationMs: 1000 })));
const count = z.int().min(0);
const place = { index: count, term: count };

const member = z.looseObject({
  record: memberRecordSchema,
  seq: z.int(),
  standing: z.string().nullable(),
  admission: z.looseObject({}),
  failuresUnixMs: z.array(z.number()),
  damping: z.looseObject({ penalty: z.number(), atMs: z.number(), charged: z.number() }),
  isEvicted: z.boolean(),
  foreignAddress: z.looseObject({ address: z.string(), answeredBy: answererSchema }).optional(),
  registration: z.looseObject({ checks: z.array(checkSchema), isAuthenticated: z.boolean() }).optional(),
});
const brake = z.looseObject({
  zone: z.string().nullable(),
  reason: z.string(),
  sinceUnixMs: z.number(),
  holdMs: z.number(),
  covered: z.array(z.looseObject({ nodeId: z.string(), sinceMs: z.number() })),
  removals: z.array(z.looseObject({ zone: z.string(), atMs: z.number() })),
});
const change = z.looseObject({
  ...place,
  kind: z.enum(['transition', 'updated', 'removed', 'brake']),
  ordinal: count,
  atUnixMs: z.number(),
  member: memberRecordSchema.optional(),
});
const state = z.looseObject({
  ...place,
  stateVersion: z.int().min(1).optional(),
  rulesIndex: count,
  rules: z
    .record(z.string(), z.number())
    .refine((rules) => RULES.every((name) => name in rules), `must have each of ${RULES.join(', ')}`),
  time: z.looseObject({ term: count, unixMs: z.number(), offsetMs: z.number() }),
  members: z.array(member),
  brakes: z.array(brake),
  environments: z.array(z.looseObject({ service: z.string(), name: z.string().nullable() })).optional(),
  changes: z.array(change),
  publishedIndex: count,
  outboxDropped: count,
  forgottenIndex: count,
  leases: z.looseObject({ group: z.string().nullable(), lastToken: count }).optional(),
} satisfies Record<Exclude<keyof SavedAgreement, 'v'>, z.ZodType>);

/** The state version of a backup; null for a format that this release does not know. */
export function savedVersionOf({
  v,
  stateVersion,
}: {
  readonly v: number;
  readonly stateVersion?: unknown;
}): number | null {
  if (v === 2) return 1;
  return v === 3 && Number.isInteger(stateVersion) ? Number(stateVersion) : null;
}

/** Describes why the state is invalid; null if it is valid. */
export function faultOf(saved: object): string | null {
  const parsed = state.safeParse(saved);
  return parsed.success ? null : describeIssues(parsed.error);
}
