/** IPC messages to and from the member program. */
import { z } from 'zod';

export const commandSchema = z.discriminatedUnion('kind', [
  z.object({
    kind: z.literal('join'),
    nodeId: z.string(),
    service: z.string(),
    address: z.string(),
    busUrl: z.string(),
    coordinators: z.array(z.string()),
    intervalMs: z.number(),
    zone: z.string(),
  }),
  /** Freezes the main loop, as synchronous work does. */
  z.object({ kind: z.literal('block'), forMs: z.number() }),
]);
export type MemberCommand = z.infer<typeof commandSchema>;
/** Messages from the member. */
export const reportSchema = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('here') }),
  z.object({ kind: z.literal('drain'), isDraining: z.boolean(), reason: z.string() }),
]);
export type MemberReport = z.infer<typeof reportSchema>;
export type Join = Extract<MemberCommand, { kind: 'join' }>;
