/** What a process runs with, to compare it with the processes before it. See `docs/guides/causes.md`. */
import { z } from 'zod';

export const VARIABLES_LENGTH_MAX = 4000;
export const LIBRARIES_LENGTH_MAX = 1000;

export const environmentSchema = z.object({
  /** The version of Node. */
  node: z.string().max(64),
  /** The observed libraries that it has loaded so far: `express@5.1.0 pg@8.16.0`. */
  libraries: z.string().max(LIBRARIES_LENGTH_MAX),
  /** What the agent cannot see of other libraries: `pg 9.0.0 (unsupported version), the calls of the package mqtt`. */
  unobserved: z.string().max(LIBRARIES_LENGTH_MAX).optional(),
  /**
   * The names of its environment variables, sorted, and never a value: `PORT REDIS_URL+`. A plus marks one that the
   * program has set itself, as dotenv does. Absent: switched off.
   */
  variables: z.string().max(VARIABLES_LENGTH_MAX).optional(),
  /** More names follow the last one. Absent: false. */
  isTruncated: z.boolean().optional(),
});
export type Environment = z.infer<typeof environmentSchema>;
