/** A gateway's record in the shared backend: its address and the members it receives beats from. */
import { z } from 'zod';

const observation = z.tuple([z.string(), z.int(), z.int(), z.number(), z.number()]);

const gatewayFactsSchema = z.object({
  url: z.url({ protocol: /^https?$/ }),
  startedUnixMs: z.int().min(0),
  /** Whether it takes heartbeats only with a token. */
  checksTokens: z.boolean().default(false),
  /** Node id, incarnation, last beat, silence in milliseconds, health score. */
  heard: z.array(observation).default([]),
});
export type GatewayFacts = z.output<typeof gatewayFactsSchema>;

/** Null for a record that this release cannot read. */
export const readGatewayFacts = (facts: unknown): GatewayFacts | null =>
  gatewayFactsSchema.safeParse(facts).data ?? null;
