/** How a coordinator admits callers, and which tokens its members send. */
import { z } from 'zod';

export const ACCESS_PATH = '/cluster/access';

export const memberTokenSchema = z.object({
  nodeId: z.string(),
  service: z.string(),
  /** The first digits of the token's SHA-256; null for a member that sends no token. */
  tokenId: z.string().nullable(),
});

export const accessReportSchema = z.object({
  /** `local`: there are no credentials, and only callers on the same machine are served. */
  mode: z.enum(['tokens', 'certificates', 'open', 'local']),
  /** The running members that have sent heartbeats to this coordinator by a direct lane or by HTTP. */
  members: z.array(memberTokenSchema),
});

export type MemberToken = z.output<typeof memberTokenSchema>;
export type AccessReport = z.output<typeof accessReportSchema>;
