/**
 * What a process knows of the other ends of its connections. Coordinators work out from it who stands behind an
 * address. See `docs/guides/addresses.md`.
 */
import { z } from 'zod';
import { CALL_TARGETS_MAX, callReportSchema, DIGEST_LENGTH, TARGET_LENGTH_MAX } from './traffic.js';

export const PEERS_EVERY_MS = 30_000;
export const PEER_IPS_MAX = 8;
export const INBOUND_NAMES_MAX = 8;

/** Private and loopback addresses only, as hosts in a URL: `10.0.3.7`, `[fd00::7]`. The latest come first. */
const ipsSchema = z.array(z.string().max(48)).max(PEER_IPS_MAX);
/** The digest of an HTTP `Host` in lower case, without the port. It may name a customer, so its text is never sent. */
const hostSchema = z.string().max(DIGEST_LENGTH);

export const outboundSchema = z.object({
  to: callReportSchema.shape.to,
  /** Where its open connections lead, or else its latest one did. Absent: public, or not known. */
  ips: ipsSchema.optional(),
  /** Only for HTTP and gRPC. */
  host: hostSchema.optional(),
  /** The same for all nodes: the id of a Kafka, a seed of a Redis Cluster, or `SENTINEL/NAME`. */
  cluster: z.string().max(TARGET_LENGTH_MAX).optional(),
  /** The `HOST:PORT` of the forward proxy through which it is called. */
  proxy: z.string().max(TARGET_LENGTH_MAX).optional(),
});
export type Outbound = z.infer<typeof outboundSchema>;

export const inboundSchema = z.object({
  host: hostSchema,
  /** The remote addresses of the sockets, never those in a header. Empty if all are public. */
  ips: ipsSchema,
  /** Requests under this name since the process started, without probes. */
  n: z.int().min(0),
});
export type Inbound = z.infer<typeof inboundSchema>;

export const peersSchema = z.object({
  /** The targets among its `calls` of which it knows any of this. */
  outbound: z.array(outboundSchema).max(CALL_TARGETS_MAX),
  /** The busiest names under which it was called in the last ten minutes. */
  inbound: z.array(inboundSchema).max(INBOUND_NAMES_MAX),
});
export type Peers = z.infer<typeof peersSchema>;
