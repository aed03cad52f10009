/** Requests that a gateway fails itself, although their service has members. */
import { z } from 'zod';
import { serviceSchema } from './identity.js';

/** A limit or a fault of the gateway refuses what the members could serve. */
const OWN_REASONS = [
  'memory',
  'open-files',
  'ports',
  'cpu',
  'inflight-max',
  'streams-max',
  'upgrades-max',
  'connections-per-member',
  'internal',
] as const;
/** The gateway refuses on behalf of members that do not keep up. */
const SERVICE_REASONS = ['service-hung', 'service-overloaded'] as const;

export const SHED_REASONS = [...OWN_REASONS, ...SERVICE_REASONS] as const;
export type ShedReason = (typeof SHED_REASONS)[number];

/** Whether the gateway is the cause. So it is for a reason that a later release adds. */
export const isOwnReason = (reason: string): boolean => !SERVICE_REASONS.some((known) => known === reason);

/** A streak ends after this time without a failure. Milliseconds. */
export const SHED_STREAK_GAP_MS = 30_000;
/** Maximum number of entries in one beat. */
export const SHED_MAX = 16;

export const shedSchema = z.object({
  service: serviceSchema,
  /** A `ShedReason`; more may be added. */
  reason: z.string().min(1).max(32),
  /** Failures in the window of call reports. */
  failed: z.int().min(0),
  /** The failures of the streak, and the age of its first one. */
  streak: z.int().min(0),
  streakMs: z.number().min(0),
  /** Age of the latest failure. */
  lastMs: z.number().min(0),
  /** The number that was reached. Absent: the reason has none. */
  limit: z.int().min(0).optional(),
});
export type Shed = z.infer<typeof shedSchema>;
