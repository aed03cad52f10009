/** The section `leases`. The settings of the leader count. */
import { z } from 'zod';

export const leases = z.strictObject({
  freeOnCrash: z.boolean().default(false).meta({
    doc: 'Frees a [lease](../guides/leases.md#when-a-holder-crashes) as soon as its holder is `crashed`, also if it has not reported its exit. A firewall can then give a lease two holders.',
  }),
  perServiceMax: z.int().min(0).max(20_000).default(2000).meta({
    doc: 'Maximum number of leases that one service holds; further ones are refused.',
    unit: 'count',
    range: '0 to 20000',
    raising: 'One service can use up more of `leases.totalMax`.',
  }),
  totalMax: z.int().min(0).max(100_000).default(20_000).meta({
    doc: 'Maximum number of leases that all services hold together.',
    unit: 'count',
    range: '0 to 100000',
    raising: 'More memory, and larger snapshots.',
  }),
  pauseMs: z.int().min(0).max(86_400_000).default(30_000).meta({
    doc: 'Time in which no lease is granted after a recovery, or a restore into a new group. Set it to the longest `ttlMs` that your services use.',
    unit: 'ms',
    range: '0 to 86400000',
    raising: 'Jobs begin later after a recovery.',
  }),
});
export type LeaseSettings = z.output<typeof leases>;
