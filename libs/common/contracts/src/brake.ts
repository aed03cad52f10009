/** The brake (mass-failure protection): which silent members must not be declared dead, and why. */
import { z } from 'zod';
import { nodeIdSchema, zoneSchema } from './identity.js';
import { reasonFactsField } from './reasons.js';

export const brakeSchema = z.object({
  /** Null: the whole cluster. */
  zone: zoneSchema.nullable(),
  reason: z.string().max(512),
  reasonFacts: reasonFactsField,
  /** When the brake engaged. Wall time, milliseconds since 1970. */
  sinceUnixMs: z.int().min(0),
  /**
   * When rate-limited removal of silent members may begin, provided others still send beats. Milliseconds since 1970.
   */
  holdsUntilUnixMs: z.int().min(0),
  /** Members it protects: silent, and not declared dead for it. Sorted. */
  nodeIds: z.array(nodeIdSchema),
});
export type Brake = z.infer<typeof brakeSchema>;

/** A brake engages, grows to protect more members, or is released. */
export const BRAKE_STEPS = ['engaged', 'grown', 'released'] as const;
export type BrakeStep = (typeof BRAKE_STEPS)[number];
