/** Schemas of what consumers of different databases report to each other and to operators. */
import { logCountSchema, storedLogsSchema } from '@muster/contracts';
import { z } from 'zod';

/** The next offset to read, by partition. */
export const offsetsSchema = z
  .record(z.string().regex(/^(0|[1-9]\d{0,5})$/), z.int().min(0))
  .describe('The next offset to read, by the number of the partition.');

const parts = z.array(z.int());

/** See `Report`. */
export const reportSchema = z.object({
  group: z.string(),
  database: z.string(),
  databases: z.array(z.string()),
  id: z.string(),
  revision: z.string(),
  complete: parts,
  filling: parts,
  offsets: offsetsSchema,
  isIdle: z.boolean(),
});

/** `complete`: the parts that the database had complete when it answered. */
export const partLogsSchema = z.object({
  // Items were validated when they were stored, and are passed on unchanged.
  items: z.array(z.looseObject({ id: z.string(), time: z.string() })),
  nextCursor: storedLogsSchema.shape.nextCursor,
  complete: parts,
});
export const partCountSchema = z.object({ count: logCountSchema.shape.count, complete: parts });

/** `GET /logs/databases`; the list is empty with one database. */
export const overviewSchema = z.object({
  databases: z.array(
    z.object({
      name: z.string(),
      state: z.enum(['current', 'behind', 'filling', 'away', 'conflict']),
      detail: z.string(),
      partsComplete: z.int(),
      partsFilling: z.int(),
      consumers: z.array(z.string()),
    }),
  ),
});
export type Overview = z.output<typeof overviewSchema>;
