/**
 * What `GET /api/cluster/health-check` answers. Field names and values are a contract with clients outside this
 * project; times without a zone are UTC.
 */
import { z } from 'zod';

export const fleetHealthSchema = z.object({
  overall: z.enum(['healthy', 'degraded', 'critical']),
  backend: z.object({
    connected: z.boolean(),
    type: z.string(),
    latency_ms: z.int().nullable(),
    host: z.string(),
    error: z.string().nullable(),
  }),
  nodes: z.array(
    z.object({
      node_id: z.string(),
      status: z.enum(['healthy', 'degraded', 'offline']),
      last_heartbeat: z.string(),
      host: z.string(),
      uptime: z.string(),
      is_current: z.boolean(),
    }),
  ),
  sync: z.object({
    synced: z.boolean(),
    session_count: z.int(),
    last_sync: z.string(),
    details: z.string(),
    error: z.string().nullable(),
  }),
  failover: z.object({ ready: z.boolean(), healthy_nodes: z.int(), details: z.string() }),
  /** When the check began: `2026-11-26T10:30:00.123Z`. */
  checked_at: z.iso.datetime(),
  /** How long it took. Milliseconds. */
  took_ms: z.int().min(0),
});
export type FleetHealth = z.infer<typeof fleetHealthSchema>;
