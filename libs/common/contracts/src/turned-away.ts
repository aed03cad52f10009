/** Attempts to join that a coordinator or gateway refuses. They may be a stranger's, so no field holds the sender's text. */
import { z } from 'zod';

export const JOIN_REFUSALS = [
  'no-token',
  'unknown-token',
  /** The token is known, but lacks the role agent, or is for another service or node. */
  'not-permitted',
  /** The server has no tokens, and so serves only its own machine. */
  'local-only',
  /** The server has no tokens, and was called by a host name that it does not know. */
  'host-name',
  'no-certificate',
  'plain-http',
  /** The agent speaks another version of the protocol of direct lanes. */
  'protocol',
] as const;
export type JoinRefusal = (typeof JOIN_REFUSALS)[number];

/** A streak ends after this time without a refusal. An agent tries again every 5 s at the latest. Milliseconds. */
export const TURNED_AWAY_GAP_MS = 15_000;
/** Maximum numbers of entries in one beat, and of addresses in one entry. */
export const TURNED_AWAY_MAX = 16;
export const TURNED_AWAY_ADDRESSES_MAX = 3;

export const turnedAwaySchema = z.object({
  /** A `JoinRefusal`; more may be added. */
  reason: z.string().min(1).max(32),
  /** The refusals of the streak, and the age of its first one. */
  streak: z.int().min(0),
  streakMs: z.number().min(0),
  /** Age of the latest refusal. */
  lastMs: z.number().min(0),
  /** The IP addresses of the latest connections that were refused. */
  addresses: z.array(z.string().max(64)).max(TURNED_AWAY_ADDRESSES_MAX),
});
export type TurnedAway = z.infer<typeof turnedAwaySchema>;
