/** The state of each service, which follows from the records of its members: what `GET /cluster/services` answers. */
import { z } from 'zod';

/** `impaired`: some members serve, and others fail. `down`: no member serves. */
export const SERVICE_STATES = ['down', 'impaired', 'serving'] as const;
export const serviceStateSchema = z.enum(SERVICE_STATES);
export type ServiceState = z.infer<typeof serviceStateSchema>;

const serviceReasonSchema = z.string().max(512);

export const serviceStatusSchema = z.object({
  name: z.string(),
  state: serviceStateSchema,
  /** For people: `all 3 members fail the check database: connection refused`. */
  reason: serviceReasonSchema,
  /** Members that are meant to serve: not LEAVING, LEFT or replaced, nor cordoned or drained while another can. */
  expectedCount: z.int().min(0),
  /** Members that requests are sent to, also as a last resort, whether or not they answer. Absent in release 2.0. */
  takingCount: z.int().min(0).optional(),
  /** Members that take requests and answer them, even if badly. */
  servingCount: z.int().min(0),
  /** Expected members that impair the service. 0 for a service that is down because it was stopped. */
  faultyCount: z.int().min(0),
  /** The first ten faulty members, the worst first. */
  faultyNodeIds: z.array(z.string()),
});
export type ServiceStatus = z.infer<typeof serviceStatusSchema>;

export const clusterServicesSchema = z.object({
  /** False if the records are the last that were agreed on, and may be out of date. */
  hasQuorum: z.boolean(),
  /** The worst first, then by name. */
  services: z.array(serviceStatusSchema),
});
export type ClusterServices = z.infer<typeof clusterServicesSchema>;

export const serviceChangeSchema = z.object({
  name: z.string(),
  /** Null for a service that had no member. */
  from: serviceStateSchema.nullable(),
  to: serviceStateSchema,
  reason: serviceReasonSchema,
});
export type ServiceChange = z.infer<typeof serviceChangeSchema>;

/**
 * The services whose state changed with a member: its own, and the one that it came from if it moved. Absent if there
 * is none, and before state version 3.
 */
export const serviceChangesSchema = z.array(serviceChangeSchema).max(2).optional();
