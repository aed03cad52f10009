/** The response of `GET /cluster/topology`: routes, calls and topics. See `docs/guides/page.md#topology`. */
import { z } from 'zod';
import { consumerGroupSchema } from './consumer-groups.js';
import { clusterDependenciesSchema } from './dependencies.js';

export const TOPOLOGY_PATH = '/cluster/topology';

export const serviceCallSchema = z.object({
  /** The calling service. Null: callers that the gateway cannot assign to a service. */
  from: z.string().nullable(),
  to: z.string(),
  /**
   * How the caller is known. `token`: its token has the name of the service. `address`: only members of that service have
   * its address. `tag`: a member declares the call in its tag `calls`. Empty if `from` is null. More may be added.
   */
  evidence: z.array(z.string()),
  /** Requests that this gateway admitted in the last hour; 0 for a call that is only declared. */
  requestCount: z.int(),
});
export type ServiceCall = z.infer<typeof serviceCallSchema>;

export const serviceReadSchema = consumerGroupSchema
  .pick({ kafka: true, group: true, state: true, lagRecords: true })
  .extend({
    /** Null for a group in which no member of the cluster is known to consume. */
    service: z.string().nullable(),
    /** Empty for a group known only from its members' reports. */
    topics: z.array(z.string()),
  });
export type ServiceRead = z.infer<typeof serviceReadSchema>;

export const topologySchema = z.object({
  /** The gateway whose routes and requests these are. */
  servedBy: z.string(),
  /** `methods` is null for all methods. */
  routes: z.array(
    z.object({ service: z.string(), prefix: z.string(), methods: z.array(z.string()).nullable(), allow: z.string() }),
  ),
  calls: z.array(serviceCallSchema),
  /** The calls that agents count in their processes. Absent while no coordinator gives them. */
  observed: clusterDependenciesSchema.optional(),
  reads: z.array(serviceReadSchema),
  /** Why `reads` may be incomplete; empty when all is well. */
  readsProblem: z.string(),
});
export type Topology = z.infer<typeof topologySchema>;
