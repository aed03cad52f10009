/** The response of `GET /cluster/coordinators`: the coordinators, and how many of them may still fail. */
import { z } from 'zod';
import { hindranceSchema, RAFT_STATES } from './raft.js';

export const coordinatorViewSchema = z.object({
  nodeId: z.string(),
  /**
   * A Raft state, `silent` (does not answer), or `unknown` (the answering coordinator has no contact with it, because
   * only the leader has contact with all).
   */
  state: z.enum([...RAFT_STATES, 'silent', 'unknown']),
  /** Whether it has a vote. */
  voter: z.boolean(),
  /** Log entries that it lacks; null where only the leader knows, and it was not reached. */
  behind: z.int().min(0).nullable(),
  /** Time since its last message; null for the answering coordinator, and if there was none. Milliseconds. */
  silentMs: z.number().min(0).nullable(),
  /** Round trip of a heartbeat of the leader; null where that is not known. Milliseconds. */
  rttMs: z.number().min(0).nullable(),
  httpUrl: z.string(),
  /** Why it does not count towards `mayFail`; absent if it does. */
  hindrance: hindranceSchema.optional(),
});
export type CoordinatorView = z.infer<typeof coordinatorViewSchema>;

export const coordinatorsViewSchema = z.object({
  leaderId: z.string().nullable(),
  term: z.int().min(0),
  hasQuorum: z.boolean(),
  /** How many more coordinators may fail without losing the quorum. */
  mayFail: z.int().min(0),
  /** The answering coordinator; null if there are none because gateways keep the membership themselves. */
  servedBy: z.string().nullable(),
  /** Sorted by node id. */
  coordinators: z.array(coordinatorViewSchema),
  /** True if the only coordinator announces the same host as the answering gateway, and that is not loopback. */
  sharesHost: z.boolean().optional(),
  /** True if the answering gateway would relay the caller's requests to these coordinators, below `/cluster/via`. */
  relays: z.boolean().optional(),
});
export type CoordinatorsView = z.infer<typeof coordinatorsViewSchema>;
